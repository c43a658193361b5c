package share

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// View is what a run looks like that shares a Flink: like one that has it to itself. all are the runs in that Flink, and
// namesakes those that say the same name, wherever they are.
func View(m flink.Member, s flink.RunObserved, all, namesakes []flink.Launch) flink.RunObserved {
	l := m.Launch
	s.Run, s.Launch, s.Memory = l.Run, &l, l.Spec.MemoryBytes()
	s.Shared = &flink.Sharing{Seat: m.Seat, Jobs: others(l.Run.UID, all), Apart: apart(l, all, namesakes), Own: l.Spec.TaskManagers()}
	if len(all) > 0 {
		s.Shared.TaskManagers = Launch(m.Seat.Flink, all).Spec.TaskManagers()
	}
	s.TaskManagers = processes(*s.Shared, s.TaskManagers)
	return s
}

// others are the names of the jobs beside one.
func others(uid string, all []flink.Launch) []string {
	var names []string
	for _, l := range all {
		if l.Run.UID != uid && !slices.Contains(names, l.Name) {
			names = append(names, l.Name)
		}
	}
	slices.Sort(names)
	return names
}

// apart names a job that would share the Flink if it differed in nothing.
func apart(l flink.Launch, all, namesakes []flink.Launch) string {
	for _, n := range namesakes {
		here := slices.ContainsFunc(all, func(a flink.Launch) bool { return a.Run.UID == n.Run.UID })
		if here || n.Run.UID == l.Run.UID {
			continue
		}
		changes := flink.Changes(Common(l.Spec), Common(n.Spec))
		if len(changes) == 0 || Together(l, n) {
			continue // it will come here when it starts again
		}
		c := changes[0]
		return fmt.Sprintf("job %s has %s %s, and this one %s", n.Name, c.Field, orUnset(c.After), orUnset(c.Before))
	}
	return ""
}

func orUnset(value string) string {
	if value == "" {
		return "unset"
	}
	return value
}

// REST is what a shared JobManager says about one of its jobs. The other jobs are no concern of that one.
func REST(s flink.Sharing, r flink.REST) flink.REST {
	r.OtherJobs, r.TaskManagers = nil, part(s, r.TaskManagers)
	return r
}

// part is how many TaskManagers a job has if its Flink has n: of those that are missing, each job misses all.
func part(s flink.Sharing, n int32) int32 {
	if n >= s.TaskManagers {
		return n
	}
	return max(s.Own-(s.TaskManagers-n), 0)
}

// processes are the TaskManagers of a Flink as one of its jobs has them.
func processes(s flink.Sharing, all []flink.Process) []flink.Process {
	alive := flink.RunObserved{TaskManagers: all}.TaskManagersAlive()
	hidden := alive - int(part(s, int32(alive)))
	return slices.DeleteFunc(slices.Clone(all), func(p flink.Process) bool {
		if hidden <= 0 || !p.Exists() {
			return false
		}
		hidden--
		return true
	})
}
