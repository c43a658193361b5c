package config

import (
	"fmt"
	"maps"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

// mib is the unit of every size that Flink and the JVM are told.
const mib = int64(1) << 20

func jobManager(spec flink.Spec, place Place) (Process, memory.JobManager, error) {
	declared, err := memoryOf("spec.jobManager.memory", spec.JobManager.Memory)
	if err != nil {
		return Process{}, memory.JobManager{}, err
	}
	m, faults := memory.DivideJobManager(declared, spec.MainClass(), given(spec, place))
	if len(faults) > 0 {
		return Process{}, m, refused("spec.jobManager.memory", spec.JobManager.Memory, faults[0])
	}
	jvm := append(jvmFlags(declared), sizeFlags(m.Heap, m.Direct, m.Metaspace)...)
	if declared <= tooSmallToOptimize {
		jvm = append(jvm, "-XX:TieredStopAtLevel=1")
	}
	return Process{JVM: withOptions(jvm, spec, place), Main: jobManagerMain}, m, nil
}

func taskManager(spec flink.Spec, place Place) (Process, memory.TaskManager, error) {
	declared, err := memoryOf("spec.taskManager.memory", spec.TaskManager.Memory)
	if err != nil {
		return Process{}, memory.TaskManager{}, err
	}
	m, faults := spec.MemoryJob(place.Settings).DivideTaskManager(declared)
	if len(faults) > 0 {
		return Process{}, m, refused("spec.taskManager.memory", spec.TaskManager.Memory, faults[0])
	}
	jvm := append(jvmFlags(declared), sizeFlags(m.FrameworkHeap+m.TaskHeap, m.FrameworkOffHeap+m.TaskOffHeap+m.Network, m.Metaspace)...)
	jvm = withSpeed(jvm, chooseSpeed(spec, place, m).JVM)
	p := Process{JVM: withOptions(jvm, spec, place), Main: taskManagerMain}
	for _, o := range []Entry{
		{"taskmanager.cpu.cores", cores(spec.TaskManager.CPU)},
		{"taskmanager.memory.framework.heap.size", megs("", m.FrameworkHeap)},
		{"taskmanager.memory.framework.off-heap.size", megs("", m.FrameworkOffHeap)},
		{"taskmanager.memory.framework.off-heap.batch-shuffle.size", megs("", m.BatchShuffle)},
		{"taskmanager.memory.task.heap.size", megs("", m.TaskHeap)},
		{"taskmanager.memory.task.off-heap.size", megs("", m.TaskOffHeap)},
		{"taskmanager.memory.network.min", megs("", m.Network)},
		{"taskmanager.memory.network.max", megs("", m.Network)},
		{"taskmanager.memory.managed.size", megs("", m.Managed)},
		{"taskmanager.memory.jvm-metaspace.size", megs("", m.Metaspace)},
		{"taskmanager.memory.jvm-overhead.min", megs("", m.Overhead)},
		{"taskmanager.memory.jvm-overhead.max", megs("", m.Overhead)},
	} {
		p.Args = append(p.Args, "-D", o.Key+"="+o.Value)
	}
	return p, m, nil
}

// given are the Flink settings of a place, and above them those of a spec.
func given(spec flink.Spec, place Place) map[string]string {
	all := make(map[string]string, len(place.Settings)+len(spec.FlinkConfiguration))
	maps.Copy(all, place.Settings)
	maps.Copy(all, spec.FlinkConfiguration)
	return all
}

func refused(field, declared string, f memory.Fault) error {
	if f.Key != "" {
		return fmt.Errorf("spec.flinkConfiguration[%q]: %s", f.Key, f.Remedy)
	}
	return fmt.Errorf("%s: %q: %s", field, declared, f.Remedy)
}

// shuffleBuffers is how many network buffers a task of a batch job takes at least for each result that it hands on. Flink's
// default of 512 is more than a small TaskManager has for each of its slots, and the job would not start.
func shuffleBuffers(network int64, slots int32) int64 {
	const perMiB, most, least = 32, 512, 16 // buffers of 32 KiB
	return min(max(network*perMiB/int64(max(slots, 1))/4, least), most)
}

// memoryOf reads a declared quantity of a spec.
func memoryOf(field, quantity string) (int64, error) {
	n, err := flink.ParseMemory(quantity)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", field, err)
	}
	return n, nil
}

// cores is a CPU quantity as Flink wants it. It only weighs slots against each
// other; nothing on a host holds a process to it.
func cores(quantity string) string {
	milli, err := flink.ParseCPU(quantity)
	if err != nil || milli == 0 {
		return "1"
	}
	return strconv.FormatFloat(float64(milli)/1000, 'f', -1, 64)
}

func megs(prefix string, n int64) string { return fmt.Sprintf("%s%dm", prefix, n) }
