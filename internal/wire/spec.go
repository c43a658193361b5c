package wire

import (
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// SpecToProto writes a spec. Sub-messages without anything to say are left out.
func SpecToProto(s flink.Spec) *flinkv1.JobSpec {
	p := flinkv1.JobSpec_builder{
		Cluster:            s.Cluster,
		State:              s.State,
		FlinkVersion:       s.FlinkVersion,
		Image:              s.Image,
		Sql:                s.SQL,
		SqlFile:            s.SQLFile,
		SqlFiles:           slices.Clone(s.SQLFiles),
		Python:             s.Python,
		PythonFile:         s.PythonFile,
		Parallelism:        s.Parallelism,
		UpgradeMode:        s.UpgradeMode,
		Switch:             s.Switch,
		FlinkConfiguration: maps.Clone(s.FlinkConfiguration),

		AllowNonRestoredState: s.AllowNonRestoredState,
		AllowMajorUpgrade:     s.AllowMajorUpgrade,
		Check:                 s.Check,

		StateChange: StateChangeToProto(s.StateChange),

		Rollback: s.Rollback,
		Settle:   s.Settle,
		Rescale:  s.Rescale,

		Optimize: s.Optimize,
		MinCpu:   s.MinCPU,
		MaxDelay: s.MaxDelay,

		Standby:        s.Standby,
		ServiceAccount: s.ServiceAccount,
		SecretVersions: maps.Clone(s.SecretVersions),

		ShareWith:   s.ShareWith,
		Connectors:  slices.Clone(s.Connectors),
		PodTemplate: objectToProto(s.PodTemplate),
		Env:         variablesToProto(s.Env),
		Files:       filesToProto(s.Files),
		JavaOptions: slices.Clone(s.JavaOptions),
		LogLevels:   maps.Clone(s.LogLevels),

		Autoscale: autoscaleToProto(s.Autoscale),
		Healing:   healingToProto(s.Healing),
	}
	if s.Priority != 0 {
		p.Priority = &s.Priority
	}
	if s.Failover != (flink.Failover{}) {
		p.Failover = flinkv1.Failover_builder{Mode: s.Failover.Mode, After: s.Failover.After}.Build()
	}
	if at := s.Placement; !at.IsZero() {
		p.Placement = flinkv1.Placement_builder{Selector: maps.Clone(at.Selector), Prefer: maps.Clone(at.Prefer), Spread: at.Spread}.Build()
	}
	p.Jar = jarToProto(s.Jar)
	if s.StateStorage.Root != "" {
		p.StateStorage = flinkv1.StateStorage_builder{Root: s.StateStorage.Root}.Build()
	}
	if s.Checkpointing.Interval != "" {
		p.Checkpointing = flinkv1.Checkpointing_builder{Interval: s.Checkpointing.Interval}.Build()
	}
	if s.JobManager != (flink.Resources{}) {
		p.JobManager = flinkv1.Resources_builder{Cpu: s.JobManager.CPU, Memory: s.JobManager.Memory}.Build()
	}
	if tm := s.TaskManager; tm != (flink.TaskManager{}) {
		p.TaskManager = flinkv1.TaskManager_builder{Cpu: tm.CPU, Memory: tm.Memory, Slots: tm.Slots, Disk: tm.Disk}.Build()
	}
	if s.Snapshots != (flink.Snapshots{}) {
		p.Snapshots = flinkv1.Snapshots_builder{Every: s.Snapshots.Every, Keep: s.Snapshots.Keep, Independent: s.Snapshots.Independent}.Build()
	}
	if s.StartFrom.Snapshot != "" {
		p.StartFrom = flinkv1.StartFrom_builder{Snapshot: s.StartFrom.Snapshot}.Build()
	}
	return p.Build()
}

// SpecFromProto reads a spec; nil is the empty one. Nothing is defaulted or validated.
func SpecFromProto(p *flinkv1.JobSpec) flink.Spec {
	tm := p.GetTaskManager()
	return flink.Spec{
		Cluster:       p.GetCluster(),
		State:         p.GetState(),
		FlinkVersion:  p.GetFlinkVersion(),
		Image:         p.GetImage(),
		Jar:           jarFromProto(p.GetJar()),
		SQL:           p.GetSql(),
		SQLFile:       p.GetSqlFile(),
		SQLFiles:      list(p.GetSqlFiles()),
		Python:        p.GetPython(),
		PythonFile:    p.GetPythonFile(),
		Parallelism:   p.GetParallelism(),
		UpgradeMode:   p.GetUpgradeMode(),
		Switch:        p.GetSwitch(),
		StateStorage:  flink.StateStorage{Root: p.GetStateStorage().GetRoot()},
		Checkpointing: flink.Checkpointing{Interval: p.GetCheckpointing().GetInterval()},
		JobManager:    flink.Resources{CPU: p.GetJobManager().GetCpu(), Memory: p.GetJobManager().GetMemory()},
		TaskManager: flink.TaskManager{
			Resources: flink.Resources{CPU: tm.GetCpu(), Memory: tm.GetMemory()},
			Slots:     tm.GetSlots(),
			Disk:      tm.GetDisk(),
		},
		FlinkConfiguration: table(p.GetFlinkConfiguration()),
		StartFrom:          flink.StartFrom{Snapshot: p.GetStartFrom().GetSnapshot()},

		AllowNonRestoredState: p.GetAllowNonRestoredState(),
		AllowMajorUpgrade:     p.GetAllowMajorUpgrade(),
		Check:                 p.GetCheck(),

		Optimize: p.GetOptimize(),
		MinCPU:   p.GetMinCpu(),
		MaxDelay: p.GetMaxDelay(),

		Standby:        p.GetStandby(),
		ServiceAccount: p.GetServiceAccount(),
		SecretVersions: table(p.GetSecretVersions()),

		ShareWith:   p.GetShareWith(),
		Connectors:  list(p.GetConnectors()),
		PodTemplate: objectFromProto(p.GetPodTemplate()),
		Env:         variablesFromProto(p.GetEnv()),
		Files:       filesFromProto(p.GetFiles()),
		JavaOptions: list(p.GetJavaOptions()),
		LogLevels:   table(p.GetLogLevels()),

		Autoscale: autoscaleFromProto(p.GetAutoscale()),
		Healing:   flink.Healing{Mode: p.GetHealing().GetMode(), Rules: RulesFromProto(p.GetHealing().GetRules())},

		StateChange: StateChangeFromProto(p.GetStateChange()),

		Rollback: p.GetRollback(),
		Settle:   p.GetSettle(),
		Rescale:  p.GetRescale(),

		Priority: p.GetPriority(),
		Failover: flink.Failover{Mode: p.GetFailover().GetMode(), After: p.GetFailover().GetAfter()},
		Placement: flink.Placement{
			Selector: table(p.GetPlacement().GetSelector()), Prefer: table(p.GetPlacement().GetPrefer()), Spread: p.GetPlacement().GetSpread(),
		},

		Snapshots: flink.Snapshots{Every: p.GetSnapshots().GetEvery(), Keep: p.GetSnapshots().GetKeep(), Independent: p.GetSnapshots().GetIndependent()},
	}
}

// list and table make nothing and empty alike, as the wire does.
func list(s []string) []string {
	if len(s) == 0 {
		return nil
	}
	return slices.Clone(s)
}

func table[V any](m map[string]V) map[string]V {
	if len(m) == 0 {
		return nil
	}
	return maps.Clone(m)
}
