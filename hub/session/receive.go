package session

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// receive is the receiver: it takes what the agent says, and never sends.
func (sn *session) receive() error {
	for {
		m, err := sn.rpc.Recv()
		if err != nil {
			return err
		}
		now := time.Now()
		sn.mu.Lock()
		sn.heard = now
		sn.mu.Unlock()
		switch frame := m.WhichFrame(); frame {
		case agentv1.SyncRequest_Ack_case:
			err = sn.ack(m.GetAck(), now)
		case agentv1.SyncRequest_Report_case:
			err = sn.report(m.GetReport(), now)
		case agentv1.SyncRequest_Tick_case:
			err = sn.tick(m.GetTick(), now)
		case agentv1.SyncRequest_Buckets_case, agentv1.SyncRequest_List_case:
			err = refuse(codes.Unimplemented, agentv1.RefusalReason_REFUSAL_REASON_COMPARE_UNSUPPORTED, "comparing records is not supported yet")
		default:
			err = badFrame("unexpected frame %d", frame)
		}
		if err != nil {
			return err
		}
	}
}

// ack opens the window and stores what the agent refused.
func (sn *session) ack(a *agentv1.Ack, now time.Time) error {
	if sn.srv.cfg.Metrics != nil {
		sn.srv.cfg.Metrics.Acks.Inc()
	}
	c := feed.Cursor{EpochID: a.GetCursor().GetEpochId(), Revision: a.GetCursor().GetRevision()}
	retried, err := sn.acked(c)
	if err != nil {
		return err
	}
	if err := sn.nacks(a.GetNacks(), retried, now); err != nil {
		return err
	}
	if !c.IsZero() {
		sn.srv.note(sn, func(l *Live) { l.Cursor = c })
	}
	sn.look()

	return nil
}

// nacks keeps what the agent refused. Of the rows that were tried again it took those that it does not refuse now.
func (sn *session) nacks(in []*agentv1.Nack, retried []string, now time.Time) error {
	if len(in)+len(retried) == 0 {
		return nil
	}
	out := make(map[string]store.Nack, len(in))
	for _, uid := range retried {
		out[uid] = store.Nack{}
	}
	for _, n := range in {
		if _, own := sn.srv.cfg.Store.Order(sn.peer.ClusterUID, n.GetUid()); !own {
			sn.dropped("nack", n.GetUid())
			continue
		}
		out[n.GetUid()] = store.Nack{
			Version: store.Version{EpochNumber: n.GetVersion().GetEpochNumber(), Revision: store.Revision(n.GetVersion().GetRevision())},
			Code:    bounded(n.GetCode(), 64), Class: bounded(n.GetClass(), 64), Text: bounded(n.GetText(), nackText), At: now,
		}
		if sn.srv.cfg.Metrics != nil {
			sn.srv.cfg.Metrics.Nacks.Inc(bounded(n.GetCode(), 64))
		}
		sn.srv.log.Warn("row refused by agent", telemetry.KeyCluster, sn.peer.ClusterUID, telemetry.KeyUID, n.GetUid(),
			telemetry.KeyCode, n.GetCode(), "why", bounded(n.GetText(), nackText))
	}
	if err := sn.srv.cfg.Store.PutNacks(sn.ctx, sn.peer.ClusterUID, out); err != nil {
		return unavailable("keep nacks", err)
	}
	if sn.srv.cfg.Heard != nil {
		for uid := range out {
			sn.srv.cfg.Heard(uid)
		}
	}

	return nil
}

// report takes statuses; the durable ones are on disk before their ack is due.
func (sn *session) report(r *agentv1.Report, now time.Time) error {
	switch {
	case r.GetSeq() <= sn.reportSeq:
		return badFrame("report %d after report %d", r.GetSeq(), sn.reportSeq)
	case len(r.GetStatuses()) > reportRows:
		return badFrame("report of %d statuses, at most %d", len(r.GetStatuses()), reportRows)
	}
	sn.reportSeq = r.GetSeq()
	if c := r.GetCluster(); c != nil {
		sn.srv.note(sn, func(l *Live) {
			l.MemoryTotal, l.MemoryUsed = max(0, c.GetMemoryTotal()), max(0, c.GetMemoryUsed())
			l.FlinkVersions = versions(c.GetFlinkVersions())
			l.Largest, l.StateRoot = max(0, c.GetLargestProcess()), bounded(c.GetStateRoot(), rootText)
			l.Tenants, l.Policy = served(c), ownerPolicy(c)
		})
		if err := sn.saveSealingKey(c); err != nil {
			return err
		}
	}
	sn.figures(r.GetFigures(), now)
	rows, gone := sn.statuses(r.GetStatuses(), now)
	if err := sn.srv.cfg.Store.PutStatuses(sn.ctx, sn.peer.ClusterUID, rows, false); err != nil {
		return unavailable("take statuses", err)
	}
	if sn.srv.cfg.Heard != nil {
		for _, row := range rows {
			sn.srv.cfg.Heard(row.JobUID)
		}
	}
	for _, row := range gone {
		if sn.gone == nil {
			sn.gone = map[string]int32{}
		}
		sn.gone[row.JobUID] = row.Term
	}
	sn.owing = sn.owing || r.GetDurable() || len(gone) > 0

	return sn.ackReports()
}

// figures passes on what was measured of jobs that the cluster holds in that term. Times are the hub's where the agent's clock is
// ahead: figures of the future would keep out those of now.
func (sn *session) figures(all []*agentv1.JobFigures, now time.Time) {
	if sn.srv.cfg.Figures == nil {
		return
	}
	view := sn.srv.cfg.Store.View()
	for _, j := range all[:min(len(all), reportRows)] {
		a, ok := view.Assignment(j.GetUid())
		if !ok || a.ClusterUID != sn.peer.ClusterUID || a.Term != j.GetTerm() {
			continue
		}
		read := wire.AllFiguresFromProto(j.GetFigures()[:min(len(j.GetFigures()), figuresAtOnce)], j.GetEventTime())
		for i, f := range read {
			if f.At.After(now) {
				read[i].At = now
			}
		}
		sn.srv.cfg.Figures(sn.peer.ClusterUID, j.GetUid(), read)
	}
}

// ackReports has the agent told that its reports are taken, once those that it must not lose are on disk. While there is no room
// for them it is told nothing, and keeps them; it is tried again with its next report or Tick. What it says is shown meanwhile.
func (sn *session) ackReports() error {
	durable := sn.owing
	if durable {
		err := sn.settleReports()
		if errors.Is(err, store.ErrNoSpace) {
			if !sn.full {
				sn.srv.log.Warn("reports are not acked", telemetry.KeyCluster, sn.peer.ClusterUID, telemetry.Err(err))
			}
			sn.full = true

			return nil
		}
		if err != nil {
			return unavailable("keep reports", err)
		}
		sn.owing, sn.full = false, false
	}
	sn.mu.Lock()
	sn.tock.reportAck = sn.reportSeq
	sn.tock.due = sn.tock.due || durable
	sn.mu.Unlock()
	if durable {
		sn.look()
	}

	return nil
}

// settleReports puts what was reported on disk, then drops the jobs of which nothing is left.
func (sn *session) settleReports() error {
	if err := sn.srv.cfg.Store.PutStatuses(sn.ctx, sn.peer.ClusterUID, nil, true); err != nil {
		return err
	}
	for uid, term := range sn.gone {
		if err := sn.srv.cfg.Gone(sn.ctx, sn.peer.ClusterUID, uid, term); err != nil {
			return fmt.Errorf("drop job %s, which is gone: %w", uid, err)
		}
		delete(sn.gone, uid)
	}

	return nil
}

// statuses are those about jobs that the cluster holds, and of them the deleted ones of which nothing is left. Others
// are dropped and counted: an agent has no say about them.
func (sn *session) statuses(in []*agentv1.JobReport, now time.Time) (rows, gone []store.StatusRow) {
	rows = make([]store.StatusRow, 0, len(in))
	for _, j := range in {
		order, own := sn.srv.cfg.Store.Order(sn.peer.ClusterUID, j.GetUid())
		if !own || j.GetTerm() > order.Term {
			sn.dropped("status", j.GetUid())
			continue
		}
		st := sn.srv.cfg.Decode(j.GetUid(), j.GetStatus())
		st.Term = j.GetTerm()
		trim(&st)
		if sn.hello.GetFeatures()&feed.LooksAgain == 0 { // an agent from before both does not say it
			job, _ := sn.srv.cfg.Store.View().Job(j.GetUid())
			st.RecordedRestart = job.Restart
		}
		row := store.StatusRow{ClusterUID: sn.peer.ClusterUID, JobUID: j.GetUid(), Term: j.GetTerm(), Status: st, ReceivedAt: now, Away: sn.decided(j.GetUid(), st)}
		row.Features, row.Failures = sn.hello.GetFeatures(), wire.FailureLogFromProto(j.GetUid(), j.GetFailures())
		rows = append(rows, row)
		if st.Gone && order.Deleted && order.Term == j.GetTerm() {
			gone = append(gone, row)
		}
	}

	return rows, gone
}

// decided counts what is new about an agent's decisions. It returns those that were made while there was no stream.
func (sn *session) decided(uid string, said flink.Status) (away []int32) {
	if len(said.Decisions) == 0 {
		return nil
	}
	kept, _ := sn.srv.cfg.Store.StatusOf(sn.peer.ClusterUID, uid)
	for _, d := range said.Decisions {
		i := slices.IndexFunc(kept.Status.Decisions, func(k flink.Decision) bool { return k.ID == d.ID && k.At.Equal(d.At) })
		if i < 0 && d.At.After(sn.awayFrom) && d.At.Before(sn.awayTo) || i >= 0 && slices.Contains(kept.Away, d.ID) {
			away = append(away, d.ID)
		}
		if sn.srv.cfg.Metrics != nil && (i < 0 || kept.Status.Decisions[i].Outcome != d.Outcome) {
			rule, _, _ := strings.Cut(d.Rule, "/") // users' rules, such as job/NAME, count together: each name would be a series
			sn.srv.cfg.Metrics.Decisions.Inc(bounded(rule, labelText), bounded(string(d.Outcome), labelText))
		}
	}

	return away
}

func (sn *session) dropped(what, uid string) {
	sn.srv.note(sn, func(l *Live) { l.Dropped++ })
	sn.srv.log.Debug("dropped: not a job of this cluster", "what", what, telemetry.KeyCluster, sn.peer.ClusterUID, telemetry.KeyUID, bounded(uid, 64))
}

// tick compares roots when both ends stand at the same place, and has a Tock sent.
func (sn *session) tick(t *agentv1.Tick, now time.Time) error {
	if len(t.GetLeaseAsks()) > 0 {
		return refuse(codes.Unimplemented, agentv1.RefusalReason_REFUSAL_REASON_UNSPECIFIED, "leases are not supported yet")
	}
	if err := sn.srv.allowed(sn.peer); err != nil { // whatever changed: a ban that woke nobody ends here
		return err
	}
	if sn.owing {
		if err := sn.ackReports(); err != nil {
			return err
		}
	}
	root := sn.compare(store.Revision(t.GetCursor().GetRevision()), t.GetRoot())
	sn.srv.note(sn, func(l *Live) { l.LastTick, l.Health = now, healthOf(t.GetHealth(), now) })
	sn.mu.Lock()
	sn.tock.due, sn.tock.n, sn.tock.root = true, t.GetN(), root
	sn.mu.Unlock()
	sn.look()

	return nil
}

// trim makes a status no larger than an honest agent's is: one agent must not fill the hub's memory.
func trim(st *flink.Status) {
	st.Conditions = st.Conditions[:min(len(st.Conditions), maxConditions)]
	st.Transitions = st.Transitions[max(0, len(st.Transitions)-flink.MaxTransitions):]
	st.Links.Logs = st.Links.Logs[:min(len(st.Links.Logs), maxLogs)]
	shorten((*string)(&st.State), &st.Situation, &st.Message, &st.Flink.JobID, &st.Flink.State, &st.Flink.Version,
		&st.Snapshot.Path, &st.Snapshot.Kind, &st.Restored.Intended, &st.Restored.Actual,
		&st.Links.FlinkUI, &st.Links.CheckpointsDir, &st.Links.SavepointsDir, &st.Inventory.Trouble, &st.Check.ID, &st.Check.Message)
	shorten(&st.Flink.Image, &st.Flink.ImageDigest, (*string)(&st.Flink.FeaturesOff), &st.Flink.Speed, &st.Outdated.Image, &st.Skipping)
	shorten(&st.RefusedChange.ID, &st.RefusedChange.Operators, &st.Check.RefusedChange.ID, &st.Check.RefusedChange.Operators)
	shorten(&st.RefusedChange.ReplayNotes, &st.Check.RefusedChange.ReplayNotes, &st.Replay.Progress.ID, &st.Replay.FromNowOn, &st.Replay.Obstacle)
	shorten(&st.RefusedChange.ReplayLoses, &st.Check.RefusedChange.ReplayLoses, &st.Replay.Lacks)
	st.Check.Report = bounded(st.Check.Report, flink.MaxReport)
	if len(st.Check.Shown) > flink.MaxSkipText { // a part of it would name other offsets
		st.Check.Shown = ""
	}
	for i := range st.Inputs {
		shorten(&st.Inputs[i].Source, &st.Inputs[i].Places)
	}
	for _, v := range []**flink.StateVerdict{&st.Verdict, &st.Check.Verdict} {
		*v = (*v).WithTexts(func(text string) string { return bounded(text, statusText) })
	}
	for i := range st.Conditions {
		c := &st.Conditions[i]
		shorten(&c.Type, &c.Status, &c.Reason, &c.Message)
	}
	for i := range st.Transitions {
		t := &st.Transitions[i]
		shorten(&t.Situation, (*string)(&t.State), &t.Message, &t.Headline, &t.Node)
	}
	shorten(&st.TaskLimit.Table, (*string)(&st.Files.Obstacle), (*string)(&st.Check.OtherFormat), (*string)(&st.Fence.Reprocessing))
	for i := range st.Findings {
		f := &st.Findings[i]
		shorten((*string)(&f.Kind), &f.Cause, &f.Vertex, &f.Operator, &f.Table, &f.Partitions, &f.Origin, &f.Publication)
	}
	for i := range st.Sources {
		shorten(&st.Sources[i].Topic, &st.Sources[i].Slot, &st.Sources[i].Vertex)
	}
	for i := range st.Slots {
		shorten(&st.Slots[i].Name, &st.Slots[i].Database, &st.Slots[i].Table)
	}
	st.Captures = nil // only an agent uses them
	trimExplanation(st.Explanation)
	trimHistory(st.History)
	for i := range st.Links.Logs {
		shorten(&st.Links.Logs[i])
	}
	st.Settled = st.Settled[max(0, len(st.Settled)-flink.MaxSettled):]
	trimInventory(&st.Inventory)
	trimFence(&st.Fence, &st.Inventory.Sign)
	st.Overrides = st.Overrides[:min(len(st.Overrides), maxOverrides)]
	for i := range st.Overrides {
		o := &st.Overrides[i]
		shorten(&o.Field, &o.Spec, &o.Value)
	}
	st.Decisions = st.Decisions[max(0, len(st.Decisions)-flink.MaxDecisions):]
	for i := range st.Decisions {
		d := &st.Decisions[i]
		shorten(&d.By, &d.Rule, &d.Symptom, &d.Evidence, (*string)(&d.Outcome), &d.Why, &d.Pace.Vertex)
		d.Changes = d.Changes[:min(len(d.Changes), maxOverrides)]
		for k := range d.Changes {
			shorten(&d.Changes[k].Field, &d.Changes[k].Before, &d.Changes[k].After)
		}
	}
}

func trimExplanation(e *flink.Explanation) {
	if e == nil {
		return
	}
	shorten(&e.Why, &e.Detail, &e.OlderSnapshot, &e.OlderFlink, &e.Quote.ID, &e.Quote.Exception, &e.Quote.Text, &e.Quote.Task)
	for i := range e.Remedies {
		shorten((*string)(&e.Remedies[i].Kind), &e.Remedies[i].Target)
	}
}

// trimHistory cuts texts only: package wire has cut the lists.
func trimHistory(h *flink.History) {
	if h == nil {
		return
	}
	*h = *history.ForStatus(*h)
	shorten((*string)(&h.Head.Kind), &h.Head.Snapshot)
	var words []*string // they go into later orders
	for n := range h.Versions {
		words = append(words, (*string)(&h.Versions[n].Kind))
	}
	for n := range h.Intents {
		i := &h.Intents[n]
		words = append(words, (*string)(&i.Kind), (*string)(&i.Outcome), &i.For, &i.Change.ID, &i.Change.State, &i.Change.Since)
		shorten(&i.Change.LoseHistory)
	}
	for _, word := range words {
		*word = bounded(*word, historyWord)
	}
}

// historyWord is longer than each word, id and time of a history.
const historyWord = 40

// trimFence cuts texts only: package wire has cut the lists.
func trimFence(f *flink.Fence, s *flink.LifeSign) {
	shorten(&s.Request, &s.State, &s.Storage, &s.Origin, &s.NewestElsewhere, &s.Progress.Tasks)
	for i := range f.Limits {
		shorten((*string)(&f.Limits[i]))
	}
	for i := range f.Repeating {
		shorten(&f.Repeating[i])
	}
	for i := range f.Sinks {
		shorten(&f.Sinks[i].Name, (*string)(&f.Sinks[i].Limit))
	}
	for i := range f.Outputs {
		shorten(&f.Outputs[i].Name, (*string)(&f.Outputs[i].Writing))
	}
}

// shorten cuts texts in place.
func shorten(texts ...*string) {
	for _, s := range texts {
		*s = bounded(*s, statusText)
	}
}

// versions is what is kept of the Flink versions that an agent says it has.
func versions(in []string) []string {
	out := make([]string, 0, min(len(in), maxVersions))
	for _, v := range in[:min(len(in), maxVersions)] {
		out = append(out, bounded(v, versionText))
	}

	return out
}

func bounded(s string, n int) string {
	if len(s) <= n {
		return s
	}

	return strings.ToValidUTF8(s[:n], "")
}
