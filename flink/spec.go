package flink

import (
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// Values of Spec.State.
const (
	StateRunning   = "running"
	StateSuspended = "suspended"
)

// Values of Spec.UpgradeMode: where the next run starts from after an edit.
const (
	UpgradeStateless = "stateless"
	UpgradeSavepoint = "savepoint"
	UpgradeLastState = "last-state"
)

// Values of Spec.Switch: whether the next run is warmed beside the old one
// (outage of seconds, memory of two for a while) or started after it ended.
const (
	SwitchWarm      = "warm"
	SwitchSavepoint = "savepoint" // warm, and a large state is copied like a small one
	SwitchCold      = "cold"
)

// DeletePolicy says what happens to the last run of a deleted job.
type DeletePolicy string

// The delete policies. Empty means the default: DeleteSavepoint, or
// DeleteCancel for a job whose upgrade mode is stateless.
const (
	DeleteSavepoint DeletePolicy = "savepoint" // stop with a savepoint
	DeleteCancel    DeletePolicy = "cancel"    // stop without one
	DeleteOrphan    DeletePolicy = "orphan"    // forget it, leave it running
)

// Spec is what a user asked for. Enumerated fields, durations and quantities
// are strings, as in the manifest; Validate says whether they parse.
type Spec struct {
	Cluster      string
	State        string
	FlinkVersion string
	Image        string
	Jar          Jar
	// Connectors are names from package connector.
	Connectors []string `json:",omitempty"`
	// SQL are statements that run instead of a jar.
	SQL string `json:",omitzero"`
	// SQLFile names the file that the command line reads into SQL: here it has to be empty.
	SQLFile string `json:",omitzero"`
	// SQLFiles is the same for several files.
	SQLFiles []string `json:",omitempty"`
	// Python is the text of a program that runs instead of a jar.
	Python string `json:",omitzero"`
	// PythonFile names the file that the command line reads into Python: here it has to be empty.
	PythonFile         string `json:",omitzero"`
	Parallelism        int32
	UpgradeMode        string
	Switch             string
	StateStorage       StateStorage
	Checkpointing      Checkpointing
	JobManager         Resources
	TaskManager        TaskManager
	FlinkConfiguration map[string]string
	StartFrom          StartFrom
	// AllowNonRestoredState has a run start although its snapshot has state of operators that the program lacks. That
	// state is left behind, and is in no later snapshot.
	AllowNonRestoredState bool
	// StateChange allows one change that was refused because of the job's state, or requests a replay.
	StateChange StateChange `json:",omitzero"`
	// AllowMajorUpgrade allows a change of FlinkVersion from 1.x to 2.x that keeps the job's state. Flink does not promise that
	// 2.x can read it.
	AllowMajorUpgrade bool `json:",omitzero"`
	// Rollback is RollbackNever, or RollbackAuto, which empty means too: see ReturnsWhenFailing.
	Rollback string `json:",omitzero"`
	// Check is CheckNever, or CheckAuto, which empty means too: whether checks run the program.
	Check string `json:",omitzero"`
	// Settle is how long a new version has to run without failing until it counts as good; see SettleTime.
	Settle string `json:",omitzero"`
	// Snapshots is what the job's agent does about its snapshots while it runs.
	Snapshots Snapshots `json:",omitzero"`
	// Placement has the hub choose the cluster. It is set if Cluster is not.
	Placement Placement `json:",omitzero"`
	// Priority says which jobs go first when a cluster is drained or lost: those with the highest.
	Priority int32 `json:",omitzero"`
	// Failover says who starts the job elsewhere when its cluster is lost.
	Failover Failover `json:",omitzero"`
	// Autoscale has the job's agent choose its parallelism.
	Autoscale Autoscale `json:",omitzero"`
	// Rescale is RescaleMayRepeat, RescaleNewRun, or RescaleAuto, which empty means too.
	Rescale string `json:",omitzero"`
	// Healing is what the job's agent changes when the job fails.
	Healing Healing `json:",omitzero"`
	// Env are environment variables of all processes.
	Env []Variable `json:",omitempty"`
	// Files are for the program to read.
	Files []File `json:",omitempty"`
	// SecretVersions has the version of each secret that Env and Files name. The hub sets the newest where it has none.
	SecretVersions map[string]int32 `json:",omitempty"`
	// Sealed has their values for one cluster. Only orders carry it, and specs that differ in it alone are equal.
	Sealed []SealedValue `json:",omitempty"`
	// JavaOptions are added to those of each JVM.
	JavaOptions []string `json:",omitempty"`
	// LogLevels are by the names of loggers; see RootLogger.
	LogLevels map[string]string `json:",omitempty"`
	// PodTemplate is a pod template of Kubernetes as JSON with its keys in order; empty: none.
	PodTemplate string `json:",omitzero"`
	// ServiceAccount is one that the cluster's owner lists for the job's tenant; empty: the tenant's own.
	ServiceAccount string `json:",omitzero"`
	// ShareWith names a Flink that the job shares with others of its tenant that say the same; empty: it has one to itself.
	ShareWith string `json:",omitzero"`
	// Standby keeps a second JobManager and a spare TaskManager, on other nodes where possible.
	Standby bool `json:",omitzero"`
	// Optimize is OptimizeNever, or OptimizeAuto, which empty means too: whether the rules of package speed apply.
	Optimize string `json:",omitzero"`
	// MaxDelay is how late a result of SQL may be; see Delay.
	MaxDelay string `json:",omitzero"`
	// MinCPU is what each process keeps reserved while the job is quiet; empty: all of its CPU. See MinCPUAnnotation.
	MinCPU string `json:",omitzero"`
	// Slots is how many task slots the job needs, as an agent learned from a run of it; 0: as many as Parallelism. It is set by
	// agents for the runs that they start: no manifest and no message has it, and specs that differ in it alone are equal.
	Slots int32 `json:",omitzero"`
	// Base is the image of this version. Like Slots it is set by agents only, but runs that differ in it are not the same.
	Base Base `json:",omitzero"`
}

// StateStorage is where checkpoints and savepoints live; empty: the agent's root.
type StateStorage struct{ Root string }

// Checkpointing sets how often Flink takes a checkpoint. Empty Interval means the default.
type Checkpointing struct{ Interval string }

// Resources of one process: CPU in cores ("0.5", "500m"), Memory as a quantity ("1Gi").
type Resources struct {
	CPU    string
	Memory string
}

// TaskManager sizes one TaskManager; how many there are follows from parallelism and slots.
type TaskManager struct {
	Resources
	Slots int32
	Disk  string `json:",omitzero"` // local disk, as a quantity; empty: see Disks
}

// StartFrom names the snapshot of a job's first start. Later starts ignore it.
type StartFrom struct{ Snapshot string }

// Clone returns a deep copy.
func (s Spec) Clone() Spec {
	s.Jar, s.Connectors = s.Jar.clone(), slices.Clone(s.Connectors)
	s.SQLFiles = slices.Clone(s.SQLFiles)
	s.FlinkConfiguration = maps.Clone(s.FlinkConfiguration)
	s.Placement = s.Placement.clone()
	s.Env, s.JavaOptions, s.LogLevels = slices.Clone(s.Env), slices.Clone(s.JavaOptions), maps.Clone(s.LogLevels)
	s.Files, s.SecretVersions, s.Sealed = slices.Clone(s.Files), maps.Clone(s.SecretVersions), slices.Clone(s.Sealed)
	s.Healing.Rules = CloneRules(s.Healing.Rules)
	return s
}

// Stateful reports whether the job's state is carried from run to run.
func (s Spec) Stateful() bool { return s.UpgradeMode != UpgradeStateless }

// TaskManagers is how many TaskManagers the spec asks for: enough slots for its parallelism, or for what its job is known to need.
func (s Spec) TaskManagers() int32 {
	slots := max(s.TaskManager.Slots, 1)
	return (max(s.Parallelism, s.Slots, 1) + slots - 1) / slots
}

// MemoryBytes is the declared memory of one run: all JobManagers and
// TaskManagers. A run that shares a Flink declares none: who starts the Flink does. Unparsable quantities count as zero;
// Validate refuses them before.
func (s Spec) MemoryBytes() int64 {
	if s.ShareWith != "" {
		return 0
	}
	jm, _ := ParseMemory(s.JobManager.Memory)
	tm, _ := ParseMemory(s.TaskManager.Memory)
	return jm + tm*int64(s.TaskManagers()) + (jm+tm)*int64(s.Spares())
}

// CheckpointInterval is the parsed interval, or the default when empty or unparsable.
func (s Spec) CheckpointInterval() time.Duration {
	d, err := time.ParseDuration(s.Checkpointing.Interval)
	if err != nil || d <= 0 {
		return DefaultCheckpointInterval
	}
	return d
}

// Job is a declared job as the hub keeps it.
type Job struct {
	UID         string // made by the hub, never used again
	Tenant      string
	Name        string
	Labels      map[string]string
	Annotations map[string]string `json:",omitempty"`
	Generation  int32             // version of Spec, counted by the admin API from 1
	Spec        Spec
	Restart     int32        // how often a restart was asked for
	RestartFrom string       // the snapshot that the last restart named; empty: none, the newest proven one counts
	Unsaved     bool         `json:",omitzero"` // the last restart takes no savepoint
	History     History      `json:",omitzero"` // RestartFrom and Unsaved follow from it, for released agents
	Requests    []Request    `json:",omitempty"`
	Overrides   []Override   `json:",omitempty"` // that applied when the job last left a cluster: the next one begins with them
	Fallback    Fallback     `json:",omitzero"`
	Deleting    bool         // a tombstone stands until the agent reports the job gone
	Policy      DeletePolicy // of the deletion
	CreatedAt   time.Time
	UpdatedAt   time.Time
}

// Assignment says which cluster holds a job. Term grows with each assignment.
type Assignment struct {
	JobUID     string
	ClusterUID string
	Term       int32
	Since      time.Time
	Why        string
}

// FromNothing stands in an order for a start without any state. No snapshot can be there: an agent that does not know the
// meaning of it starts nothing. A field of its own would have that agent start from the newest snapshot.
const FromNothing = "file:///dev/null"

// IsNothing reports whether a path is FromNothing, however it is written.
func IsNothing(path string) bool { return SamePath(path, FromNothing) }

// StartsEmpty reports whether the last restart asks for a run without any state.
func (o Order) StartsEmpty() bool { return IsNothing(o.RestartFrom) }

// Order is what one cluster is told about one job: a pure function of (Job, Assignment). Where the job may run is the hub's
// matter, and not in it.
type Order struct {
	UID         string
	Tenant      string
	Name        string
	Labels      map[string]string
	Annotations map[string]string `json:",omitempty"`
	Generation  int32
	Term        int32
	Spec        Spec
	Restart     int32
	RestartFrom string   // of the restart that Restart counts last: where its run starts from, whatever else is on record; see FromNothing
	Unsaved     bool     // that restart takes no savepoint: the job continues from its newest checkpoint
	History     *History `json:",omitempty"` // counts in place of those two; nil: it has no intents, or the hub sends none
	Requests    []Request
	Overrides   []Override    `json:",omitempty"` // that applied in the job's last cluster: its first run here begins with them
	TenantRules []HealingRule `json:",omitempty"` // healing rules of the job's tenant
	Fallback    Fallback      `json:",omitzero"`  // see Fallback.For
	Deleted     bool
	Policy      DeletePolicy
}

// OrderFor writes the order for the holder of a.
func OrderFor(j Job, a Assignment) Order {
	j.Spec.Placement, j.Spec.Priority, j.Spec.Failover = Placement{}, 0, Failover{}
	j.Spec.MinCPU = ""
	j.Requests = slices.Clone(j.Requests)
	for i, r := range j.Requests {
		if r.Spec != nil {
			j.Requests[i].Spec = new(*r.Spec)
			j.Requests[i].Spec.Failover = Failover{}
			j.Requests[i].Spec.MinCPU = ""
		}
	}
	return Order{
		UID: j.UID, Tenant: j.Tenant, Name: j.Name, Labels: maps.Clone(j.Labels), Annotations: maps.Clone(j.Annotations),
		Generation: j.Generation, Term: a.Term, Spec: j.Spec.Clone(), Restart: j.Restart, RestartFrom: j.RestartFrom, Unsaved: j.Unsaved,
		Requests: j.Requests, Overrides: slices.Clone(j.Overrides), Deleted: j.Deleting, Policy: j.Policy,
		Fallback: j.Fallback.For(j.Spec).WithSpecs(func(s Spec) Spec { return s.At(j.Spec) }),
	}
}

// SpecEqual reports whether two specs ask for the same. An empty list or map
// equals a missing one.
func SpecEqual(a, b Spec) bool {
	return a.Cluster == b.Cluster && a.State == b.State && a.FlinkVersion == b.FlinkVersion && a.Image == b.Image &&
		slices.Equal(a.Connectors, b.Connectors) && slices.Equal(a.SQLFiles, b.SQLFiles) &&
		jarEqual(a.Jar, b.Jar) && a.SQL == b.SQL && a.SQLFile == b.SQLFile && a.Python == b.Python && a.PythonFile == b.PythonFile &&
		a.Parallelism == b.Parallelism && a.UpgradeMode == b.UpgradeMode && a.Switch == b.Switch &&
		a.StateStorage == b.StateStorage && a.Checkpointing == b.Checkpointing && a.JobManager == b.JobManager &&
		a.TaskManager == b.TaskManager && a.ShareWith == b.ShareWith && a.StartFrom == b.StartFrom && a.AllowNonRestoredState == b.AllowNonRestoredState &&
		a.StateChange == b.StateChange && a.Rescale == b.Rescale && a.Standby == b.Standby && a.Optimize == b.Optimize && a.MaxDelay == b.MaxDelay &&
		a.MinCPU == b.MinCPU &&
		a.AllowMajorUpgrade == b.AllowMajorUpgrade && a.Rollback == b.Rollback && a.Check == b.Check && a.Settle == b.Settle && a.Snapshots == b.Snapshots &&
		a.Priority == b.Priority && a.Failover == b.Failover && a.Autoscale == b.Autoscale && a.Healing.Equal(b.Healing) && a.Placement.Equal(b.Placement) && maps.Equal(a.FlinkConfiguration, b.FlinkConfiguration) && surroundingsEqual(a, b)
}

// SameRun reports whether one run does for both specs: they differ at most in what steers later decisions alone, that is
// in desired state, upgrade mode, switch, cluster, start snapshot, what may be left behind of one, the consent to a new Flink,
// its checks, when a version that fails is given up, its snapshots, where it may run, and what its agent may change. They can also
// differ in spelling: comments and layout of SQL, units of equal amounts. A request for a replay does not count: see NeedsNewRun.
func SameRun(a, b Spec) bool { return sameRun(a, b, sameMeaning) }

// SameRunAsWritten is SameRun for an older agent, to which each other spelling is a change.
func SameRunAsWritten(a, b Spec) bool { return sameRun(a, b, SpecEqual) }

func sameRun(a, b Spec, equal func(a, b Spec) bool) bool {
	for _, s := range []*Spec{&a, &b} {
		s.State, s.UpgradeMode, s.Switch, s.StartFrom, s.Cluster, s.AllowNonRestoredState = "", "", "", StartFrom{}, "", false
		s.AllowMajorUpgrade, s.Rollback, s.Check, s.Settle, s.Snapshots = false, "", "", "", Snapshots{}
		s.Placement, s.Priority, s.Failover, s.Autoscale, s.Healing = Placement{}, 0, Failover{}, Autoscale{}, Healing{}
		s.StateChange, s.Rescale = StateChange{}, ""
		s.MinCPU = ""
		s.Connectors = connector.Canonical(s.Connectors)
		if s.Optimize == OptimizeAuto {
			s.Optimize = ""
		}
	}
	return equal(a, b) && a.Base.MayBe(b.Base)
}
