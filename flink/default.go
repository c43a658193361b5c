package flink

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/memory"
	"github.com/waterwheel-io/waterwheel/flink/version"
)

// DefaultCheckpointInterval is how often a job takes a checkpoint unless its spec says otherwise.
const DefaultCheckpointInterval = 10 * time.Second

// DefaultTenant is the tenant of a job that names none.
const DefaultTenant = "default"

// defaultCPU is what a process gets unless its spec says otherwise.
const defaultCPU = "0.5"

// FlinkVersions are the values that spec.flinkVersion may have, oldest first.
func FlinkVersions() []string { return slices.Clone(flinkVersions) }

var flinkVersions = version.Names()

// Default fills in what a spec leaves open, and writes quantities in one form. It changes nothing that the spec says.
// Default(Default(s)) equals Default(s).
func Default(s Spec) Spec {
	s = plain(s.Clone())
	fillFromScript(&s)
	fill(&s.State, StateRunning)
	fill(&s.Parallelism, 1)
	fill(&s.UpgradeMode, UpgradeSavepoint)
	fill(&s.Switch, SwitchWarm)
	fill(&s.Checkpointing.Interval, DefaultCheckpointInterval.String())
	fill(&s.JobManager.CPU, defaultCPU)
	fill(&s.JobManager.Memory, s.defaultMemory(memory.DefaultJobManager))
	fill(&s.TaskManager.CPU, defaultCPU)
	if s.TaskManager.Memory == "" {
		s.TaskManager.Memory = s.defaultTaskManagerMemory()
	}
	fill(&s.TaskManager.Slots, 1)
	return s
}

// defaultMemory is that of a process. Large connectors get more, unless the job's settings decide the amount.
func (s Spec) defaultMemory(of func(entryClass string, settings map[string]string) string) string {
	amount := of(s.MainClass(), s.FlinkConfiguration)
	if connector.Large(s.Connectors) && amount == of(s.MainClass(), nil) {
		return "1Gi"
	}
	return amount
}

func fill[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}
