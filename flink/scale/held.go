package scale

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Names of what holds a change although the job is behind.
const (
	AtLimit       = "at-limit"
	NoRoom        = "no-room"
	NoGain        = "no-gain"        // more tasks did not help lately
	FewKeys       = "few-keys"       // have most of the records
	FixedTasks    = "fixed-tasks"    // the program limits the slowest vertex
	FewPartitions = "few-partitions" // of Kafka: the slowest vertex has a task for each
)

// held is the advice to change nothing. The reason has no figures that differ from look to look.
func (f facts) held(rule, symptom string, p pace, why string) Advice {
	return Advice{Rule: rule, Symptom: symptom, Evidence: f.evidence(p), Holds: why}.at(p)
}

// useless says why a job that needs tasks gets none: even so many would hardly help. Empty: they would.
func (f facts) useless(p pace, tasks int32) (rule, why string) {
	const hardly = 1.1 // times what the job does now
	v := p.bottleneck()
	now, then := v.can(v.power), v.canWith(tasks)
	switch {
	case v.fixed:
		return FixedTasks, fmt.Sprintf("The program limits %q to %d tasks, and they are full. Raise their parallelism in the program", v.name, v.tasks)
	case tasks > f.tasks && then > hardly*now:
		return "", ""
	case v.hot > 0 && v.can(flink.MaxParallelism) < 2*now:
		return FewKeys, fmt.Sprintf("One task of %q is full: a few keys or partitions have most of the records. Divide them more finely", v.name)
	case v.atPartitions():
		return FewPartitions, v.partitionWords()
	case f.doubtful(p):
		return NoGain, vainWords
	case f.limits.eventTime:
		return FewPartitions, fmt.Sprintf("A Kafka source has only %d partitions, and a task without one would stop event time. "+
			"Add partitions, or give the source an idle timeout", f.limits.high)
	case f.limits.program:
		return AtLimit, fmt.Sprintf("The job has %d tasks, and its state or program allows none that help", f.tasks)
	}
	return AtLimit, fmt.Sprintf("The job has %d tasks. Raise spec.autoscale.parallelism.max, which is %d", f.tasks, f.Spec.Autoscale.MaxParallelism)
}

const vainWords = "More tasks did not help lately. Check whether a sink or an external service is slow"

func (f facts) vainWords() string {
	why := f.undoneOf(MoreTasks).Why
	if why == "" {
		return vainWords
	}
	return "The last try with more tasks was undone: " + why + ". If they did not help, check whether a sink or an external service is slow"
}

func (f facts) roomWords() string {
	if !f.hasPodsFor(f.tasks + f.Spec.TaskManager.Slots) {
		return fmt.Sprintf("Another TaskManager does not fit into %s. Raise that limit, or move a job to another cluster", f.Pods.Limit)
	}
	return fmt.Sprintf("One more task takes a run with %s of memory, which is not free even without the present run. Add nodes, or move a job to another cluster",
		flink.SizeText(f.cost(f.tasks+1)))
}
