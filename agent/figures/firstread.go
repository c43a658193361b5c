package figures

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// rowsRead is what a source has sent since its tasks started.
type rowsRead struct {
	rows  float64
	flows bool // it sent some since the look before
}

func (s *Sampler) noteRowsRead(r Running, j *job, counted flink.Counted, load flink.Load) {
	if len(r.listCaptures()) == 0 {
		return
	}
	read := map[string]rowsRead{}
	for _, v := range counted.Vertices {
		flows := slices.ContainsFunc(load.Vertices, func(l flink.VertexLoad) bool { return l.ID == v.ID && l.Rate > 0 })
		if slices.Contains(r.listCaptures(), v.ID) {
			read[v.ID] = rowsRead{max(v.Records, 0), flows}
		}
	}
	s.mu.Lock()
	j.read = read
	isAwaited := j.hasFirstRead
	s.mu.Unlock()
	if isAwaited && s.Changed != nil {
		s.Changed(r.UID)
	}
}

// withRowsRead adds to each first read how far it is. It leaves out one that only lacks its checkpoint. The caller holds mu.
func (s *Sampler) withRowsRead(uid string, st flink.Status) (all []flink.Finding) {
	j := s.jobs[uid]
	if j == nil || j.of.JobID != st.Flink.JobID {
		j = &job{}
	}
	j.hasFirstRead = false
	for _, f := range st.Findings {
		if f.Kind == flink.FirstRead {
			read := j.read[f.Vertex]
			j.hasFirstRead = true
			f.Count = read.rows
			if !read.flows && f.Count >= f.Of {
				continue
			}
		}
		all = append(all, f)
	}
	return all
}
