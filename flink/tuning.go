package flink

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Modes of what an agent changes of a job by itself, in Spec.Autoscale and Spec.Healing.
const (
	TuningOff    = "off"
	TuningAdvise = "advise" // decisions are shown and not carried out
	TuningOn     = "on"
)

// Autoscale has the agent choose a job's parallelism, and the memory of its TaskManagers, within limits.
type Autoscale struct {
	Mode           string `json:",omitzero"` // empty: see Autoscale.Does
	MinParallelism int32  `json:",omitzero"` // 0: 1
	MaxParallelism int32  `json:",omitzero"` // 0: the parallelism stays
	MaxMemory      string `json:",omitzero"` // of a TaskManager; empty: see Spec.MostMemory
	MaxLag         string `json:",omitzero"` // how old the oldest unread record may get; empty: DefaultMaxLag
	ScaleDownAfter string `json:",omitzero"` // for how long the job must have needed fewer tasks; empty: DefaultScaleDownAfter
}

// DefaultMaxLag is how far an autoscaled job may fall behind its sources unless its spec says otherwise.
const DefaultMaxLag = time.Minute

// Does is what the agent does about the scale of a job: TuningOff, TuningAdvise or TuningOn.
func (a Autoscale) Does() string {
	switch {
	case a.MaxParallelism == 0:
		return TuningOff
	case a.Mode == "":
		return TuningOn
	}
	return a.Mode
}

// Behind is how far the job may fall behind its sources.
func (a Autoscale) Behind() time.Duration {
	if d, err := time.ParseDuration(a.MaxLag); err == nil && d > 0 {
		return d
	}
	return DefaultMaxLag
}

// LagLimit is the lag that a spec allows; 0: it says none. A job that is not scaled has one only if its spec says so.
func (a Autoscale) LagLimit() time.Duration {
	if a.MaxLag == "" && a.Does() == TuningOff {
		return 0
	}
	return a.Behind()
}

// healMemory is how much more memory than its spec says a TaskManager may get from healing, unless the spec sets a limit.
const healMemory = 2

// MostMemory is how many bytes a TaskManager may get without a person's word.
func (s Spec) MostMemory() int64 {
	if most, err := ParseMemory(s.Autoscale.MaxMemory); err == nil && most > 0 {
		return most
	}
	own, _ := ParseMemory(s.TaskManager.Memory)
	return healMemory * own
}

// Fields of a spec that decisions change. Settings of Flink are fields too, see SettingField. Their names are those of Changes.
const (
	FieldParallelism       = "spec.parallelism"
	FieldTaskManagerMemory = "spec.taskManager.memory"
	FieldJobManagerMemory  = "spec.jobManager.memory"
)

// SettingField is the field of a setting of Flink.
func SettingField(key string) string { return configurationField(key) }

// SettingOf is the setting of Flink that a field is; false: it is none.
func SettingOf(field string) (key string, is bool) {
	quoted, is := strings.CutPrefix(field, "spec.flinkConfiguration[")
	key, err := strconv.Unquote(strings.TrimSuffix(quoted, "]"))
	return key, is && err == nil
}

// Field is what a spec says in a field that decisions change; empty: nothing.
func (s Spec) Field(name string) string {
	switch name {
	case FieldParallelism:
		return fieldText(s.Parallelism)
	case FieldTaskManagerMemory:
		return s.TaskManager.Memory
	case FieldJobManagerMemory:
		return s.JobManager.Memory
	case FieldTaskManagerDisk:
		return s.TaskManager.Disk
	}
	key, _ := SettingOf(name)
	return s.FlinkConfiguration[key]
}

// With is the spec with another value in a field that decisions change. A value that does not fit changes nothing.
func (s Spec) With(name, value string) Spec {
	switch name {
	case FieldParallelism:
		if n, err := strconv.ParseInt(value, 10, 32); err == nil && n > 0 {
			s.Parallelism = int32(n)
		}
	case FieldTaskManagerMemory:
		s.TaskManager.Memory = value
	case FieldJobManagerMemory:
		s.JobManager.Memory = value
	case FieldTaskManagerDisk:
		s.TaskManager.Disk = value
	default:
		key, is := SettingOf(name)
		if !is {
			return s
		}
		s.FlinkConfiguration = maps.Clone(s.FlinkConfiguration)
		if value == "" {
			delete(s.FlinkConfiguration, key)
			return s
		}
		if s.FlinkConfiguration == nil {
			s.FlinkConfiguration = map[string]string{}
		}
		s.FlinkConfiguration[key] = value
	}
	return s
}

// Who decided.
const (
	ByHealing   = "healing"
	ByAutoscale = "autoscale"
	ByMove      = "move" // the agent of the job's last cluster did
)

// Outcome is what became of a decision.
type Outcome string

// The outcomes.
const (
	Advised  Outcome = "Advised"  // shown only
	Trying   Outcome = "Trying"   // carried out, and not proven yet
	Proven   Outcome = "Proven"   // it did what it promised
	Undone   Outcome = "Undone"   // it did not, or a person undid it
	Accepted Outcome = "Accepted" // the spec says the same by now
	Replaced Outcome = "Replaced" // the spec, or a later decision, says something else by now
	Stopped  Outcome = "Stopped"  // the job was stopped, its state kept
)

// Decision is what an agent decided about a job by itself.
type Decision struct {
	ID       int32 // counts the decisions about the job
	At       time.Time
	By       string   // ByHealing or ByAutoscale
	Rule     string   // stable name of what decided
	Symptom  string   // what is wrong, in words
	Evidence string   // what was measured or read, in words
	Changes  []Change `json:",omitempty"`
	Pace     Pace     `json:",omitzero"` // of the job then, for who judges the decision; the hub does not get it
	Outcome  Outcome
	Why      string    `json:",omitempty"` // the outcome, in words
	ProvenBy time.Time `json:",omitzero"`  // it is undone if it is not proven by then
	EndedAt  time.Time `json:",omitzero"`  // when it came to its outcome; zero: it is Trying or Advised
}

// Pace is how fast a job was when something was decided about its scale; zero: that is not known.
type Pace struct {
	Read, Arrived float64 // records per second
	Partitions    int32   `json:",omitzero"` // of its Kafka sources
	Vertex        string  `json:",omitzero"` // id of the fullest one
	Rate          float64 `json:",omitzero"` // of that vertex, in records per second
	Load          float64 `json:",omitzero"` // of that vertex: 1 is all that it could do
}

// MaxDecisions is how many decisions are kept of a job.
const MaxDecisions = 20

// Override is a value that a job runs with instead of the one in its spec. It ends when the spec says something else.
type Override struct {
	Field    string
	Spec     string // what the spec says
	Value    string
	Decision int32 // that set it
}

// Tuned is a spec with the overrides that still apply to it.
func (s Spec) Tuned(all []Override) Spec {
	own := s
	for _, o := range all {
		if own.Says(o.Field, o.Spec) {
			s = s.With(o.Field, o.Value)
		}
	}
	return s
}

func (f *faults) tuning(s Spec) {
	modes := []string{TuningOn, TuningAdvise, TuningOff}
	if s.Healing.Mode != "" {
		f.oneOf("spec.healing.mode", s.Healing.Mode, modes...)
	}
	if !f.taken && len(s.Healing.Rules) > 0 {
		f.rules("spec.healing.rules", s.Healing.Rules, func(at string, v HealingValues) []Fault { return v.faults(f.nested(), at, s) })
	}
	a := s.Autoscale
	if a == (Autoscale{}) {
		return
	}
	if a.Mode != "" {
		f.oneOf("spec.autoscale.mode", a.Mode, modes...)
	}
	low := max(a.MinParallelism, 1)
	if a.MinParallelism != 0 {
		f.between("spec.autoscale.parallelism.min", a.MinParallelism, 1, MaxParallelism)
	}
	switch {
	case a.MaxParallelism == 0 && a.Mode != TuningOff:
		f.add("spec.autoscale.parallelism.max", "", "is required: the highest parallelism that the job may get")
	case a.MaxParallelism != 0:
		f.between("spec.autoscale.parallelism.max", a.MaxParallelism, low, MaxParallelism)
	}
	if a.MaxMemory != "" {
		most, err := ParseMemory(a.MaxMemory)
		own, _ := ParseMemory(s.TaskManager.Memory)
		switch {
		case err != nil:
			f.add("spec.autoscale.memory.max", a.MaxMemory, `must be an amount of memory such as "4Gi"`)
		case most < own:
			f.add("spec.autoscale.memory.max", a.MaxMemory, "must be at least spec.taskManager.memory, which is "+s.TaskManager.Memory)
		}
	}
	if a.MaxLag != "" {
		f.duration("spec.autoscale.maxLag", a.MaxLag, minMaxLag, maxMaxLag)
	}
	if a.ScaleDownAfter != "" {
		f.duration("spec.autoscale.scaleDownAfter", a.ScaleDownAfter, minScaleDownAfter, maxScaleDownAfter)
	}
}

// Bounds of Autoscale.MaxLag: less than an outage takes cannot be kept.
const (
	minMaxLag = 10 * time.Second
	maxMaxLag = 24 * time.Hour
)

// Equal reports whether two decisions say the same.
func (d Decision) Equal(o Decision) bool {
	return d.ID == o.ID && d.At.Equal(o.At) && d.By == o.By && d.Rule == o.Rule && d.Symptom == o.Symptom && d.Evidence == o.Evidence &&
		slices.Equal(d.Changes, o.Changes) && d.Outcome == o.Outcome && d.Why == o.Why && d.ProvenBy.Equal(o.ProvenBy) && d.EndedAt.Equal(o.EndedAt)
}

// Tuning is what an agent remembers of its own decisions about a job.
type Tuning struct {
	Version   int32      `json:",omitzero"`  // counts the changes of Overrides
	Overrides []Override `json:",omitempty"` // one for each field
	Last      int32      `json:",omitzero"`  // number of the newest decision
	Decisions []Decision `json:",omitempty"` // at most MaxDecisions, oldest first
	Signs     []Sign     `json:",omitempty"` // of failures
	Hopeless  *Hopeless  `json:",omitempty"` // the last stop, until the job works again
	Term      int32      `json:",omitzero"`  // of the order that was seen last
	Asked     Asked      `json:",omitzero"`  // of the order that was seen last
	Edited    time.Time  `json:",omitzero"`  // when that changed
	Needs     Needs      `json:",omitzero"`  // of a job that is scaled
	Reserving Reserving  `json:",omitzero"`
}

// Asked is what a person asked for last.
type Asked struct{ Generation, Restart int32 }

// Hopeless is a run that fails in a way that no setting cures: it is stopped with its state kept.
type Hopeless struct {
	Run     Run
	Why     string    // and what to do, in one sentence
	Rule    string    `json:",omitzero"` // of healing
	Advice  string    `json:",omitzero"` // the part of Why that the rule says
	Said    string    `json:",omitzero"` // and the part that it quotes
	Stops   int       `json:",omitzero"` // in a row, with this one
	RetryAt time.Time `json:",omitzero"` // when the next run starts; zero: when a person asks
	Gives   string    `json:",omitzero"` // Room.Gives at the stop: with another one the job starts at once
}
