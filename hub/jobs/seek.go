package jobs

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// Seek opens a request for a run that starts from the job's state with other positions in Kafka. It is a restart in all else.
func (s *Service) Seek(ctx context.Context, who, tenant, name string, seek flink.Seek) (store.Job, error) {
	return s.carryOut(ctx, "job.seek", tenant, name, command.Command{Verb: command.Restart, By: who}, func(t *store.Txn, d *decided) error {
		if d.Action != command.Accepted {
			return CannotCheck("the job is in a failover, or needs one: seek when it runs again")
		}
		if seek.Failing != 0 {
			const remedy = "is only for ShowSeek. Send the records that it has shown as skip"
			return &Invalid{Faults: []flink.Fault{{Field: "failing", Value: fmt.Sprint(seek.Failing), Remedy: remedy}}}
		}
		if err := s.admitSeek(t, d.Job, seek); err != nil {
			return err
		}
		j := &d.Job
		*j = s.store.Reported(*j, d.Holder.UID)
		i := flink.Intent{Kind: flink.IntentSeek, Seek: history.AfterOpen(j.History, seek), By: flink.IntentByPerson}
		if remembers, _ := s.offers(d.Holder.UID, j.UID, feed.InputPasts); !remembers {
			i.Seek = history.Joined(j.History, seek, t.Now())
		}
		countRestart(t, d, "")
		s.openRestart(t, d, i)
		t.Note(fmt.Sprintf("restart %d to %s", j.Restart, seek))
		return s.saveEvent(t, d)
	})
}

func (s *Service) admitSeek(t *store.Txn, j store.Job, seek flink.Seek) error {
	holder := holderOf(t, j)
	canSeek, _ := s.offers(holder.UID, j.UID, feed.Seeks)
	remembers, _ := s.offers(holder.UID, j.UID, feed.InputPasts)
	h := s.store.Reported(j, holder.UID).History
	switch faults, open := seek.Faults(t.Now()), history.OpenIn(h); {
	case len(faults) > 0:
		return &Invalid{Faults: faults}
	case !canSeek:
		return CannotCheck(fmt.Sprintf("the agent of %s cannot seek: the cluster's owner has to upgrade it", holder.Name))
	case seek.Failing > 0 && j.Spec.SQL == "":
		return CannotCheck("only the records of a job with SQL can be tried in a check. Skip single records with --skip")
	case seek.Failing > 0 && !remembers:
		return CannotCheck(fmt.Sprintf("the agent of %s cannot find the records that fail: the cluster's owner has to upgrade it", holder.Name))
	case seek.NeedsPast() && !remembers:
		return CannotCheck(fmt.Sprintf("the agent of %s knows only single records as TOPIC:PARTITION:OFFSET: the cluster's owner has to upgrade it", holder.Name))
	case len(history.AfterOpen(h, seek).Skips) > flink.MaxSkipText:
		return CannotCheck(fmt.Sprintf("these skips and those of request %s have more than %d bytes. Wait until it is done, or run `waterwheel withdraw %s`",
			open.Restart.ID, flink.MaxSkipText, j.Name))
	case open.Restart.From != "":
		return CannotCheck(fmt.Sprintf("request %s names another state for the job. Wait until it is done, or run `waterwheel withdraw %s`", open.Restart.ID, j.Name))
	}
	return nil
}

// ShowSeek has a separate check find out what a seek would do to the job's newest snapshot. ShownSeek has the answer by the id.
func (s *Service) ShowSeek(ctx context.Context, who, tenant, name string, seek flink.Seek) (id string, err error) {
	uid, err := s.newUID()
	if err != nil {
		return "", err
	}
	asked, _ := json.Marshal(seek) //nolint:errchkjson // it has only texts and a number
	audit := store.Audit{Who: who, Verb: "job.check", Object: object(tenant, name)}
	return uid[:12], s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		if err := s.admitSeek(t, j, seek); err != nil {
			return nil, err
		}
		holder := holderOf(t, j)
		row, _ := s.store.Status(j.UID)
		spec := s.specThatReadsState(t, j, holder, row.Status.Overrides)
		spec.Cluster, spec.State, spec.ShareWith = holder.Name, flink.StateRunning, "" // a shared Flink can have an older launcher
		spec.StartFrom.Snapshot = cmp.Or(row.LastWords().Snapshot.Path, history.NextOf(j.Job).From)
		r := checkRecord{id: uid[:12], orderUID: uid, notAfter: t.Now().Add(soon), quotaMemory: spec.MemoryBytes(), seek: string(asked), proves: spec.StartFrom.Snapshot}
		switch {
		case s.clusterNow(holder).Absence != preview.Present:
			return nil, CannotCheck(fmt.Sprintf("cluster %s is not connected: try again when it is", holder.Name))
		case spec.Check == flink.CheckNever && seek.Failing > 0:
			return nil, CannotCheck("spec.check is never, so nothing may try the job's records. Skip single records with --skip and --show=false")
		case spec.Check == flink.CheckNever:
			return nil, CannotCheck("spec.check is never, so nothing may run the program to find its sources. Seek with --show=false")
		}
		if err := s.admitCheck(t, tenant, r.quotaMemory); err != nil {
			return nil, err
		}
		t.Note(fmt.Sprintf("what it does to %s, as %s", seek, uid))
		key := checkKey{tenant: tenant, name: name, seekID: r.id, clusterUID: holder.UID, jobUID: j.UID}
		s.checks.put(key, r)
		return nil, s.orderStandBy(t, key, r, spec)
	})
}

// ShownSeek is what has come of ShowSeek so far. Its Message is the snapshot if it has passed. false: the hub has forgotten it.
func (s *Service) ShownSeek(jobUID, id string) (flink.Check, bool) {
	s.checks.mu.Lock()
	defer s.checks.mu.Unlock()
	for key, r := range s.checks.records {
		if key.jobUID == jobUID && key.seekID == id {
			r.result.ID = id
			return r.result, time.Now().Before(r.notAfter)
		}
	}
	return flink.Check{}, false
}
