package flinkrest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Options by which launcher and SQL runner learn what the spec allows to happen to the job's state.
const (
	keyChangeID    = "waterwheel.state-change.id"
	keyChangeState = "waterwheel.state-change.state"
	keyChangeSince = "waterwheel.state-change.since"
	keyLoseHistory = "waterwheel.state-change.lose-history"
	keyRequested   = "waterwheel.state-change.requested"
	keyAllowLoss   = "waterwheel.state-change.allow-loss"
)

// keyInputs has flink.Spec.ProgramInputs.
const keyInputs = "waterwheel.program-inputs"

// withConsent is a job's own settings, and what its spec allows.
func withConsent(settings map[string]string, p flink.Program) map[string]string {
	all := map[string]string{}
	maps.Copy(all, settings)
	addSeek(all, p)
	if p.StateChange != (flink.StateChange{}) {
		all[keyChangeID], all[keyChangeState] = p.StateChange.ID, p.StateChange.State
	}
	if since, has := p.StateChange.SinceTime(); has {
		all[keyChangeSince] = fmt.Sprint(since.UnixMilli())
	}
	if tables := p.StateChange.LoseHistory; tables != "" {
		all[keyLoseHistory] = tables
	}
	if p.RequestsReplay {
		all[keyRequested] = "true"
	}
	if p.Inputs != "" {
		all[keyInputs] = p.Inputs
	}
	if p.AllowLoss {
		all[keyAllowLoss] = "true"
	}
	return all
}

// changeAnswer is what a check says of a change that it cannot prove to fit the state.
type changeAnswer struct {
	ID       string   `json:"id"`
	Empty    []string `json:"empty"`
	Keep     bool     `json:"keep"`
	Accepted string   `json:"accepted"`
}

func (a changeAnswer) refused() flink.RefusedChange {
	return flink.RefusedChange{ID: a.ID, Empty: len(a.Empty) > 0, Keep: a.Keep, Operators: listed(a.Empty)}
}

// listed is a bounded text of some names.
func listed(names []string) string {
	named := names[:min(len(names), maxLost)]
	text := failure.OneLine(strings.Join(named, "; "))
	if more := len(names) - len(named); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// refusedStart is the message with which launcher and SQL runner refuse a start because of the job's state.
var refusedStart = regexp.MustCompile(`(?s)cannot take all state of the job: (.*?)` +
	`(?:\. With state: replay these lose history: ([^ .]+)\. (.*?))?` +
	`(?:\. With state: empty these start empty: (.*?))? \[change ([0-9a-f]{12}); ways: ([a-z, ]+)\]`)

// readStateRefusal reads such a message from the body of an error; nil: it has none.
func readStateRefusal(raw []byte) *flink.Refusal {
	var body struct{ Errors []string }
	if isJSON := json.Unmarshal(raw, &body) == nil; !isJSON {
		return nil
	}
	found := refusedStart.FindStringSubmatch(strings.Join(body.Errors, "\n"))
	if found == nil {
		return readFormatRefusal(raw)
	}
	reasons, losing, losses, operators, id, ways := found[1], found[2], found[3], found[4], found[5], found[6]
	verdict := readVerdictOfStart(body.Errors)
	if verdict != nil && len(verdict.ReplayNotes) > 0 {
		losses = strings.Join(verdict.ReplayNotes, ". ")
	}
	return &flink.Refusal{
		Kind: flink.RefusedProgram, Cause: flink.Cause{Message: failure.OneLine(reasons)}, Verdict: verdict,
		Change: flink.RefusedChange{
			ID: id, Empty: strings.Contains(ways, flink.StateEmpty), Keep: strings.Contains(ways, flink.StateKeep),
			Operators: failure.OneLine(operators), Replay: strings.Contains(ways, flink.StateReplay),
			ReplayLoses: failure.OneLine(losing), ReplayNotes: failure.OneLine(losses),
		},
	}
}

func stateRefusal(err error) *flink.Refusal {
	if e, ok := errors.AsType[*answerError](err); ok {
		return e.stateRefusal
	}
	return nil
}

// refuseRowsInFlight carries out Submission.RefuseRowsInFlight. An older launcher cannot tell, and leaves it to Flink.
func (c *Client) refuseRowsInFlight(ctx context.Context, endpoint string, s flink.Submission) error {
	if !s.RefuseRowsInFlight {
		return nil
	}
	var a struct {
		Bytes int64 `json:"bytes"`
	}
	switch err := c.tool(ctx, c.program, endpoint, "RowsInFlight", []string{s.SnapshotPath}, &a); {
	case errors.Is(err, ErrNoTools):
		return nil
	case err != nil:
		return err
	case a.Bytes > 0:
		return &flink.Refusal{Kind: flink.RefusedInFlight, Cause: flink.Cause{Message: "the checkpoint has rows in flight"}}
	}
	return nil
}
