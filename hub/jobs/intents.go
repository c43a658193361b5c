package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Withdraw ends an open intent of a job, or without an id each one that can be withdrawn, and returns them. An agent that has not
// heard of that yet can still carry them out.
func (s *Service) Withdraw(ctx context.Context, who, tenant, name, id string) (store.Job, []flink.Intent, error) {
	var ended []flink.Intent // written in the committer's turn: read only after a nil error
	job, err := s.carryOut(ctx, "job.withdraw", tenant, name, command.Command{Verb: command.Edit, By: who}, func(t *store.Txn, d *decided) (err error) {
		ended = slices.DeleteFunc(s.Withdrawable(d.Job, d.Holder.UID), func(i flink.Intent) bool { return id != "" && i.ID.String() != id })
		if len(ended) == 0 {
			return notWithdrawable(d.Job, id)
		}
		var ids []string
		for _, i := range ended {
			d.Job.History, ids = history.Close(d.Job.History, i, flink.IntentWithdrawn, t.Now()), append(ids, i.ID.String())
		}
		t.Note(strings.Join(ids, ", "))
		if d.Action == command.CorrectsFailover {
			return s.decide(t, &d.Job, move.Correct{})
		}
		d.Job.UpdatedAt = t.Now()
		d.Job, err = s.rewrite(t, d.Job)
		return err
	})
	if err != nil {
		return store.Job{}, nil, err
	}
	return job, ended, nil
}

// Withdrawable are the open intents that a person can take back, if the job takes an edit. j is from store.WithHistory. An arrival
// is the job's only state, and a released agent reads its consent from the spec.
func (s *Service) Withdrawable(j store.Job, holderUID string) (all []flink.Intent) {
	open := history.OpenIn(j.History)
	if open.Restart.IsOpen() {
		all = append(all, open.Restart)
	}
	if has, _ := s.offers(holderUID, j.UID, feed.Histories); has && open.Consent.IsOpen() {
		all = append(all, open.Consent)
	}
	return all
}

// notWithdrawable is nil without an id: to withdraw all again changes nothing.
func notWithdrawable(j store.Job, id string) error {
	i := history.Last(j.History, func(i flink.Intent) bool { return i.ID.String() == id })
	c := &Conflict{Field: "request " + id, Want: "open", Have: "over", Remedy: fmt.Sprintf("`waterwheel describe job %s` says what came of it", j.Name)}
	switch waiting := waitingConsent(j); {
	case id == "" || i.Outcome == flink.IntentWithdrawn:
		return nil
	case waiting.IsOpen() && waiting.ID.String() == id:
		c.Want, c.Have, c.Remedy = "one to withdraw", "part of the edit that waits for the failover", "apply the job without spec.stateChange"
	case i.ID.IsZero():
		remedy := fmt.Sprintf("must be an open request that `waterwheel why %s` lists, such as restart-2", j.Name)
		return &Invalid{Faults: []flink.Fault{{Field: "request", Value: id, Remedy: remedy}}}
	case i.IsOpen() && i.IsArrival():
		c.Want, c.Have = "one to withdraw", "the job's only state in its cluster"
		c.Remedy = fmt.Sprintf("to name another state, run `waterwheel restart %s --from PATH`", j.Name)
	case i.IsOpen():
		c.Want, c.Have, c.Remedy = "one to withdraw", "for an older agent", "remove spec.stateChange instead"
	}
	return c
}

// withConsent is a job whose history follows its new spec.
func withConsent(t *store.Txn, j store.Job) store.Job {
	j.History = history.Follow(j.History, history.Edit{
		Generation: j.Generation, Restart: j.Restart, Spec: j.Spec, ReturnsTo: j.ReturnsTo, Who: t.Who(), At: t.Now(),
	})
	return j
}

// saveEndedRestart takes a restart that has ended out of the job's order. An agent that loses its records would try it again, and a
// released one would carry it out at the next edit.
func (s *Service) saveEndedRestart(ctx context.Context, uid string) error {
	view := s.store.View()
	j, ended := s.endedRestart(&view, uid)
	if !ended.HasEnded() {
		return nil
	}
	audit := store.Audit{Who: "hub", Verb: "job.request-end", Object: object(j.Tenant, j.Name)}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) (err error) {
		if j, ended := s.endedRestart(t, uid); ended.HasEnded() {
			t.Note(fmt.Sprintf("%s%s has ended", ended.ID, restartText(ended.From, ended.From == "")))
			_, err = s.rewrite(t, j)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("job %s: %w", audit.Object, err)
	}
	return nil
}

// endedRestart is a job, and its last restart as reported; zero: its outcome is saved, or no order can be written now.
func (s *Service) endedRestart(r jobReader, uid string) (store.Job, flink.Intent) {
	j, ok := r.Job(uid)
	if !ok || j.Restart == 0 || !command.Takes(r, j, command.Upkeep) {
		return j, flink.Intent{}
	}
	last := history.Last(s.store.WithHistory(r, j).History, flink.Intent.IsRestart)
	if history.Find(j.History, last.ID).Outcome != flink.IntentOpen {
		return j, flink.Intent{}
	}
	return j, last
}
