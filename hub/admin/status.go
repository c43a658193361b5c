package admin

import (
	"bytes"
	"fmt"
	"strconv"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/hub/store"
	summaries "github.com/waterwheel-io/waterwheel/internal/summary"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const codeNotFound = connect.CodeNotFound

// The freshnesses of a status.
const (
	Live   = "live"   // the session is up and was heard of within LiveFor
	Stale  = "stale"  // not so: it may have changed since
	Frozen = "frozen" // the cluster was removed: the last words there are
)

// LiveFor is how old the last frame of a session may be for its statuses to be live.
const LiveFor = time.Minute

// Freshness says how much the statuses of a cluster are worth at now.
func Freshness(c store.Cluster, s Session, now time.Time) string {
	switch {
	case c.State == store.ClusterRemoved || c.Banned:
		return Frozen
	case s.Up && now.Sub(s.LastSeen) <= LiveFor:
		return Live
	default:
		return Stale
	}
}

// show is a job as it stands after a write.
func (s *service) show(job store.Job) *flinkv1.Job {
	view := s.cfg.Store.View()

	return s.showAt(&view, job)
}

// showAt is a job with its status: the agent's newest word on it, and what the hub adds.
func (s *service) showAt(view *store.View, job store.Job) *flinkv1.Job {
	return s.showAs(view, job, false)
}

// showAs is showAt, or the light view of lists: without the spec, and without what only the page of one job shows.
func (s *service) showAs(view *store.View, job store.Job, light bool) *flinkv1.Job {
	a, _ := view.Assignment(job.UID)
	c, _ := view.Cluster(a.ClusterUID)
	row, said := s.cfg.Store.Status(job.UID)
	if said && row.Term < a.Term {
		said = false // the last holder's word is not this one's
	}
	decisions := row.Status.Decisions
	if light {
		st := &row.Status
		st.Transitions, st.Decisions, st.Links, st.Restored, st.Check.Report = nil, nil, flink.Links{}, flink.RestoredStatus{}, ""
		job.Moves, job.Homes = nil, nil
	}
	session, now := s.cfg.Session(a.ClusterUID), time.Now()
	fresh := Freshness(c, session, now)
	var p *flinkv1.JobStatus
	if said && row.Status.State != "" {
		row.Status.Inventory = flink.Inventory{} // ListSnapshots has it
		row.Status.Check.Message = row.Status.Check.Explanation()
		p = wire.StatusToProto(fallback.Shown(job.Job, row.Status))
	} else {
		p = unheard(job, c)
	}
	p.SetCluster(c.Name)
	p.SetTerm(a.Term)
	p.SetFreshness(fresh)
	if job.Deleting && p.GetState() != string(flink.Deleting) { // its agent did not speak of it since
		p.SetMessage(fmt.Sprintf("Waiting for cluster %s to delete the job. Last reported state: %s: %s", c.Name, p.GetState(), p.GetMessage()))
		p.SetState(string(flink.Deleting))
	}
	switch {
	case fresh != Live:
		doubt(p, string(bytes.ToUpper([]byte(fresh[:1])))+fresh[1:], "Was ready at the last report")
	case p.GetRecordedRestart() < job.Restart:
		doubt(p, "RestartAsked", "Restart requested; the agent has not confirmed it yet")
	case job.Deleting:
		doubt(p, "Deleting", "Deletion requested; the agent has not confirmed it yet")
	case p.GetRecordedGeneration() < job.Generation || p.GetObservedGeneration() != job.Generation:
		notNewest(p, job.Generation)
	}
	if why := needsPerson(c, session, now); why != "" && c.State == store.ClusterJoined {
		p.SetConditions(append(p.GetConditions(), flinkv1.Condition_builder{
			Type: flink.ConditionAgentRefused, Status: flink.True, Reason: "ClusterNeedsPerson", Message: why,
		}.Build()))
	}
	if said && row.Nack != nil {
		p.SetNack(nackToProto(row.Nack))
	}
	showDecisions(job, row, now, p)
	s.showMoves(view, job, p)
	s.advise(view, job, c, p)
	if !said {
		row = store.StatusRow{}
	}
	showAutoFailover(job, row, p)
	if !light {
		s.showFailover(job, row, p)
	}
	message := p.GetMessage()
	if now, ok := s.cfg.Now(job.UID); ok && fresh == Live {
		p.SetFigures(wire.FiguresToProto(now))
		p.SetMessage(withLag(message, job.Spec.Autoscale, now, decisions))
	}
	revision, lagging := strconv.FormatInt(int64(job.Revision), 10), p.GetMessage() != message
	if light {
		return lightJob(&job, revision, p, lagging)
	}
	shown := wire.JobToProto(job.Job, revision, job.DeletedAt, p)
	p.SetSummary(summaries.Of(shown, lagging))

	return shown
}

// lightJob shares the labels with the store, and converts no spec: a list does this for thousands of jobs.
func lightJob(job *store.Job, revision string, p *flinkv1.JobStatus, lagging bool) *flinkv1.Job {
	shown := flinkv1.Job_builder{
		ApiVersion: wire.APIVersion, Kind: wire.KindJob, Status: p,
		Metadata: flinkv1.Metadata_builder{
			Name: job.Name, Tenant: job.Tenant, Labels: job.Labels, Uid: job.UID, Generation: new(job.Generation), Revision: revision,
			CreatedAt: stamp(job.CreatedAt), DeletedAt: stamp(job.DeletedAt), Restart: job.Restart,
		}.Build(),
	}.Build()
	if job.Spec.State == flink.StateSuspended {
		shown.SetSpec(flinkv1.JobSpec_builder{State: job.Spec.State}.Build())
	}
	p.SetSummary(summaries.Of(shown, lagging))
	p.SetSettledGenerations(nil)
	shown.ClearSpec()

	return shown
}

// notNewest takes back that a job is ready: its agent said that of an earlier spec.
func notNewest(p *flinkv1.JobStatus, generation int32) {
	if c := summaries.Condition(p, flink.ConditionReady); c.GetStatus() == flink.True {
		c.SetStatus(flink.False)
		c.SetReason("SpecChanged")
		c.SetMessage(fmt.Sprintf("Generation %d does not run yet; the last report is of generation %d", generation, p.GetObservedGeneration()))
	}
}

// unheard is the status of a job that no agent has said anything about.
func unheard(job store.Job, c store.Cluster) *flinkv1.JobStatus {
	state := flink.Pending
	message := fmt.Sprintf("Waiting for the agent of cluster %s to receive the job", c.Name)
	if c.State == store.ClusterInvited {
		message = fmt.Sprintf("Waiting for the agent of cluster %s to join", c.Name)
	}
	if job.Deleting {
		state = flink.Deleting
	}

	return flinkv1.JobStatus_builder{
		State: string(state), Message: message,
		Conditions: []*flinkv1.Condition{flinkv1.Condition_builder{
			Type: flink.ConditionReady, Status: flink.False, Reason: "NotReported", Message: message,
			LastTransitionTime: stamp(job.CreatedAt),
		}.Build()},
	}.Build()
}

// doubt takes a status that speaks of the past for what it is: a job that was ready may not be any more.
func doubt(p *flinkv1.JobStatus, reason, message string) {
	for _, c := range p.GetConditions() {
		if c.GetType() != flink.ConditionReady || c.GetStatus() != flink.True {
			continue
		}
		c.SetStatus(flink.UnknownStatus)
		c.SetReason(reason)
		c.SetMessage(message)
	}
}

func nackToProto(n *store.Nack) *flinkv1.Nack {
	return flinkv1.Nack_builder{Code: n.Code, Class: n.Class, Text: n.Text, At: stamp(n.At)}.Build()
}

func stamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}

	return timestamppb.New(t)
}
