package jobs

import (
	"context"
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Package command decides what a command comes to. This file tells it what the hub knows.

// decided is a command that a job takes.
type decided struct {
	command.World
	command.Command
	command.Decision
}

// admit decides a command for a job. to names its cluster, if it has one.
func (s *Service) admit(t *store.Txn, j store.Job, c command.Command, to ...string) (d decided, err error) {
	d.World, d.Command = command.WorldOf(t, s.store, s.store.WithHistory(t, j)), c
	d.Restore = changeable(t, j, "")
	for _, name := range to {
		d.To = new(s.targetOf(t, j, name))
	}
	d.Decision, err = command.Decide(d.World, d.Command)
	return d, err
}

// turn is a command for the job of a name, in a write or in a preview. save gets it once it is decided.
func (s *Service) turn(tenant, name string, c command.Command, save func(*store.Txn, *decided) error, to ...string) func(*store.Txn) error {
	return func(t *store.Txn) error {
		j, ok := t.JobByName(tenant, name)
		if !ok {
			return ErrNotFound
		}
		d, err := s.admit(t, j, c, to...)
		if err != nil {
			return err
		}
		return save(t, &d)
	}
}

// carryOut decides and saves a command in one write, and returns the job as save leaves it. verb is that of the audit log.
func (s *Service) carryOut(ctx context.Context, verb, tenant, name string, c command.Command, save func(*store.Txn, *decided) error, to ...string) (store.Job, error) {
	var job store.Job // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, store.Audit{Who: c.By, Verb: verb, Object: object(tenant, name)}, s.turn(tenant, name, c, func(t *store.Txn, d *decided) error {
		err := save(t, d)
		job = d.Job
		return err
	}, to...))
	if err != nil {
		return store.Job{}, fmt.Errorf("%s %s: %w", doing(verb), object(tenant, name), err)
	}
	s.lookAtMoves(job)
	return job, nil
}

// doing begins the error of a command.
func doing(verb string) string {
	switch verb {
	case "job.restart", "job.delete":
		return strings.TrimPrefix(verb, "job.") + " job"
	case "job.move", "job.rescue", "job.move-cancel", "job.try":
		return "move job"
	}
	return "job"
}

// saveEvent saves a command that only concerns the job's moves.
func (s *Service) saveEvent(t *store.Txn, d *decided) error {
	if d.To == nil {
		return s.decide(t, &d.Job, d.Event)
	}
	if d.Action == command.CorrectsFailover {
		t.Note("to " + d.To.Name)
	}
	return s.decide(t, &d.Job, d.Event, d.To.UID)
}
