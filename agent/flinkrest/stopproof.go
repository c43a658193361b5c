package flinkrest

import (
	"context"
	"errors"
	"regexp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

const verifyLimit = 2 * time.Minute

// Verify has a JobManager find out whether each file of a snapshot exists with its size, and can be read. Without opensAll, it opens
// only the files that are new since the last call.
func (c *Client) Verify(ctx context.Context, endpoint, snapshot string, opensAll bool) (flink.Verified, error) {
	var a struct {
		Whole  bool         `json:"whole"`
		Damage flink.Damage `json:"damage"`
	}
	which := "new"
	if opensAll {
		which = "all"
	}
	switch err := c.tool(ctx, verifyLimit, endpoint, "stop.Verify", []string{snapshot, which}, &a); {
	case errors.Is(err, ErrNoTools):
		return flink.Verified{Unknown: flink.SwitchOlderRun}, nil
	case err != nil:
		return flink.Verified{}, err
	case !a.Whole && a.Damage.IsZero():
		return flink.Verified{Unknown: flink.SwitchUnverified}, nil
	}
	a.Damage.File = failure.OneLine(a.Damage.File)
	return flink.Verified{Whole: a.Whole, Damage: a.Damage}, nil
}

// compareOptions asks how the program that was just checked differs from the run that it follows. Without an answer, nothing counts as
// compared.
func (c *Client) compareOptions(ctx context.Context, endpoint string, p flink.Program, snapshot string) flink.OptionsCheck {
	if p.Follows == "" || p.Unchecked {
		return flink.OptionsCheck{}
	}
	var a struct {
		Writer      flink.StateLayout    `json:"writer"`
		Reader      flink.StateLayout    `json:"reader"`
		Differences []string             `json:"differences"`
		Bytes       int64                `json:"bytes"`
		Unfit       flink.SwitchObstacle `json:"unfit"`
	}
	if err := c.tool(ctx, listLimit, endpoint, "stop.CompareOptions", []string{p.Follows, snapshot}, &a); err != nil {
		c.log.DebugContext(ctx, "the options of the next version were not compared", "err", err)
		return flink.OptionsCheck{}
	}
	return flink.OptionsCheck{
		Writer: a.Writer.Known(), Reader: a.Reader.Known(), Option: flink.UnexcusedOption(a.Differences), Bytes: a.Bytes, Unfit: a.Unfit.Known(),
	}
}

// otherFormat is the message of the launcher's OtherFormat.
var otherFormat = regexp.MustCompile(`needs a canonical savepoint to get all state of the job \[format (\w+)\]`)

// readFormatRefusal reads that message from the body of an error; nil: it has none.
func readFormatRefusal(raw []byte) *flink.Refusal {
	found := otherFormat.FindSubmatch(raw)
	if found == nil {
		return nil
	}
	why := flink.SwitchObstacle(found[1]).Known()
	return &flink.Refusal{Kind: flink.RefusedFormat, Cause: flink.Cause{Message: why.Reason()}, Format: why}
}
