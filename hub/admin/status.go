package admin

import (
	"context"
	"strconv"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/store"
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
const LiveFor = presence.StatusIsLiveFor

func (s Session) agent(hubStarted, now time.Time) presence.Agent {
	return presence.Agent{Up: s.Up, LastSeen: s.LastSeen, HubStarted: hubStarted, Now: now}
}

// noAPIServerSince is zero for a cluster that was removed meanwhile.
func (s Session) noAPIServerSince(c store.Cluster) time.Time {
	if command.IsRemoved(c) {
		return time.Time{}
	}

	return s.NoAPIServerSince
}

// Freshness says how much the statuses of a cluster are worth at now.
func Freshness(c store.Cluster, s Session, now time.Time) string {
	switch {
	case command.IsRemoved(c):
		return Frozen
	case s.agent(time.Time{}, now).IsLive():
		return Live
	default:
		return Stale
	}
}

// show is a job as it stands after a write.
func (s *service) show(ctx context.Context, job store.Job) *flinkv1.Job {
	view := s.cfg.Store.View()

	return s.showAt(ctx, &view, job)
}

// showAt is a job with its status, as the caller is told it.
func (s *service) showAt(ctx context.Context, view *store.View, job store.Job) *flinkv1.Job {
	caller := rightsOf(callerIn(ctx), job.Tenant)
	shown, asked := s.showAs(view, job, caller, false), s.requestsOf(view, job)
	asked.ForViewer = !caller.Operator
	showRequests(asked, shown.GetStatus())

	return shown
}

// showAs is a job in a list or a watch, without its history. The light view also lacks the spec, and what only a job's page shows.
func (s *service) showAs(view *store.View, job store.Job, caller report.Rights, light bool) *flinkv1.Job {
	known := s.gather(view, job, caller)
	if light {
		st := &known.Status
		st.Transitions, st.Restored, st.Check.Report = nil, flink.RestoredStatus{}, ""
		st.Verdict = nil
		st.Check.Verdict = nil
		job.Moves, job.Homes = nil, nil
	}
	r := known.report(job)
	r.Status.History = nil
	if light {
		r.Status.Decisions, r.Status.Links, r.Status.Settled = nil, flink.Links{}, nil
	}
	p := wire.StatusToProto(r.Status)
	p.SetSummary(wire.ReportToProto(&r, &known.Facts))
	p.SetCluster(known.Cluster.Name)
	p.SetTerm(known.term)
	p.SetFreshness(string(known.Cluster.Freshness))
	if known.row.Nack != nil {
		p.SetNack(nackToProto(known.row.Nack))
	}
	if known.measured != nil {
		p.SetFigures(wire.FiguresToProto(*known.measured))
	}
	showDecisions(job, known.row, known.Now, p)
	s.showMoves(view, job, p)
	revision := strconv.FormatInt(int64(job.Revision), 10)
	if light {
		return lightJob(&job, revision, p)
	}
	p.SetFailover(showFailover(job, known))
	nameFilesInStatus(p, job)
	if cost := s.cfg.Store.Cost(job, known.row.ClusterUID); cost != (flink.Cost{}) {
		p.SetCost(wire.CostToProto(cost))
	}

	return wire.JobToProto(job.Job, revision, job.DeletedAt, p)
}

// lightJob shares the labels with the store, and converts no spec: a list does this for thousands of jobs.
func lightJob(job *store.Job, revision string, p *flinkv1.JobStatus) *flinkv1.Job {
	return flinkv1.Job_builder{
		ApiVersion: wire.APIVersion, Kind: wire.KindJob, Status: p,
		Metadata: flinkv1.Metadata_builder{
			Name: job.Name, Tenant: job.Tenant, Labels: job.Labels, Uid: job.UID, Generation: new(job.Generation), Revision: revision,
			CreatedAt: stamp(job.CreatedAt), DeletedAt: stamp(job.DeletedAt), Restart: job.Restart,
		}.Build(),
	}.Build()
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
