package redact

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// Learn has Mask know the secrets of a run before any of its texts is observed. spec counts if the run does not have its own.
// told: its JobManager has answered. enough: no secret of the spec is unknown. Like Mask, it may be called at any time.
func (g *Guard) Learn(ctx context.Context, uid string, spec flink.Spec, r flink.RunObserved) (told, enough bool) {
	apart := &job{known: secret.Known{Salt: g.salt}, spec: spec, told: map[flink.Run]bool{}}
	enough = g.learn(ctx, apart, r)
	g.mu.Lock()
	defer g.mu.Unlock()
	j := g.jobs[uid]
	if j == nil {
		return false, false
	}
	j.known = j.known.With(apart.known.Prints()...)
	return apart.told[r.Run], enough
}
