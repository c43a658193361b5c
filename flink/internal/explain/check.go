package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	trialPassed        = "The new version starts beside the old one, and can take the job's state"
	trialAsIfAlways    = ": results are as if the new SQL had always run"
	trialKeepsState    = "The new version starts beside the old one, and keeps the job's state"
	trialReplays       = "The new version starts beside the old one. It replays its sources, as spec.stateChange says"
	trialFromNowOn     = ". These tables are right only from now on, and rows that were written before stay as they are: %s"
	trialOffersReplay  = ". To write all rows again, add `stateChange: %s` to the spec, or run `waterwheel allow-change %s --state replay` after the apply"
	trialWithoutState  = "The new version starts beside the old one. No state was compared, since it starts without state or the job has no snapshot yet"
	trialOperatorsOnly = "The new version starts beside the old one, and has an operator for all state of the job. Whether it can read that state is not known"
	trialUnproven      = "The new version starts beside the old one, and no state is known to be lost"
	trialNotKnown      = ". What becomes of the state is not known for %d of the report's lines"
	trialStartsEmpty   = "The new version starts beside the old one. As spec.stateChange allows, these start empty: "
	trialKeepsAtRisk   = "The new version starts beside the old one. It keeps state that is not proven to fit, as spec.stateChange allows"
	trialUnchecked     = "The Flink of the new version starts. Its program was not run, because spec.check is never"
	trialLosesState    = "The new version starts beside the old one. It drops state, as spec.allowNonRestoredState allows"
	trialUncompared    = "The new version starts beside the old one, but the job's state could not be read: "
)

// Passed is a check that a new version has passed beside the old one.
type Passed struct {
	Spec     flink.Spec
	Graph    *flink.Graph // nil: its program was not run
	HasState bool         // the check had state to compare the program with
}

// Words are the answer to the person who asked for the check of an order.
func (c Passed) Words(o flink.Order) string {
	words := c.whatIsProven()
	if c.Graph != nil && c.Graph.Unproven > 0 {
		words += fmt.Sprintf(trialNotKnown, c.Graph.Unproven)
	}
	return words + fromNowOnWords(c.Graph, o)
}

// WordsAlone are Words for a check against the saved state of a job that does not run.
func (c Passed) WordsAlone() string {
	words := strings.Replace(c.whatIsProven(), " beside the old one", "", 1)
	if c.Graph != nil && c.Graph.FromNowOn != "" {
		words += fmt.Sprintf(trialFromNowOn, c.Graph.FromNowOn)
	}
	return words
}

// ProvesState reports whether the check has shown that the version takes all state of the job.
func (c Passed) ProvesState() bool {
	g := cmp.Or(c.Graph, new(flink.Graph))
	compared := c.Spec.Check != flink.CheckNever && c.HasState && g.Unread == ""
	allFits := g.Accepted == "" && !g.Replay.Accepted && len(g.Lost) == 0 && g.Unproven == 0
	return compared && allFits && g.Report != ""
}

// whatIsProven says how far the check has shown that the version can take the job's state.
func (c Passed) whatIsProven() string {
	switch g := cmp.Or(c.Graph, new(flink.Graph)); {
	case c.Spec.Check == flink.CheckNever:
		return trialUnchecked
	case !c.HasState:
		return trialWithoutState
	case g.Replay.Accepted:
		return Join(trialReplays, ". ", g.Replay.Notes)
	case g.Accepted == flink.StateEmpty:
		return trialStartsEmpty + g.Change.Operators
	case g.Accepted == flink.StateKeep:
		return trialKeepsAtRisk
	case len(g.Lost) > 0:
		return trialLosesState
	case g.Unread != "":
		return trialUncompared + Bounded(g.Unread)
	case g.Unproven > 0:
		return trialUnproven
	case g.Report == "":
		return trialOperatorsOnly
	case g.FromNowOn != "":
		return trialKeepsState
	case c.Spec.SQL != "":
		return trialPassed + trialAsIfAlways
	}
	return trialPassed
}

// fromNowOnWords are sentences to append to the answer of a check of an order; empty: all tables are right.
func fromNowOnWords(g *flink.Graph, o flink.Order) string {
	if g == nil || g.FromNowOn == "" {
		return ""
	}
	words := fmt.Sprintf(trialFromNowOn, g.FromNowOn)
	// A spec has only one stateChange, and a request must not replace the consent that the edit needs.
	if !g.Replay.Offered || g.Replay.Accepted || g.Accepted != "" {
		return withObstacle(words, g.Replay)
	}
	return words + fmt.Sprintf(trialOffersReplay, o.Spec.ReplayRequest(o.UID, o.Generation), o.Name)
}
