package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// RowsInFlight is why another program cannot start from the newest checkpoint.
const RowsInFlight = "the newest checkpoint is unaligned and has rows in flight, which only the program that wrote them is sure to read"

// How many operators a message names whose state would be lost, and how many bytes each may take. The hub cuts longer messages.
const (
	lostNamed      = 3
	lostNamedBytes = 600
)

const (
	stateLost          = "the new program has no operator for state of the job"
	stateLostWays      = "Restore the operator with its uid, or give up that state with spec.allowNonRestoredState"
	queryStateLost     = "the new SQL cannot take all state of the job"
	queryStateLostWays = "Set the statements back, run the new ones as another job, or give up that state with spec.allowNonRestoredState"
	changeRefused      = "the new %s cannot take all state of the job"
	changeHasNoWay     = "Run it as another job, or set spec.upgradeMode to stateless to start it without state"
	rowsNeedSavepoint  = "%s. The change needs a savepoint, and %s"
	rowsInFlightWays   = "When the job works off its input in time, restart it. If it never does, first give the old version more parallelism or a longer execution.checkpointing.timeout"
	setFlinkBack       = "Flink %s may be unable to read the state of Flink %s: set flinkVersion back to %q"
	thenContinuesFrom  = ", then the job continues from "
	flinkTooOld        = "Flink %s cannot read the state of Flink %s. Set flinkVersion back, or restart the job from a snapshot of Flink %s"
	anOperator         = "an operator"
	stateTooNarrow     = "parallelism %d is too high for %s, whose state allows at most %d. Set spec.parallelism to %d or less. For more, start without state: set spec.upgradeMode to stateless"
	programTooNarrow   = "parallelism %d is too high for %s, for which the program sets a max parallelism of %d. Set spec.parallelism to %d or less, or raise setMaxParallelism in the program"
	otherFormat        = "this version would not get all state from its snapshot, because %s. " +
		"Make this change while the job runs with the options that wrote the snapshot"
)

// OfLostState says what state the program of a spec cannot take, and what to do. Flink gives operators of SQL their uids itself.
func OfLostState(spec flink.Spec, g *flink.Graph) flink.Explanation {
	lost, what, ways := slices.Clone(g.Lost), stateLost, stateLostWays
	if spec.SQL != "" {
		what, ways = queryStateLost, queryStateLostWays
		for i := range lost {
			lost[i].UID = ""
		}
	}
	if g.Change.ID == "" { // an older launcher answered
		return FollowedBy(LedBy(what, Naming(lostWords(lost, "; "))), Own("%s", ways))
	}
	e := OfChange(spec, withObstacle(lostWords(lost, "; "), g.Replay), g.Change)
	if spec.SQL != "" {
		e.Quote.Text = Join(lostWords(lost, "\n"), "\n", g.Replay.Obstacle)
	}
	return e
}

// LostState names the state that a checked program cannot take, and says why no replay is offered.
func LostState(g *flink.Graph) string { return withObstacle(lostWords(g.Lost, "; "), g.Replay) }

// lostWords names operators, with how much state each has.
func lostWords(lost []flink.LostState, separator string) string {
	var names []string
	for _, l := range lost[:min(len(lost), lostNamed)] {
		name := l.Name
		switch {
		case l.UID != "" && l.UID != l.Name:
			name = fmt.Sprintf("%s, uid %s", cmp.Or(l.Name, "an operator"), l.UID)
		case name == "":
			name = "an operator without a name"
		}
		name = Clipped(name, lostNamedBytes)
		if l.Bytes > 0 {
			name += " (" + flink.SizeText(l.Bytes) + ")"
		}
		names = append(names, name)
	}
	words := strings.Join(names, separator)
	if more := len(lost) - lostNamed; more > 0 {
		words += fmt.Sprintf(andMore, more)
	}
	return words
}

// OfChange says why the program of a spec cannot take the job's state.
func OfChange(spec flink.Spec, reasons string, change flink.RefusedChange) flink.Explanation {
	kind := "program"
	if spec.SQL != "" {
		kind = "SQL"
	}
	e := LedBy(fmt.Sprintf(changeRefused, kind), Naming(reasons))
	if len(change.Ways()) == 0 {
		return FollowedBy(e, Own(changeHasNoWay))
	}
	return e
}

// withObstacle adds to the reasons of a refusal why no replay is offered.
func withObstacle(reasons string, replay flink.ReplayOffer) string {
	return Join(reasons, ". ", replay.Obstacle)
}

// OfRowsInFlight explains a change that needs a savepoint. lastErr is why that failed; empty: none did.
func OfRowsInFlight(whyNoSavepoint, lastErr string) flink.Explanation {
	e := LedBy(fmt.Sprintf(rowsNeedSavepoint, RowsInFlight, whyNoSavepoint), Naming(lastErr))
	return Advising(FollowedBy(e, Own(rowsInFlightWays)), flink.RemedyRestart)
}

// OfOtherFormat explains why a version must not start from a checkpoint or a native savepoint.
func OfOtherFormat(why flink.SwitchObstacle) flink.Explanation {
	return Advising(Own(otherFormat, why.Reason()), flink.RemedyRestart)
}

// OfOlderFlink explains why a version of Flink cannot start from the state of a later one.
func OfOlderFlink(wanted, writer string) flink.Explanation {
	return Advising(Own(flinkTooOld, wanted, writer, wanted), flink.RemedyRestartFromPath)
}

// OfOtherFlink explains why one major version of Flink may be unable to restore a snapshot of another. It is empty if both are the same.
func OfOtherFlink(own, writer, snapshot string) flink.Explanation {
	switch {
	case flink.Newer(writer, own):
		return OfOlderFlink(own, writer)
	case flink.Newer(own, writer):
		e := Own(setFlinkBack, own, writer, writer)
		e.Detail += thenContinuesFrom + snapshot
		return e
	}
	return flink.Explanation{}
}

// OfNarrowState explains why the state of a vertex does not allow a parallelism.
func OfNarrowState(wanted int32, v flink.Vertex) flink.Explanation {
	return ofTooNarrow(stateTooNarrow, wanted, v)
}

// OfNarrowProgram explains why the program does not allow a parallelism for a vertex.
func OfNarrowProgram(wanted int32, v flink.Vertex) flink.Explanation {
	return ofTooNarrow(programTooNarrow, wanted, v)
}

func ofTooNarrow(format string, wanted int32, v flink.Vertex) flink.Explanation {
	return flink.Explanation{
		Why: fmt.Sprintf(format, wanted, anOperator, v.Max, v.Max), Quote: flink.Quote{Text: "the operator is " + v.Name},
		Detail: fmt.Sprintf(format, wanted, strconv.Quote(v.Name), v.Max, v.Max),
	}
}
