package flinkrest

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
)

// addSeek adds the options by which the launcher's Seek learns what to do.
func addSeek(settings map[string]string, p flink.Program) {
	options := map[string]string{"source": p.Seek.Source, "to": p.Seek.To, "skips": p.Seek.Skips}
	if t, isTime := p.Seek.Time(); isTime {
		options["to"] = strconv.FormatInt(t.UnixMilli(), 10)
	}
	if p.ShowsSeek {
		options["show"] = "true"
	}
	for name, value := range options {
		if value != "" {
			settings["waterwheel.seek."+name] = value
		}
	}
}

// canSeek refuses a program whose shared Flink would start it without its seek.
func (c *Client) canSeek(ctx context.Context, endpoint string, p flink.Program) error {
	if p.Seat == nil || p.Seek == (flink.Seek{}) {
		return nil
	}
	// The launcher of 1.0 names no steps. In a shared Flink it skips records, and moves no source.
	var launcher struct {
		Steps []string `json:"steps"`
	}
	err := c.tool(ctx, c.program, endpoint, "CanSeek", nil, &launcher)
	movesNothing := err == nil && p.Seek.To != "" && !slices.Contains(launcher.Steps, "seek")
	if errors.Is(err, ErrNoTools) || movesNothing {
		const why = "an older agent started this shared Flink, so it cannot seek: set another name in spec.shareWith"
		return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: why}}
	}
	return err
}
