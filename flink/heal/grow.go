package heal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

const mib = int64(1) << 20

// rounding is what a process's memory grows by, in MiB, and the least size from which a part grows.
const rounding = 64

// mostFold bounds one step: a process gets at most so many times its memory.
const mostFold = 8

// grow gives one part of a process more memory, and the process so much more that no other part gets less.
type grow struct {
	process process
	part    part
	percent []int64 // more of the part
}

// part is a part of a process's memory that can run out.
type part int

const (
	heapOf part = iota // what the other parts leave over
	metaspace
	direct
	overhead // what the JVM needs beside its heap, and libraries outside it
	network
	managed
)

// process is one kind of process. Its parts have a setting each, below its prefix; empty: none that rules raise.
type process struct {
	field    string
	settings map[part]string
	divide   func(flink.Spec) (map[part]int64, bool) // in MiB
	most     func(Case) int64                        // in bytes
}

var taskManagers = process{
	field: flink.FieldTaskManagerMemory,
	settings: map[part]string{
		heapOf: "taskmanager.memory.task.heap.size", metaspace: "taskmanager.memory.jvm-metaspace.size", direct: "taskmanager.memory.task.off-heap.size",
		overhead: "taskmanager.memory.jvm-overhead.min", network: "taskmanager.memory.network.min",
	},
	divide: func(s flink.Spec) (map[part]int64, bool) {
		declared, err := flink.ParseMemory(s.TaskManager.Memory)
		m, faults := s.MemoryJob(nil).DivideTaskManager(declared)
		return map[part]int64{
			heapOf: m.TaskHeap, metaspace: m.Metaspace, direct: m.TaskOffHeap, overhead: m.Overhead, network: m.Network, managed: m.Managed,
		}, err == nil && len(faults) == 0
	},
	most: func(c Case) int64 { return c.Most },
}

var jobManagers = process{
	field: flink.FieldJobManagerMemory,
	settings: map[part]string{
		heapOf: "jobmanager.memory.heap.size", metaspace: "jobmanager.memory.jvm-metaspace.size", direct: "jobmanager.memory.off-heap.size",
		overhead: "jobmanager.memory.jvm-overhead.min",
	},
	divide: func(s flink.Spec) (map[part]int64, bool) {
		declared, err := flink.ParseMemory(s.JobManager.Memory)
		m, faults := memory.DivideJobManager(declared, s.MainClass(), s.FlinkConfiguration)
		return map[part]int64{heapOf: m.Heap, metaspace: m.Metaspace, direct: m.Direct, overhead: m.Overhead}, err == nil && len(faults) == 0
	},
	most: func(c Case) int64 {
		own, _ := flink.ParseMemory(ownValue(c, flink.FieldJobManagerMemory))
		return 2 * own
	},
}

func (g grow) field() string { return g.process.field }

func (g grow) steps(c Case) [][]flink.Change {
	now, ok := g.process.divide(c.Spec)
	if !ok {
		return nil
	}
	var steps [][]flink.Change
	for _, percent := range g.percent {
		more := max(now[g.part], rounding) * percent / 100
		if spec, ok := g.fit(c, now, more); ok {
			steps = append(steps, flink.Changes(c.Spec, spec))
		}
	}
	return slices.CompactFunc(steps, slices.Equal)
}

// fit is the spec with the least memory that gives the part so much more, and no other part less.
func (g grow) fit(c Case, now map[part]int64, more int64) (flink.Spec, bool) {
	declared, _ := flink.ParseMemory(c.Spec.Field(g.process.field))
	spec, limit := g.set(c.Spec, now[g.part]+more), min(g.process.most(c), mostFold*declared)/mib
	for total := declared/mib + 1; total <= limit; {
		total = min((total+rounding-1)/rounding*rounding, limit)
		spec = spec.With(g.process.field, fmt.Sprintf("%dMi", total))
		parts, ok := g.process.divide(spec)
		if total == limit && g.part == heapOf {
			more = min(more, max(now[heapOf]/10, 1)) // the last bit of heap is worth a try too
		}
		missing := int64(1) // of a whole that cannot be divided nothing more is known
		if ok {
			missing = g.missing(parts, now, more)
		}
		if missing == 0 {
			return spec, true
		}
		total += missing
	}
	return spec, false
}

// missing is what the parts lack in sum. The whole has to grow by that at least.
func (g grow) missing(parts, before map[part]int64, more int64) int64 {
	sum := int64(0)
	for p, size := range before {
		if p == g.part {
			size += more
		}
		sum += max(size-parts[p], 0)
	}
	return sum
}

// set writes the setting of the part. The heap gets what the other parts leave over, unless the spec sets it.
func (g grow) set(spec flink.Spec, size int64) flink.Spec {
	key := g.process.settings[g.part]
	if _, set := spec.FlinkConfiguration[key]; g.part == heapOf && !set {
		return spec
	}
	value := fmt.Sprintf("%dm", size)
	spec = spec.With(flink.SettingField(key), value)
	if name, least := strings.CutSuffix(key, ".min"); least {
		bound := name + ".max"
		if most, set := quantity(spec.FlinkConfiguration[bound], "b"); set && most < size*mib {
			spec = spec.With(flink.SettingField(bound), value)
		}
	}
	return spec
}
