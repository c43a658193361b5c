package figures

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	sampledEvery = time.Minute - every/2
	// findingsLast is for how long findings stay that cannot be renewed.
	findingsLast = 3 * time.Minute
)

// sampling is a Flink that also tells what a job does with its rows.
type sampling interface {
	Sample(ctx context.Context, endpoint, jobID string, g flink.Gauges) (diagnose.Sample, error)
}

// watched is what is known of the rows of a job. It outlasts a run, since a rule compares the output before and after an edit.
type watched struct {
	diagnose.Watch

	jobID      string
	sampledAt  time.Time
	partitions int32
}

func partitionsIn(gauges flink.Gauges) (sum int32) {
	for _, g := range gauges {
		sum += g.Partitions
	}
	return sum
}

// diagnose takes a sample of a job if one is due, and adds to its load what the autoscaler must know of event time.
func (s *Sampler) diagnose(ctx context.Context, r Running, gauges flink.Gauges, load *flink.Load) {
	from, can := s.flink.(sampling)
	if !can || len(load.Vertices) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, patient)
	defer cancel()
	s.mu.Lock()
	w := s.watches[r.UID]
	s.mu.Unlock()
	// A source finds its partitions some seconds after its start, and the next edit needs its limit.
	if w.jobID != r.JobID || w.partitions != partitionsIn(gauges) || time.Since(w.sampledAt) >= sampledEvery {
		sample, err := from.Sample(ctx, r.Endpoint, r.JobID, gauges)
		if err != nil {
			s.log.Debug("rows of the job not sampled", telemetry.KeyUID, r.UID, telemetry.Err(err))
		} else {
			sample.Load = *load
			sample.TopicEnds = s.topicEnds(ctx, r, *load)
			w = s.note(r, w, sample, partitionsIn(gauges))
		}
	}
	if w.jobID == r.JobID {
		stands := slices.ContainsFunc(w.Findings, func(f flink.Finding) bool { return f.Kind == flink.EventTimeStands })
		load.EventTime = flink.EventTime{MostTasks: w.Limit.Tasks, Awaited: w.AwaitsWatermark, Stands: stands}
	}
}

// topicEnds asks the systems that a job reads only while a source's own count of its backlog can be out of date.
func (s *Sampler) topicEnds(ctx context.Context, r Running, load flink.Load) map[string]float64 {
	from, can := s.flink.(interface {
		TopicEnds(ctx context.Context, endpoint, jobID string) (map[string]float64, error)
	})
	countMayBeOld := func(v flink.VertexLoad) bool {
		isBusyAndCounts := v.Source && v.Saturated && v.Lag >= 0
		return v.LagAtLeast() || isBusyAndCounts
	}
	if !can || !slices.ContainsFunc(load.Vertices, countMayBeOld) {
		return nil
	}
	ends, err := from.TopicEnds(ctx, r.Endpoint, r.JobID)
	if err != nil {
		s.log.Debug("ends of the job's topics not read", telemetry.KeyUID, r.UID, telemetry.Err(err))
	}
	return ends
}

func (s *Sampler) note(r Running, before watched, sample diagnose.Sample, partitions int32) watched {
	version := *cmp.Or(r.Version, new(diagnose.Job))
	version.Run = r.JobID
	w := watched{before.Next(version, sample), r.JobID, sample.At, partitions}
	s.mu.Lock()
	if s.jobs[r.UID] != nil { // else it may be forgotten already
		s.watches[r.UID] = w
	}
	s.mu.Unlock()
	if changed := !slices.Equal(w.Findings, before.Findings) || w.Limit != before.Limit || w.jobID != before.jobID; changed && s.Changed != nil {
		s.Changed(r.UID)
	}
	return w
}

// WithFindings is a status with what is known of the rows of its run.
func (s *Sampler) WithFindings(uid string, st flink.Status) flink.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	st.Findings = s.withRowsRead(uid, st)
	hasTasks := st.State == flink.Running || st.State == flink.Upgrading
	if w := s.watches[uid]; hasTasks && w.jobID == st.Flink.JobID && time.Since(w.sampledAt) < findingsLast {
		st.Findings, st.TaskLimit = diagnose.Listed(slices.Concat(st.Findings, w.Findings)), w.Limit
	} else if since, is := s.unsampledSince(uid, st); is {
		note := flink.Finding{Kind: flink.NotWatched, Cause: flink.CauseNoSample, Since: since.UTC().Truncate(time.Second)}
		st.Findings = diagnose.Listed(append(slices.Clone(st.Findings), note))
	}
	return st
}

// unsampledSince reports whether a job has run for minutes without a sample. The caller holds mu.
func (s *Sampler) unsampledSince(uid string, st flink.Status) (time.Time, bool) {
	j := s.jobs[uid]
	if _, can := s.flink.(sampling); !can || j == nil || st.State != flink.Running {
		return time.Time{}, false
	}
	moments := []time.Time{j.firstSeen, s.watches[uid].sampledAt, st.Condition(flink.ConditionReady).LastTransitionTime}
	since := slices.MaxFunc(moments, time.Time.Compare)
	return since, time.Since(since) >= findingsLast
}

// Forget drops a job that is gone.
func (s *Sampler) Forget(uid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.watches, uid)
	delete(s.jobs, uid)
}
