package traces

import (
	"context"
	"strings"
	"time"
	"unicode"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Attributes of spans.
const (
	keyTenant     = attribute.Key("waterwheel.tenant")
	keyJob        = attribute.Key("waterwheel.job")
	keyCluster    = attribute.Key("waterwheel.cluster")
	keyFrom       = attribute.Key("waterwheel.from_cluster")
	keyGeneration = attribute.Key("waterwheel.generation")
	keyRun        = attribute.Key("waterwheel.run")
	keySituation  = attribute.Key("waterwheel.situation")
	keyOutcome    = attribute.Key("waterwheel.outcome")
)

const (
	maxText = 1 << 10 // bytes of an error
	maxName = 64      // bytes of a name that an agent gives
)

// names are those of spans where the situation's own name says too little.
var names = map[plan.Situation]string{
	plan.AwaitingTurn:     "wait for other starts",
	plan.NoRoom:           "wait for memory",
	plan.SpecChanged:      "prepare the next run",
	plan.RestartAsked:     "prepare the next run",
	plan.Rescaling:        "rescale in place",
	plan.Warming:          "start Flink",
	plan.Checking:         "check the program",
	plan.CheckingSnapshot: "check the snapshot",
	plan.Submitting:       "start the job",
	plan.Starting:         "deploy the tasks",
	plan.FetchingState:    "fetch the state",
	plan.TakingSavepoint:  "take a savepoint",
	plan.SavepointFailed:  "wait after a failed savepoint",
	plan.Canceling:        "cancel the old run",
	plan.OldRunNotEnded:   "stop the old run",
	plan.ReadingSnapshots: "find the newest checkpoint",
	plan.BackingOff:       "wait for the next try",
}

var phases = map[move.Phase]string{
	move.Preparing: "prepare the target cluster",
	move.Releasing: "stop the job with a savepoint",
	move.Starting:  "start the job in the target cluster",
	move.Tidying:   "remove the job from the source cluster",
	move.Returning: "stop the job in the target cluster",
	move.Undoing:   "remove the job from the target cluster",
}

// stepName is the name of a span; agents of other versions may know other situations.
func stepName(situation string) string {
	if name, ok := names[plan.Situation(situation)]; ok {
		return name
	}
	var b strings.Builder
	for i, r := range situation[:min(len(situation), maxName)] {
		if !unicode.IsLetter(r) {
			return "other"
		}
		if unicode.IsUpper(r) && i > 0 {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// tree is a trace that is being made.
type tree struct {
	tracer trace.Tracer
	ctx    context.Context
	root   trace.Span
	common []attribute.KeyValue
}

func (t *Traces) tree(c *change, more ...attribute.KeyValue) tree {
	common := append([]attribute.KeyValue{keyTenant.String(c.tenant), keyJob.String(c.name)}, more...)
	if c.generation > 0 {
		common = append(common, keyGeneration.Int(int(c.generation)))
	}
	ctx := trace.ContextWithRemoteSpanContext(context.Background(), c.parent)
	ctx, root := t.cfg.Tracer.Start(ctx, c.verb+" job", trace.WithTimestamp(c.began), trace.WithAttributes(common...)) //nolint:spancheck // tree.end ends it
	return tree{t.cfg.Tracer, ctx, root, common}                                                                       //nolint:spancheck // the same
}

func (t tree) child(name string, from, to time.Time, more ...attribute.KeyValue) {
	if to.After(from) {
		_, span := t.tracer.Start(t.ctx, name, trace.WithTimestamp(from), trace.WithAttributes(t.common...), trace.WithAttributes(more...))
		span.End(trace.WithTimestamp(to))
	}
}

func (t tree) end(at time.Time, outcome, why string) {
	t.root.SetAttributes(keyOutcome.String(outcome))
	if why != "" {
		t.root.SetStatus(codes.Error, strings.ToValidUTF8(why[:min(len(why), maxText)], ""))
	}
	t.root.End(trace.WithTimestamp(at))
}

// send makes the spans of a change that is over, or is not followed any more.
func (t *Traces) send(c *change, e end) {
	var where []attribute.KeyValue
	if c.cluster != "" {
		where = append(where, keyCluster.String(c.cluster))
	}
	made := t.tree(c, where...)
	made.child("save the change", c.began, c.saved)
	steps, until := c.timeline(e)
	from := until
	if len(steps) > 0 {
		from = steps[0].at
	}
	if !c.moves {
		made.child("wait for the agent", c.saved, from)
	}
	for i, s := range steps {
		to := until
		if i+1 < len(steps) {
			to = steps[i+1].at
		}
		more := []attribute.KeyValue{keySituation.String(s.situation)}
		if s.run > 0 {
			more = append(more, keyRun.String(flink.Run{Term: c.term, Run: s.run}.String()))
		}
		made.child(stepName(s.situation), s.at, to, more...)
	}
	made.end(until, e.outcome, e.why)
}

// sendMove makes the spans of a move that is over. All its times are the hub's.
func (t *Traces) sendMove(c *change, m move.Move) {
	made := t.tree(c, keyFrom.String(t.cfg.Cluster(m.From)), keyCluster.String(t.cfg.Cluster(m.To)))
	until := m.Since
	for i, s := range m.Steps[:max(0, len(m.Steps)-1)] {
		made.child(phases[s.Phase], s.At, m.Steps[i+1].At)
	}
	if m.Phase == move.Moved {
		made.end(later(until, c.began), Moved, "")
		return
	}
	made.end(later(until, c.began), Failed, m.Why)
}
