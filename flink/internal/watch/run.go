package watch

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// LinksOf says where a person finds the UI, the logs and the state of a run.
func LinksOf(s flink.RunObserved, dirs config.Directories) flink.Links {
	links := flink.Links{CheckpointsDir: dirs.Checkpoints, SavepointsDir: dirs.Savepoints}
	if s.JobManager.Exists() {
		links.FlinkUI = s.Endpoint
	}
	if s.JobManager.Log != "" {
		links.Logs = append(links.Logs, s.JobManager.Log)
	}
	for _, t := range s.TaskManagers {
		if t.Exists() && t.Log != "" {
			links.Logs = append(links.Logs, t.Log)
		}
	}
	return links
}

// FlinkOf is what Flink says of itself and of the job of a run.
func FlinkOf(s flink.RunObserved, run flink.Run, base flink.Base) flink.FlinkStatus {
	st := flink.FlinkStatus{JobID: run.JobID(), Version: s.REST.FlinkVersion, Image: base.Image, ImageDigest: cmp.Or(s.ImageID, base.Digest)}
	if j := s.REST.Job; j != nil {
		st.State, st.TasksRunning, st.TasksTotal = j.State, j.TasksRunning, j.TasksTotal
		st.Parallelism, st.Checkpoints, st.StartTime = j.Parallelism, j.Completed, j.StartTime
	}
	return st
}

// Outdated is what a restart would change for a run with a spec and some equipment.
func Outdated(spec flink.Spec, has flink.Equipment, isLive bool, room flink.Room) flink.Outdated {
	o := flink.Outdated{Known: true}
	if next := room.BaseFor(spec).Image; next != spec.Base.Image && spec.Base.Image != "" {
		o.Image = next
	}
	if gets := room.Equipment; isLive && spec.ShareWith == "" { // a shared Flink outlives a restart
		o.Launcher = has.Launcher != gets.Launcher
		o.Settings = has.Settings != gets.Settings && has.Settings != ""
	}
	return o
}
