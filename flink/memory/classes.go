package memory

// What the classes of a program in SQL or Python take with object storage and Kubernetes, and a quarter more, in MiB. A share
// of a small process is less than that.
const (
	jobManagerClasses  = 208
	taskManagerClasses = 124
)

// What classes get nothing of, in MiB: the heap that a small JobManager works with, and the state of a small job.
const (
	usualHeap  = 176
	usualState = 64
)

// roomForClasses gives classes what a small JobManager can spare of its heap, unless the job divides them itself.
func (m JobManager) roomForClasses(a *asked) JobManager {
	if a.has("jvm-metaspace.size") || a.has("heap.size") {
		return m
	}
	more := max(min(jobManagerClasses-m.Metaspace, m.Heap-usualHeap), 0)
	m.Metaspace += more
	m.Heap -= more
	return m
}

// roomForClasses gives classes a part of what state and program have, from the greater of the two, unless the job sets any
// part itself.
func (m TaskManager) roomForClasses(a *asked) TaskManager {
	if a.set() {
		return m
	}
	from := &m.TaskHeap
	if m.Managed > m.TaskHeap {
		from = &m.Managed
	}
	more := max(min(taskManagerClasses-m.Metaspace, (*from-usualState)/4), 0)
	m.Metaspace += more
	*from -= more
	return m
}
