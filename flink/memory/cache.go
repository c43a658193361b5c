package memory

// RocksDB and ForSt keep a cache outside the heap, and its limit is soft. A JVM that was left too little lives on what that cache
// has not filled yet, and is killed later. All sizes are in MiB.
const (
	// JVMMargin is what the JVM itself needs beside such a cache. Flink's own default is the same.
	JVMMargin = 192

	// leastWithCache is the smallest TaskManager that can spare the margin.
	leastWithCache = 1024
	// leastWithCacheAndPython also has room for a process of Python.
	leastWithCacheAndPython = 1536
	// leastBesideMargin is what classes, managed memory and the program's heap each keep when they give to the margin.
	leastBesideMargin = 128
)

// Job is what the parts of a TaskManager follow from.
type Job struct {
	EntryClass string
	Settings   map[string]string // all Flink settings of the job
	// HasCache says that the state backend is known to be RocksDB or ForSt.
	HasCache bool
	// HasFewClasses says that the job loads only Flink and small connectors.
	HasFewClasses bool
}

// DivideTaskManager divides declared bytes. A job with a cache gets the JVM's margin, if the TaskManager is large enough for that.
func (j Job) DivideTaskManager(declared int64) (TaskManager, []Fault) {
	m, faults := DivideTaskManager(declared, j.EntryClass, j.Settings)
	a := &asked{prefix: taskManagerPrefix, settings: j.Settings}
	if len(faults) > 0 || !j.HasCache || m.Sum() < leastWithCache || a.boundsOverhead() {
		return m, faults
	}
	takeFrom := func(part *int64) {
		spare := max(min(JVMMargin-m.Overhead, *part-leastBesideMargin), 0)
		*part -= spare
		m.Overhead += spare
	}
	// The heap gives last: a job only gets slower with a smaller cache, but it fails with too little heap.
	if j.HasFewClasses && !a.has("jvm-metaspace.size") {
		takeFrom(&m.Metaspace)
	}
	if !a.has("managed.size") && !a.has("managed.fraction") {
		takeFrom(&m.Managed)
	}
	if !a.has("task.heap.size") {
		takeFrom(&m.TaskHeap)
	}
	return m, nil
}

// EnoughForCache is the least size of a TaskManager, from declared bytes on, that has room for a full cache. It returns the declared
// bytes if they are enough, or cannot be divided.
func (j Job) EnoughForCache(declared int64) int64 {
	if _, faults := j.DivideTaskManager(declared); !j.HasCache || len(faults) > 0 {
		return declared
	}
	enough := max(declared, leastWithCache*mib)
	if IsPython(j.EntryClass) {
		enough = max(declared, leastWithCacheAndPython*mib)
	}
	a := &asked{prefix: taskManagerPrefix, settings: j.Settings}
	for !a.boundsOverhead() {
		// The loop ends, since the JVM's share grows with the whole.
		if m, faults := j.DivideTaskManager(enough); len(faults) > 0 || m.Overhead >= JVMMargin {
			break
		}
		enough = (enough/mib/step + 1) * step * mib
	}
	return enough
}

// boundsOverhead reports whether the job itself says how much the JVM has at most.
func (a *asked) boundsOverhead() bool {
	return a.has("jvm-overhead.max") || a.has("jvm-overhead.fraction")
}
