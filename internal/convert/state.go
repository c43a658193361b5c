package convert

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// state is whether the job runs, and from where.
func (c *conversion) state(job *node) {
	s := &c.Spec
	c.text("spec.state", job.get("state"), &s.State)
	c.text("spec.upgradeMode", job.get("upgradeMode"), &s.UpgradeMode)
	if s.UpgradeMode == "" {
		s.UpgradeMode = flink.UpgradeStateless
		c.tell("spec.upgradeMode", job, "spec.job.upgradeMode", "stateless is the operator's default: changes drop the job's state. savepoint keeps it", false)
	}
	allow := job.get("allowNonRestoredState")
	if setting, set := c.take("execution.state-recovery.ignore-unclaimed-state", "execution.savepoint.ignore-unclaimed-state"); set && allow == nil {
		allow = setting.node
	}
	switch strings.ToLower(allow.value()) {
	case "true", "yes", "on":
		c.seen[allow], s.AllowNonRestoredState = true, true
		c.note("spec.allowNonRestoredState", allow, "remove it after the first start, so that no later change drops state")
	case "false", "no", "off":
		c.seen[allow] = true
	}
	c.snapshot(job)
}

// snapshot is what the first run starts from: the state of a job that the operator has suspended, or what the object names.
func (c *conversion) snapshot(job *node) {
	into, status := &c.Spec.StartFrom.Snapshot, c.root.get("status", "jobStatus")
	first := cmp.Or(job.get("initialSavepointPath"), job.get("initialStateReference", "path"))
	last := cmp.Or(status.get("upgradeSavepointPath"), status.get("upgradeSnapshotReference", "path"), status.get("savepointInfo", "lastSavepoint", "location"))
	stopped := c.Spec.State == flink.StateSuspended
	mode := c.stopMode()
	c.NoStopSavepoint = c.whyNotOfStop(last, mode)
	switch {
	case c.NoStopSavepoint == "":
		c.text("spec.startFrom.snapshot", last, into)
		c.note("spec.startFrom.snapshot", last, "the operator stopped the job with this savepoint")
		if first != nil {
			c.explain(first, "the job continues from its newest savepoint")
		}
	case stopped && (last != nil || mode != ""): // it has run, so each path in the object may be old
		if first != nil {
			c.explain(first, "the job has run since")
		}
		if c.Spec.UpgradeMode != flink.UpgradeStateless {
			c.need("spec", cmp.Or(last, job), "the job starts without state: "+c.NoStopSavepoint+
				". Set spec.startFrom.snapshot to its newest checkpoint or savepoint. Or let it run in the operator again, and "+takeOver)
		}
	case first != nil:
		c.text("spec.startFrom.snapshot", first, into)
		c.need("spec.startFrom.snapshot", first, "the job starts from here. If it has run since, "+takeOver)
	case c.Spec.UpgradeMode != flink.UpgradeStateless:
		c.need("spec", job, "the job starts without state. To continue from its state, "+takeOver)
	}
	if strings.HasPrefix(*into, "/") {
		*into = "file://" + *into
	}
	if stopped {
		c.tell("spec.state", job.get("state"), "spec.job.state", "set it to running, or remove it, to start the job here", true)
	}
}

// stopMode is the upgrade mode with which the operator has suspended the job; empty: the status records no stop. It can differ from
// the spec's: the operator falls back to last-state for a job that is not running.
func (c *conversion) stopMode() string {
	type job struct{ State, UpgradeMode string }
	var recorded struct {
		Spec struct{ Job job }
		Job  job // early operators record the bare spec
	}
	err := json.Unmarshal([]byte(c.root.get("status", "reconciliationStatus", "lastReconciledSpec").value()), &recorded)
	if j := cmp.Or(recorded.Spec.Job, recorded.Job); err == nil && j.State == flink.StateSuspended {
		return j.UpgradeMode
	}
	return ""
}

// whyNotOfStop says why a path in the status may not be the state with which the job stopped; empty: it is. A stop without a
// savepoint leaves an older path there, or a placeholder.
func (c *conversion) whyNotOfStop(path *node, mode string) string {
	status := c.root.get("status", "jobStatus")
	state, listed := status.get("state").value(), status.get("savepointInfo", "lastSavepoint")
	switch {
	case c.Spec.State != flink.StateSuspended:
		return "spec.job.state is not suspended"
	case mode == "":
		return "status.reconciliationStatus.lastReconciledSpec records no stop"
	case mode != flink.UpgradeSavepoint:
		return "the operator stopped it in mode " + line(mode) + ", without a savepoint"
	case state != "" && !flink.JobTerminal(state):
		return "its job is " + line(state) + ", not FINISHED"
	case path == nil || len(flink.ValidateSnapshot("", path.text)) > 0:
		return "the status names no savepoint"
	case listed.get("location").value() == path.text && slices.Contains([]string{"PERIODIC", "MANUAL"}, listed.get("triggerType").value()):
		return "the savepoint in the status was taken while the job ran"
	}
	return ""
}

const takeOver = "take it over with `waterwheel import`, or stop it in the operator with upgradeMode: savepoint and state: suspended, and convert the output of `kubectl get -o yaml` then"
