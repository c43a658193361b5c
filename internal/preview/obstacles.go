package preview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

func (o *Outcome) say(format string, args ...any) {
	o.Effects = append(o.Effects, fmt.Sprintf(format, args...))
}

func (o *Outcome) warn(format string, args ...any) {
	o.Warnings = append(o.Warnings, fmt.Sprintf(format, args...))
}

func (o *Outcome) waitFor(sentence string) {
	if sentence != "" {
		o.Waits, o.Warnings = true, append(o.Warnings, sentence)
	}
}

// Delay says that a change has to wait for a cluster; empty: it does not.
func (c Cluster) Delay() string {
	switch c.Absence {
	case NotJoined:
		return fmt.Sprintf("Cluster %s has not joined yet. Nothing happens until its agent connects.", c.Name)
	case Disconnected:
		return fmt.Sprintf("Cluster %s is not connected. Nothing happens there until it is back.", c.Name)
	default:
		return ""
	}
}

// MoveDelay says that a job cannot move out of a cluster that is not connected.
func MoveDelay(from string) string {
	return fmt.Sprintf("Cluster %s is not connected, so it cannot stop the job, and the move waits for it. "+
		"If the cluster is lost, fail it over. An operator of the hub may do that, and an admin of the cluster's only tenant.", from)
}

// addDelays adds what keeps a cluster from acting on a job; nil: a new one.
func (o *Outcome) addDelays(j *Job, c Cluster) {
	o.waitFor(c.Delay())
	if j != nil && j.isHeld() {
		o.waitFor(fmt.Sprintf("The owner of cluster %s holds the job. Nothing happens until the hold is removed.", c.Name))
	}
}

// addShortages adds what a cluster lacks for a new run of a spec. It gives no amounts: they tell of other tenants' jobs.
func (o *Outcome) addShortages(spec flink.Spec, c Cluster) {
	if versions := c.FlinkVersions; len(versions) > 0 && spec.Image == "" && !slices.Contains(versions, spec.FlinkVersion) {
		o.warn("Cluster %s has no Flink %s, only %s.", c.Name, spec.FlinkVersion, strings.Join(versions, ", "))
	}
	if c.IsHost && spec.TaskManager.Disk != "" {
		o.warn("Cluster %s is a host, so spec.taskManager.disk has no effect there: the job can use all of its disk.", c.Name)
	}
	switch need := spec.MemoryBytes(); {
	case c.MemoryTotal <= 0:
	case need > c.MemoryTotal:
		o.warn("The job needs more memory than cluster %s has.", c.Name)
	case need <= c.MemoryTotal-c.MemoryUsed:
	case o.Action == Start:
		o.waitFor(fmt.Sprintf("Cluster %s has too little free memory now. The job waits for it.", c.Name))
	case o.Action == Restart && spec.Switch != flink.SwitchCold:
		o.warn("Cluster %s has no room for two runs now. The old run then stops before the new one is checked.", c.Name)
	case o.Action == Move:
		o.warn("Cluster %s has too little free memory for the job now.", c.Name)
	}
}

// refuse makes the outcome that of a run which the owner of a cluster forbids.
func (o *Outcome) refuse(c Cluster, forbidden string) {
	consequence := "The job does not start."
	switch o.Action {
	case Restart:
		consequence = "The job keeps its present run."
	case Move:
		consequence = "The job stays where it is."
	default:
	}
	o.Action, o.Forbidden = Refuse, forbidden
	o.warn("Cluster %s will refuse this: its owner does not allow it.", c.Name)
	o.say("%s", consequence)
}

// sayStop says what becomes of the state of a run that stops for a spec.
func (o *Outcome) sayStop(j *Job, spec flink.Spec) {
	switch {
	case !spec.Stateful():
		o.say("Its state is given up.")
	case spec.UpgradeMode == flink.UpgradeLastState:
		o.say("It stops at its newest checkpoint.")
		o.sayRepeats(spec)
	case j.Status.State == flink.Running:
		o.say("It stops with a savepoint.")
	default:
		o.say("A savepoint needs all tasks to run. Without one, only its newest snapshot remains.")
	}
}
