package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Limits of requests to a job.
const (
	maxRequests = 2 * flink.MaxStored
	soon        = 15 * time.Minute // a person waits for the answer, unless the caller says otherwise
)

func orSoon(notAfter, now time.Time) time.Time {
	if notAfter.IsZero() {
		return now.Add(soon)
	}
	return notAfter
}

// Check asks a job's cluster to try what Apply would set, beside the run that works. It is given up at notAfter; zero: after 15
// minutes. The job's status has the answer by the id; an empty one: nothing would restart, so there is nothing to try.
func (s *Service) Check(ctx context.Context, who string, want flink.Job, notAfter time.Time) (id string, err error) {
	want.Spec = s.withDefaults(want)
	c := change{want: want, heard: s.heard(want.Tenant, want.Name), faults: s.faultsOf(want), needsJars: true}
	audit := store.Audit{Who: who, Verb: "job.check", Object: object(want.Tenant, want.Name)}
	err = s.ask(ctx, audit, want.Tenant, want.Name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		o, err := s.check(t, &c)
		if err != nil {
			return nil, err
		}
		if o.moves {
			return nil, &Invalid{Faults: []flink.Fault{{
				Field: "spec.cluster", Value: o.home.Name, Remedy: fmt.Sprintf("to check the job in another cluster, use `waterwheel move %s --to %s --dry-run`", j.Name, o.home.Name),
			}}}
		}
		c.anyway = s.restartsAnyway(t, j, c)
		r := c.trial(j.Spec)
		if r == nil {
			return nil, nil
		}
		r.ID, r.NotAfter = s.checks.freshID(j, t.Now()), orSoon(notAfter, t.Now())
		var requests []flink.Request
		id, requests, err = s.lineUp(t, j, keyOf(o, c.want), waitingCheck{who: who, request: *r, since: t.Now()})
		t.Note("check " + id)
		return requests, err
	})
	return id, err
}

// ask adds requests to a job's order. Those that are done or too late go.
func (s *Service) ask(ctx context.Context, audit store.Audit, tenant, name string, what func(*store.Txn, store.Job) ([]flink.Request, error)) error {
	_, err := s.carryOut(ctx, audit.Verb, tenant, name, command.Command{Verb: command.Request, By: audit.Who}, func(t *store.Txn, d *decided) error {
		j := d.Job
		more, err := what(t, j)
		if err != nil || len(more) == 0 {
			return err
		}
		j.Requests = append(open(j.Requests, more, d.Heard, t.Now()), due(more, t.Now())...)
		if len(j.Requests) > maxRequests {
			return &Conflict{
				Field: "requests", Want: fmt.Sprintf("at most %d", maxRequests), Have: fmt.Sprint(len(j.Requests)),
				Remedy: "wait until the job's agent has done some of them",
			}
		}
		_, err = s.rewrite(t, j)
		return err
	})
	return err
}

// due are the requests whose time is not over. One that is over from the start only ends an earlier one.
func due(all []flink.Request, now time.Time) []flink.Request {
	return slices.DeleteFunc(slices.Clone(all), func(r flink.Request) bool { return !now.Before(r.NotAfter) })
}

// open are the requests that are still to be done, by what the agent last said. One for a snapshot that is to be deleted again is
// none.
func open(old, more []flink.Request, heard flink.Status, now time.Time) []flink.Request {
	have := heard.Inventory
	return slices.DeleteFunc(due(old, now), func(r flink.Request) bool {
		again := slices.ContainsFunc(more, func(m flink.Request) bool {
			return m.ID == r.ID || (m.Verb == flink.TrySpec || m.Verb == flink.StandBy || m.Verb == flink.HoldTuning) && r.Verb == m.Verb || r.Verb == flink.TakeSnapshot && strings.HasSuffix(m.Target, "-"+r.ID)
		})
		if p, ok := r.Prune(); ok {
			return have.Ended(r.ID) || slices.ContainsFunc(more, func(m flink.Request) bool {
				next, ok := m.Prune()
				return ok && next.DryRun == p.DryRun
			})
		}
		listed := slices.ContainsFunc(have.Stored, func(s flink.Stored) bool { return s.Name == r.Target })
		return again || settled(r, heard.Decisions) || r.Verb == flink.DeleteSnapshot && (have.Ended(r.ID) || !listed && have.More == 0)
	})
}
