package session

import (
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// ReportFailures takes the failures of a job. They go to the hub with its next status, if they have changed. It may be called
// from any goroutine.
func (c *Client) ReportFailures(uid string, log flink.FailureLog) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(c.failures[uid].Groups, log.Groups) {
		c.failures[uid], c.dirty[uid] = log, max(c.dirty[uid], changed)
	}
}

// sentFailures is what a stream has carried of a job's failures.
type sentFailures struct {
	term   int32 // the hub drops a report of an earlier term
	groups []flink.FailureGroup
}

// attachFailures adds to a report what the stream has not carried yet. Call markSent if the report is sent.
func (s *stream) attachFailures(report *agentv1.JobReport) (markSent func()) {
	uid := report.GetUid()
	s.c.mu.Lock()
	log := s.c.failures[uid]
	if len(s.out.failures) > len(s.c.failures) { // jobs are gone
		maps.DeleteFunc(s.out.failures, func(uid string, _ sentFailures) bool { return s.c.failures[uid].Groups == nil })
	}
	s.c.mu.Unlock()
	sent, now := s.out.failures[uid], sentFailures{term: report.GetTerm(), groups: log.Groups}
	if sent.term != now.term {
		sent.groups = nil
	}
	if slices.Equal(sent.groups, now.groups) {
		return func() {}
	}
	log.Groups = slices.Clone(log.Groups)
	for i, g := range log.Groups {
		if slices.ContainsFunc(sent.groups, func(old flink.FailureGroup) bool { return old.ID == g.ID && old.Stack == g.Stack }) {
			log.Groups[i].Stack = ""
		}
	}
	report.SetFailures(wire.FailureLogToProto(log))

	return func() { s.out.failures[uid] = now }
}
