package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// An agent checks one spec at a time beside a job, and its status has only the last answer. So the checks of a job take turns, and
// the hub keeps each answer before the next check begins.

// maxWaitingChecks is for one job.
const maxWaitingChecks = 32

// waitingCheck is a check beside a job that has not begun.
type waitingCheck struct {
	who     string
	request flink.Request
	since   time.Time
}

// lineUp records a check. It returns the id under which its answer comes, and its request if that can go into the order now.
func (s *Service) lineUp(t *store.Txn, j store.Job, key checkKey, check waitingCheck) (id string, now []flink.Request, err error) {
	underWay := s.checkUnderWay(j, t.Now())
	waiting := s.checks.waitingFor(j.UID)
	same, isKnown := s.checks.get(key, t.Now())
	record := checkRecord{id: check.request.ID, notAfter: check.request.NotAfter.Add(resultLasts)}
	switch {
	case s.checks.isSeparate(key):
		return record.id, []flink.Request{check.request}, nil
	case isKnown && (same.waiting != nil || underWay != "" && same.id == underWay):
		return same.id, nil, nil
	case check.request.Verb != flink.TrySpec || underWay == "" && len(waiting) == 0:
		now = []flink.Request{check.request}
	case len(waiting) >= maxWaitingChecks:
		return "", nil, OverQuota(fmt.Sprintf("%d checks of job %s wait for their turn, which is the most: try again when one has ended", len(waiting), j.Name))
	default:
		record.waiting = &check
	}
	s.checks.put(key, record)
	return record.id, now, nil
}

// checkUnderWay is the id of the check that the job's agent has yet to answer; empty: none. It keeps an answer that has come.
func (s *Service) checkUnderWay(j store.Job, now time.Time) string {
	row, _ := s.store.Status(j.UID)
	answer := row.Status.Check
	if answer.Done {
		s.checks.keepAnswer(j.UID, answer)
	}
	for _, r := range due(j.Requests, now) {
		isAnswered := answer.Done && answer.ID == r.ID
		if r.Verb == flink.TrySpec && !isAnswered && s.checks.isAwaited(j, r.ID) {
			return r.ID
		}
	}
	return ""
}

// beginWaitingChecks gives each job whose check has ended the one that has waited longest.
func (s *Service) beginWaitingChecks(ctx context.Context) error {
	var errs []error
	for _, key := range s.checks.waitingFor("") {
		r, _ := s.checks.get(key, time.Now())
		j, exists := s.store.View().Job(key.jobUID)
		switch {
		case r.waiting == nil:
		case !exists || !key.isOf(j) || !time.Now().Before(r.waiting.request.NotAfter):
			s.checks.put(key, checkRecord{})
		case s.checkUnderWay(j, time.Now()) == "":
			errs = append(errs, s.beginCheck(ctx, key, r))
		}
	}
	return errors.Join(errs...)
}

func (s *Service) beginCheck(ctx context.Context, key checkKey, r checkRecord) error {
	check := *r.waiting
	audit := store.Audit{Who: check.who, Verb: "job.check", Object: object(key.tenant, key.name)}
	err := s.ask(ctx, audit, key.tenant, key.name, func(t *store.Txn, _ store.Job) ([]flink.Request, error) {
		t.Note("check " + r.id + " has its turn")
		return []flink.Request{check.request}, nil
	})
	r.waiting = nil // after a refusal, its caller learns that it has ended without an answer
	s.checks.put(key, r)
	if err != nil {
		return fmt.Errorf("begin the check of job %s: %w", audit.Object, err)
	}
	return nil
}

func (k checkKey) isOf(j store.Job) bool {
	return k.jobUID == j.UID && k.generation == j.Generation && k.restart == j.Restart
}

// waitingFor are the waiting checks of a job, or of all jobs without a uid. The oldest is first.
func (b *checkBook) waitingFor(jobUID string) (keys []checkKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for key, r := range b.records {
		if r.waiting != nil && (jobUID == "" || key.jobUID == jobUID) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(x, y checkKey) int { return b.records[x].waiting.since.Compare(b.records[y].waiting.since) })
	return keys
}

// isAwaited reports whether the answer of a check can still be read: the job is as it was, and the hub has not restarted.
func (b *checkBook) isAwaited(j store.Job, id string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for key, r := range b.records {
		if r.id == id && key.isOf(j) {
			return true
		}
	}
	return false
}

func (b *checkBook) keepAnswer(jobUID string, answer flink.Check) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for key, r := range b.records {
		if key.jobUID == jobUID && r.id == answer.ID {
			r.result = answer
			b.records[key] = r
		}
	}
}

// freshID is one that no request and no known check of a job has.
func (b *checkBook) freshID(j store.Job, now time.Time) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := slices.Clone(j.Requests)
	for key, r := range b.records {
		if key.jobUID == j.UID {
			taken = append(taken, flink.Request{ID: r.id})
		}
	}
	return retain.FreshID(taken, now)
}
