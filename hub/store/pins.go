package store

import "bytes"

// Pin keeps a part of a job's state storage from being deleted.
type Pin struct {
	Name string // as flink.Stored has it
	For  string // uid of the job that starts from it
}

// Pinned lists the jobs that have pins.
func (r reads) Pinned() []Job {
	return r.having(func(j Job) bool { return len(j.Pins) > 0 }, "Pins")
}

// NamingSnapshots lists the jobs that name a snapshot to start from, without decoding the others.
func (r reads) NamingSnapshots() (out []Job) {
	under(r.rows, tableJobs, func(_ string, v any) {
		if s, ok := v.(*stored); ok && s.namesNoSnapshot() {
			return
		}
		if j := valueOf(v).(Job); j.Spec.StartFrom.Snapshot != "" || j.RestartFrom != "" {
			out = append(out, j)
		}
	})
	return out
}

// namesNoSnapshot reports whether a job's row names no snapshot to start from; true is certain.
func (s *stored) namesNoSnapshot() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	empty := func(opening string) bool {
		return bytes.Count(s.row, []byte(opening)) == bytes.Count(s.row, []byte(opening+`"`))
	}
	return s.row != nil && empty(`"StartFrom":{"Snapshot":"`) && empty(`"RestartFrom":"`)
}
