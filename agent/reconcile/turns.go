package reconcile

import (
	"cmp"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// turns are the jobs that have to leave a node by a next run. The zero value is ready, and all of it can be lost.
type turns struct {
	mu sync.Mutex
	of map[string]evicted // by uid
}

type evicted struct {
	node     string
	priority int32
	hasTurn  bool
	// takesRoom: its next run is decided on, and not yet counted in the room that other jobs see.
	takesRoom bool
}

func (t *turns) set(uid string, priority int32, m plan.Memory, runs []flink.RunObserved) {
	node, hasTurn := m.EvictedFrom()
	t.mu.Lock()
	defer t.mu.Unlock()
	if node == "" {
		delete(t.of, uid)
		return
	}
	if t.of == nil {
		t.of = map[string]evicted{}
	}
	t.of[uid] = evicted{node, priority, hasTurn, m.Next != nil && !holdsRoom(m.Next.Run, runs)}
}

func holdsRoom(run flink.Run, runs []flink.RunObserved) bool {
	return slices.ContainsFunc(runs, func(r flink.RunObserved) bool {
		return r.Run == run && r.JobManager.Exists() && r.TaskManagersAlive() > 0
	})
}

// turn is where a job stands. Among equal priorities the uid decides, so that exactly one is the next.
func (t *turns) turn(uid string) (turn flink.Turn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	own, isEvicted := t.of[uid]
	if !isEvicted {
		return turn
	}
	for other, e := range t.of {
		switch {
		case other == uid, e.node != own.node:
		case e.takesRoom: // to begin now would be to race it for that room
			turn.Replacing++
			turn.Waiting++
		case e.hasTurn:
			turn.Replacing++
		case cmp.Or(cmp.Compare(own.priority, e.priority), cmp.Compare(other, uid)) < 0:
			turn.Waiting++
		}
	}
	return turn
}
