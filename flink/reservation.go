package flink

import (
	"strconv"
	"time"
)

// MinCPUAnnotation has the job's spec.minCpu, which the spec of an order lacks.
const MinCPUAnnotation = "waterwheel.dev/min-cpu"

// defaultMinCPU is about what a process of an idle job uses.
const defaultMinCPU = "0.05"

// ByUse has decided how much CPU a job reserves. Such a decision changes no field of the spec, and needs no new run.
const ByUse = "reservation"

// The fields in the changes of such a decision.
const (
	FieldJobManagerReserved  = "jobManager.reservedCpu"
	FieldTaskManagerReserved = "taskManager.reservedCpu"
)

// WithDefaultMinCPU lets the reservation of a job follow its use, unless the spec names a CPU. It takes the spec as it was applied.
func WithDefaultMinCPU(s Spec) Spec {
	namesCPU := s.JobManager.CPU != "" || s.TaskManager.CPU != ""
	if !namesCPU && s.Optimizes() && s.ShareWith == "" {
		fill(&s.MinCPU, defaultMinCPU)
	}
	return s
}

// MinMilliCPU reads MinCPUAnnotation. It returns 0 for a job whose reservation is fixed.
func MinMilliCPU(annotations map[string]string) int64 {
	milli, _ := ParseCPU(annotations[MinCPUAnnotation])
	return milli
}

// Reservation is what a place can do about the CPU that a run reserves. The zero value is that of a place that reserves none.
type Reservation struct {
	Least      int64  // millicores to which it can lower each process, and raise it again; 0: it cannot
	Obstacle   string // why it cannot, in words
	IsDeferred bool   // a node has no room to give a process its CPU back
}

// Reserving is what an agent remembers of a job's reservation.
type Reserving struct {
	Lowered  Run   `json:",omitzero"` // zero: each run reserves what its spec says
	Decision int32 `json:",omitzero"` // that has lowered it
	Raises   int32 `json:",omitzero"` // that came soon after a lowering, in a row
	UndoneIn int32 `json:",omitzero"` // the generation in which a person has undone a lowering
}

// Use is what an agent has measured of a job's need for CPU.
type Use struct {
	QuietSince time.Time // zero: it is not known to be quiet
	IsLoaded   bool      // it is known not to be
	Cores      float64   // in the last measurement
}

// Cost is what a job takes of its cluster and its storage.
type Cost struct {
	Cores, MemoryBytes float64 // that it reserves now
	StoredBytes        int64   // 0: not known
}

// CostOf takes the spec that runs, and the last report. A job without processes reserves nothing.
func CostOf(running Spec, st Status) Cost {
	cost := Cost{StoredBytes: st.Inventory.Bytes}
	switch st.State {
	case "", Pending, Suspended, Finished, Failed:
		return cost
	default:
	}
	reserved := map[string]*string{FieldJobManagerReserved: &running.JobManager.CPU, FieldTaskManagerReserved: &running.TaskManager.CPU}
	for _, d := range st.Decisions {
		for _, c := range d.Changes {
			if cpu := reserved[c.Field]; cpu != nil && d.Outcome == Proven {
				*cpu = c.After
			}
		}
	}
	cost.Cores, cost.MemoryBytes = running.Reserved()
	return cost
}

// CoresText writes millicores as a spec does.
func CoresText(milli int64) string { return strconv.FormatFloat(float64(milli)/1000, 'f', -1, 64) }

func (f *faults) minCPU(s Spec) {
	if s.MinCPU != "" {
		f.cpu("spec.minCpu", s.MinCPU)
	}
}
