package flinkrest

import (
	"fmt"
	"maps"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Options by which launcher and SQL runner learn what the spec allows to happen to the job's state.
const (
	keyChangeID    = "waterwheel.state-change.id"
	keyChangeState = "waterwheel.state-change.state"
	keyAllowLoss   = "waterwheel.state-change.allow-loss"
)

// withConsent is a job's own settings, and what its spec allows.
func withConsent(settings map[string]string, p flink.Program) map[string]string {
	all := map[string]string{}
	maps.Copy(all, settings)
	if p.StateChange != (flink.StateChange{}) {
		all[keyChangeID], all[keyChangeState] = p.StateChange.ID, p.StateChange.State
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
	named := a.Empty[:min(len(a.Empty), maxLost)]
	operators := failure.OneLine(strings.Join(named, "; "))
	if more := len(a.Empty) - len(named); more > 0 {
		operators += fmt.Sprintf(" and %d more", more)
	}
	return flink.RefusedChange{ID: a.ID, Empty: len(a.Empty) > 0, Keep: a.Keep, Operators: operators}
}
