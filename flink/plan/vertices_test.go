package plan_test

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// vertex is one vertex of the programs in the small world.
type vertex struct {
	name     string
	fixed    int32 // parallelism that the program sets; 0: the spec's
	max      int32 // max parallelism that it sets; 0: Flink's choice
	stateful bool
	group    string // slot sharing group
	kept     int32  // max parallelism that its state has for good; 0: it has none yet
}

// setVertices reads "NAME=PARALLELISM/MAX[/state][/group=G] …": p is the spec's parallelism, - Flink's choice.
func (s *script) setVertices(rest string) error {
	s.w.vertices = nil
	for f := range strings.FieldsSeq(rest) {
		name, rest, _ := strings.Cut(f, "=")
		parts := strings.Split(rest, "/")
		if len(parts) < 2 {
			return fmt.Errorf("%q is no NAME=PARALLELISM/MAX", f)
		}
		v := &vertex{name: name}
		for at, into := range []*int32{&v.fixed, &v.max} {
			if n, err := strconv.ParseInt(parts[at], 10, 32); err == nil {
				*into = int32(n)
			}
		}
		for _, p := range parts[2:] {
			v.stateful = v.stateful || p == "state"
			if g, ok := strings.CutPrefix(p, "group="); ok {
				v.group = g
			}
		}
		s.w.vertices = append(s.w.vertices, v)
	}
	return nil
}

// groups is how many slots each slot sharing group of the program has tasks for; empty: it names none.
func (w *world) groups(s flink.Spec) map[string]int32 {
	all := map[string]int32{}
	for _, v := range w.vertices {
		if v.group != "" {
			all[v.group] = max(all[v.group], v.width(s))
		}
	}
	return all
}

// reduced is the parallelism at which Flink runs a job, given its slots.
func (r *run) reduced() int32 {
	par := r.jobSpec().Parallelism
	if len(r.groups) == 0 {
		return par
	}
	for ; par > 1; par-- {
		var n int32
		for _, g := range r.groups {
			n += min(g, par)
		}
		if n <= int32(r.living())*r.launch.Spec.TaskManager.Slots {
			break
		}
	}
	return par
}

func (v *vertex) width(s flink.Spec) int32 {
	if v.fixed > 0 {
		return v.fixed
	}
	return s.Parallelism
}

// most is the max parallelism with which Flink runs the vertex.
func (v *vertex) most(s flink.Spec) int32 {
	switch {
	case v.max > 0:
		return v.max
	case v.kept > 0:
		return v.kept
	case v.width(s) <= 85:
		return 128
	}
	return 256
}

func (w *world) graph(s flink.Spec, told bool) []flink.Vertex {
	var all []flink.Vertex
	for _, v := range w.vertices {
		all = append(all, flink.Vertex{
			ID: "id-" + v.name, Name: v.name, Group: v.group, Parallelism: v.width(s), Max: v.most(s), Stateful: told && v.stateful,
		})
	}
	return all
}

// tooWide is what Flink says of a job that is too wide for its program or its state; nil: it is not.
func (w *world) tooWide(s flink.Spec, empty bool) *flink.Cause {
	for _, v := range w.vertices {
		if empty {
			v.kept = 0
		}
		switch n := v.width(s); {
		case v.max > 0 && n > v.max:
			return &flink.Cause{Class: "org.apache.flink.runtime.JobException", Message: fmt.Sprintf(
				"Vertex %s's parallelism (%d) is higher than the max parallelism (%d). Please lower the parallelism or increase the max parallelism.", v.name, n, v.max)}
		case v.kept > 0 && n > v.kept:
			return &flink.Cause{Class: "java.lang.IllegalStateException", Message: fmt.Sprintf(
				"The state for task id-%s can not be restored. The maximum parallelism (%d) of the restored state is lower than the configured parallelism (%d). Please reduce the parallelism of the task to be lower or equal to the maximum parallelism.", v.name, v.kept, n)}
		}
	}
	return nil
}

// keepMax gives the state of a job that completed a snapshot its max parallelism.
func (w *world) keepMax(s flink.Spec) {
	for _, v := range w.vertices {
		if v.stateful && v.kept == 0 {
			v.kept = v.most(s)
		}
	}
}
