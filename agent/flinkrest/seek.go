package flinkrest

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// addSeek adds the options by which the launcher's Seek learns what to do.
func addSeek(settings map[string]string, p flink.Program) {
	options := map[string]string{"source": p.Seek.Source, "to": p.Seek.To, "skips": p.Seek.Skips, "done": p.DoneSkips, "newest": p.KeepsSkipsOf}
	if t, isTime := p.Seek.Time(); isTime {
		options["to"] = strconv.FormatInt(t.UnixMilli(), 10)
	}
	if p.Seek.Failing > 0 {
		options["failing"] = strconv.Itoa(int(p.Seek.Failing))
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
	movesNothing := p.Seek.To != "" && !slices.Contains(launcher.Steps, "seek")
	asked := p.Seek
	asked.Skips = strings.TrimPrefix(asked.Skips[len(p.DoneSkips):], ",")
	lacksSpelling := asked.NeedsPast() && !slices.Contains(launcher.Steps, "past")
	if errors.Is(err, ErrNoTools) || err == nil && (movesNothing || lacksSpelling) {
		const why = "an older agent started this shared Flink, so it cannot seek: set another name in spec.shareWith"
		return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: why}}
	}
	return err
}

// readShown reads flink.Graph.Shown from the answer of a check. Places that are too many for a request are left out as a whole.
func readShown(text string) string {
	var a struct {
		Seek string `json:"seek"`
	}
	if json.Unmarshal([]byte(text), &a) != nil || len(a.Seek) > flink.MaxSkipText {
		return ""
	}
	return a.Seek
}

// pastAnswer is what the launcher's SourcePast tells.
type pastAnswer struct {
	Source          string `json:"source"`
	Skipped         int64  `json:"skipped"`
	Places          string `json:"places"`
	Forgotten       int64  `json:"forgotten"`
	Cut             int64  `json:"cut"`
	MovedBack       int64  `json:"movedBack"`
	Began           string `json:"began"`
	HasUnknownStart bool   `json:"hasUnknownStart"`
}

func (a pastAnswer) observed() flink.InputPast {
	return flink.InputPast{
		Source: flink.FindingText(a.Source), Skipped: a.Skipped, Places: failure.OneLine(a.Places), Forgotten: a.Forgotten, Cut: a.Cut,
		MovedBack: a.MovedBack, BeganByOptions: a.Began == "Options", BeganAfterRetention: a.Began == "Retention", HasUnknownStart: a.HasUnknownStart,
	}
}
