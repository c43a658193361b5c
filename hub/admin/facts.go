package admin

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// jobFacts are the facts of a job's report, and what else its status shows.
type jobFacts struct {
	report.Facts

	term     int32
	row      store.StatusRow // zero: the job's cluster has not reported it
	measured *flink.Figures  // nil: not known
}

// gather collects what the hub knows of a job.
func (s *service) gather(view *store.View, job store.Job, caller report.Rights) *jobFacts {
	a, _ := view.Assignment(job.UID)
	c, _ := view.Cluster(a.ClusterUID)
	known := &jobFacts{term: a.Term}
	known.Now, known.Caller = time.Now(), caller
	known.Job, known.Cluster = factsOfJob(job), s.factsOfCluster(c, known.Now)
	known.Cluster.HasOneOwner = c.OnlyOwner() == job.Tenant
	if job.Predecessor != "" {
		left, _ := view.DeletedJob(job.Predecessor)
		known.Job.LeftState = left.Snapshot
	}
	if plain := job.Spec.PlainPasswords(); len(plain) > 0 {
		known.Job.PlainPassword = plain[0].Name
	}
	hasSecondVersion := job.OtherSpec() != nil || job.Fallback.Running != nil
	if known.Secrets = job.Spec.SecretNames(); len(known.Secrets) > 0 || hasSecondVersion {
		known.Job.ClosedSecret = closedSecret(view, job, c)
	}
	if s.cfg.Jobs != nil {
		known.Job.RolloutWaitsUntil = s.cfg.Jobs.RolloutWaitsUntil(view, job)
	}
	known.Move, known.Restore = s.factsOfMove(view, job, c, known.Now), s.factsOfRestore(view, job)
	if job.AwaitsTarget() {
		_, isKnown := s.cfg.Store.History(job)(job.Generation - 1)
		known.Job.LacksLastVersion = !isKnown
	}
	if mayRefuseRemedies := known.Move != nil || known.Restore != nil || job.Deleting || command.IsRemoved(c); mayRefuseRemedies {
		known.Accepts = command.WorldOf(view, s.cfg.Store, job).Accepted()
	}
	if row, said := s.cfg.Store.Status(job.UID); said && row.Term >= a.Term { // the last holder's word is not this one's
		known.row = row
	}
	if st := known.row.Status; st.State != "" {
		known.Scrub = st.Inventory.Scrub
		known.SnapshotError = st.Inventory.Trouble
		st.Inventory = flink.Inventory{} // ListSnapshots has it
		st.Check.Message = st.Check.Explanation()
		st = s.cfg.Claims.WithShared(job, st)
		st.Claims = nil // only the hub compares them
		st.Findings = st.ShownFindings(job.Annotations, job.Acknowledged, known.Now)
		st.Slots = st.OpenSlots(job.Acknowledged)
		grows := slices.ContainsFunc(st.Findings, func(f flink.Finding) bool { return f.Kind == flink.StateGrows })
		known.Job.StateIsOnHeap = grows && job.Spec.StateIsOnHeap() // it parses the SQL
		known.Status = fallback.Shown(job.Job, st)
	}
	known.Job.MemoryForCache = job.Spec.MemoryForCache(known.Status)
	if known.Status.RefusedChange.ID != "" { // only its remedies read the history, and a list gathers thousands of jobs
		known.SlotsAtRisk = known.Status.Slots.NotReadBy(job.Spec)
		known.Status.History = new(s.cfg.Store.WithHistory(view, job).History)
	}
	ran := s.presentGeneration(view, job, known.Status)
	known.Job.HasOtherVersion = isWayBack(job.Fallback.Running, job, ran, known.Status) || isWayBack(job.Fallback.Good, job, ran, known.Status)
	if first, hasState := s.cfg.Store.UndeletedSpec(view, job); hasState && flink.NeedsNewRun(first, job.Spec) {
		known.Job.HasOtherVersion, known.Job.EditedSinceUndelete = true, true
	}
	if v := job.Fallback.Running; v != nil && v.Generation == known.Status.ObservedGeneration {
		known.Job.RunsEqualSpec = flink.SpecEqual(v.Spec.RolledBackFrom(job.Spec, true), job.Spec)
	}
	if n := known.row.Nack; n != nil {
		known.Nack = &report.Nack{Code: n.Code, Text: n.Text, Permanent: n.Class == feed.ClassPermanent, At: n.At}
	}
	known.Auto = s.factsOfFailover(job, known.row, known.Now)
	if now, ok := s.cfg.Now(job.UID); ok && known.Cluster.Freshness == report.Live {
		known.measured = &now
		known.Lag = report.Lag{Seconds: now.LagSeconds, AtLeast: now.LagAtLeast, Limit: job.Spec.Autoscale.LagLimit()}
	}

	return known
}

// closedSecret is a secret that the cluster of a job's next run cannot open, although it has a key; empty: there is none.
func closedSecret(view *store.View, job store.Job, next store.Cluster) string {
	if command.StageOf(view, job, store.StatusRow{}) == command.AwaitsTarget {
		next, _ = view.Cluster(job.Move.To)
		job.Spec = *cmp.Or(job.Move.Spec, &job.Spec)
	}
	if successor, ok := view.Successor(next, job.Tenant); ok {
		next = successor
	}
	if next.SealingKey.ID == "" || next.State == store.ClusterRemoved { // nothing is sealed for it
		return ""
	}

	return view.ClosedSecret(next, job.Tenant, view.NeededIn(next, job)...)
}

func rightsOf(p access.Principal, tenant string) report.Rights {
	return report.Rights{
		Operator: p.Holds(access.Operator, tenant), Admin: p.Holds(access.Admin, tenant), HubViewer: p.Holds(access.Viewer, access.Hub),
		HubOperator: p.Holds(access.Operator, access.Hub), HubAdmin: p.Holds(access.Admin, access.Hub),
	}
}

// presentGeneration is history.Start.Present. It reads a history only during an edit, since a list gathers thousands of jobs.
func (s *service) presentGeneration(view *store.View, job store.Job, st flink.Status) int32 {
	if st.ObservedGeneration >= job.Generation {
		return st.ObservedGeneration
	}
	return history.NextOf(s.cfg.Store.WithHistory(view, job).Job).Present(st.ObservedGeneration, job.Generation)
}

// isWayBack reports whether `rollback` without a generation would take a version: it differs, and it is the one that ran or has settled.
func isWayBack(v *flink.Version, job store.Job, ran int32, s flink.Status) bool {
	if v == nil || v.Generation == job.Generation || !flink.NeedsNewRun(v.Spec, job.Spec) {
		return false
	}

	return len(s.Settled) == 0 || v.Generation == ran || slices.Contains(s.Settled, v.Generation)
}

func factsOfJob(job store.Job) report.Job {
	return report.Job{
		Name: job.Name, Tenant: job.Tenant, Generation: job.Generation, Restart: job.Restart, CreatedAt: job.CreatedAt,
		Suspended: job.Spec.State == flink.StateSuspended, Deleting: job.Deleting, IsSQL: job.Spec.SQL != "",
		SharesFlink: job.Spec.ShareWith != "", AcknowledgedLoss: job.AcknowledgedLoss,
	}
}

func (s *service) factsOfCluster(c store.Cluster, now time.Time) report.Cluster {
	session := s.cfg.Session(c.UID)
	f := report.Cluster{Name: c.Name, Freshness: report.Freshness(Freshness(c, session, now)), Invited: c.State == store.ClusterInvited}
	if c.State != store.ClusterJoined {
		return f
	}
	f.NoAPIServerSince = session.noAPIServerSince(c)
	isSilent := f.Freshness == report.Stale && f.NoAPIServerSince.IsZero()
	if isSilent && session.agent(s.cfg.Started, now).IsMissed(c.JoinedAt, presence.JobsWarnAfter) {
		f.Lost, f.LastSeen = true, session.LastSeen
	}
	switch f.Refusal = needsPerson(c, session, now); {
	case certificateHasEnded(c, session, now):
		f.Remedies = flink.Remedies(flink.RemedyInvite)
	case f.Refusal != "" && !session.Up && c.SPIFFEID == "":
		f.Remedies = flink.Remedies(flink.RemedyReplaceAgent)
	}

	return f
}

func (s *service) factsOfMove(view *store.View, job store.Job, holder store.Cluster, now time.Time) *report.Move {
	m := job.Move
	if m == nil {
		return nil
	}
	from, _ := view.Cluster(m.From)
	to, _ := view.Cluster(m.To)

	return &report.Move{
		From: from.Name, To: to.Name, Phase: string(m.Phase), Since: m.Since,
		Failover: m.IsFailover(), AfterRestore: m.LostTerms && s.cfg.Session(m.From).Up,
		Replaced:  m.IsFailover() && m.By == "hub" && from.Name == to.Name && !m.LostTerms,
		Undecided: job.Moving(), Cancelable: m.CanBeCanceled(),
		TargetIsLive: Freshness(to, s.cfg.Session(m.To), now) == Live, TargetHasJob: holder.UID == m.To,
		Obstacle: flink.WithoutAdvice(cmp.Or(m.Why, m.UnusableWhy)), Refused: m.Refused,
		FromLacksAPIServer: m.IsFailover() && !s.cfg.Session(m.From).NoAPIServerSince.IsZero(),
		TargetIsRemoved:    to.State == store.ClusterRemoved,
		NeedsSnapshot:      m.Missing && m.Chosen == "" && m.LastStartFailed(),
	}
}

func (s *service) factsOfRestore(view *store.View, job store.Job) *report.Restore {
	if s.cfg.Recovery == nil || s.cfg.Recovery.Blocked(view, job) == "" {
		return nil
	}

	return jobs.RestoreFacts(view, job)
}

func (s *service) factsOfFailover(job store.Job, row store.StatusRow, now time.Time) (f report.AutoFailover) {
	if sign := s.cfg.Store.Sign(job, now); sign.Request != "" {
		f.Sign = failover.Words(sign)
	}
	if !job.Spec.Failover.Auto() {
		return f
	}
	f.Waits = job.FailoverWaits
	agentHasNoFence := row.Status.State == flink.Running && row.Features&feed.Fences == 0
	if row.Status.Fence.Known() || agentHasNoFence {
		f.Limits = row.Status.Fence.Sentences()
	}

	return f
}
