package flink

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Diff names the fields that differ between two specs, as paths of the manifest
// such as spec.parallelism, in the order of the manifest. Entries of
// flinkConfiguration are named one by one. Nothing means equal; an empty list
// and none are the same.
func Diff(before, after Spec) []string {
	var fields []string
	for _, c := range Changes(before, after) {
		fields = append(fields, c.Field)
	}
	return fields
}

// Change is a field that differs between two specs.
type Change struct{ Field, Before, After string }

// Changes is Diff with what stands there; empty: the field is not set.
func Changes(before, after Spec) []Change {
	var d diff
	add(&d, "spec.cluster", before.Cluster, after.Cluster)
	add(&d, "spec.placement.selector", labelsText(before.Placement.Selector), labelsText(after.Placement.Selector))
	add(&d, "spec.placement.prefer", labelsText(before.Placement.Prefer), labelsText(after.Placement.Prefer))
	add(&d, "spec.placement.spread", before.Placement.Spread, after.Placement.Spread)
	add(&d, "spec.priority", before.Priority, after.Priority)
	add(&d, "spec.failover.mode", before.Failover.Mode, after.Failover.Mode)
	add(&d, "spec.failover.after", before.Failover.After, after.Failover.After)
	add(&d, "spec.state", before.State, after.State)
	add(&d, "spec.flinkVersion", before.FlinkVersion, after.FlinkVersion)
	add(&d, "spec.image", before.Image, after.Image)
	d = append(d, diffJar(before.Jar, after.Jar)...)
	add(&d, "spec.connectors", argsText(before.Connectors), argsText(after.Connectors))
	addText(&d, "spec.sql", before.SQL, after.SQL)
	add(&d, "spec.sqlFile", before.SQLFile, after.SQLFile)
	add(&d, "spec.sqlFiles", argsText(before.SQLFiles), argsText(after.SQLFiles))
	addText(&d, "spec.python", before.Python, after.Python)
	add(&d, "spec.pythonFile", before.PythonFile, after.PythonFile)
	add(&d, "spec.parallelism", before.Parallelism, after.Parallelism)
	add(&d, "spec.upgradeMode", before.UpgradeMode, after.UpgradeMode)
	add(&d, "spec.stateStorage.root", before.StateStorage.Root, after.StateStorage.Root)
	add(&d, "spec.checkpointing.interval", before.Checkpointing.Interval, after.Checkpointing.Interval)
	add(&d, "spec.jobManager.cpu", before.JobManager.CPU, after.JobManager.CPU)
	add(&d, "spec.jobManager.memory", before.JobManager.Memory, after.JobManager.Memory)
	add(&d, "spec.taskManager.cpu", before.TaskManager.CPU, after.TaskManager.CPU)
	add(&d, "spec.taskManager.memory", before.TaskManager.Memory, after.TaskManager.Memory)
	add(&d, FieldTaskManagerDisk, before.TaskManager.Disk, after.TaskManager.Disk)
	add(&d, "spec.taskManager.slots", before.TaskManager.Slots, after.TaskManager.Slots)
	add(&d, "spec.standby", before.Standby, after.Standby)
	add(&d, "spec.minCpu", before.MinCPU, after.MinCPU)
	add(&d, "spec.optimize", before.Optimize, after.Optimize)
	add(&d, "spec.maxDelay", before.MaxDelay, after.MaxDelay)
	add(&d, "spec.shareWith", before.ShareWith, after.ShareWith)
	d = append(d, diffSurroundings(before, after)...)
	d = append(d, diffConfiguration(before.FlinkConfiguration, after.FlinkConfiguration)...)
	add(&d, "spec.startFrom.snapshot", before.StartFrom.Snapshot, after.StartFrom.Snapshot)
	add(&d, "spec.switch", before.Switch, after.Switch)
	add(&d, "spec.rescale", before.Rescale, after.Rescale)
	add(&d, "spec.allowNonRestoredState", before.AllowNonRestoredState, after.AllowNonRestoredState)
	add(&d, "spec.stateChange.id", before.StateChange.ID, after.StateChange.ID)
	add(&d, "spec.stateChange.state", before.StateChange.State, after.StateChange.State)
	add(&d, "spec.stateChange.since", before.StateChange.Since, after.StateChange.Since)
	add(&d, "spec.stateChange.loseHistory", before.StateChange.LoseHistory, after.StateChange.LoseHistory)
	add(&d, "spec.allowMajorUpgrade", before.AllowMajorUpgrade, after.AllowMajorUpgrade)
	add(&d, "spec.rollback", before.Rollback, after.Rollback)
	add(&d, "spec.check", before.Check, after.Check)
	add(&d, "spec.settle", before.Settle, after.Settle)
	add(&d, "spec.snapshots.every", before.Snapshots.Every, after.Snapshots.Every)
	add(&d, "spec.snapshots.keep", before.Snapshots.Keep, after.Snapshots.Keep)
	add(&d, "spec.snapshots.independent", before.Snapshots.Independent, after.Snapshots.Independent)
	add(&d, "spec.autoscale.mode", before.Autoscale.Mode, after.Autoscale.Mode)
	add(&d, "spec.autoscale.parallelism.min", before.Autoscale.MinParallelism, after.Autoscale.MinParallelism)
	add(&d, "spec.autoscale.parallelism.max", before.Autoscale.MaxParallelism, after.Autoscale.MaxParallelism)
	add(&d, "spec.autoscale.memory.max", before.Autoscale.MaxMemory, after.Autoscale.MaxMemory)
	add(&d, "spec.autoscale.maxLag", before.Autoscale.MaxLag, after.Autoscale.MaxLag)
	add(&d, "spec.autoscale.scaleDownAfter", before.Autoscale.ScaleDownAfter, after.Autoscale.ScaleDownAfter)
	add(&d, "spec.healing.mode", before.Healing.Mode, after.Healing.Mode)
	return append(d, diffRules(before.Healing.Rules, after.Healing.Rules)...)
}

// NoteChanges are the labels and annotations that differ between two versions of a job.
func NoteChanges(before, after Job) []Change {
	return append(diffTable("metadata.labels", before.Labels, after.Labels), diffTable("metadata.annotations", before.Annotations, after.Annotations)...)
}

type diff []Change

func add[T comparable](d *diff, path string, before, after T) {
	if before != after {
		*d = append(*d, Change{path, fieldText(before), fieldText(after)})
	}
}

// addText is add for a text of many lines. It has those that differ.
func addText(d *diff, path, before, after string) {
	if before != after {
		was, is := changedLines(before, after)
		*d = append(*d, Change{path, was, is})
	}
}

func fieldText[T comparable](value T) string {
	var zero T
	if value == zero {
		return ""
	}
	return fmt.Sprint(value)
}

// argsText has each argument quoted where it would be misread otherwise.
func argsText(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return fmt.Sprintf("%q", args)
}

func diffConfiguration(before, after map[string]string) []Change {
	return diffTable("spec.flinkConfiguration", before, after)
}

// diffTable names the entries that differ one by one.
func diffTable(path string, before, after map[string]string) []Change {
	keys := slices.Collect(maps.Keys(before))
	for k := range after {
		if _, ok := before[k]; !ok {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	var out []Change
	for _, k := range keys {
		was, ok1 := before[k]
		is, ok2 := after[k]
		if was != is || ok1 != ok2 {
			out = append(out, Change{path + "[" + strconv.Quote(k) + "]", was, is})
		}
	}
	return out
}

func configurationField(key string) string {
	return "spec.flinkConfiguration[" + strconv.Quote(key) + "]"
}
