package store

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// pollLimit is how long the database may take to say who leads.
const pollLimit = 4 * time.Second

// Replica is one of several processes on a database. As a standby it keeps its rows up to date with Follow; Lead makes a
// Store of them. Its methods belong to one goroutine, and must not be called while such a Store is open.
type Replica struct {
	keys    string
	logger  *slog.Logger
	backend *database
	rows    *Store // its memdb is at backend.at; nil: they must be loaded

	previous  *View // the rows that it had before it loaded them again, until the database accounts for them; nil: none
	repairDue bool  // the database says that it has lost commits
	deposed   int   // leaders that were stopped for the sake of previous
}

// NewReplica has no rows before the first Follow. keys is the fingerprint with which the database was filled.
func NewReplica(db *postgres.DB, keys string, logger *slog.Logger) *Replica {
	return &Replica{keys: keys, logger: logger, backend: &database{db: db}}
}

// View is the state that Follow read last; not ok: there is none.
func (r *Replica) View() (v View, ok bool) {
	if r.rows == nil {
		return View{}, false
	}
	return r.rows.View(), true
}

// Follow reads what changed, and returns who leads. With ErrNewerSchema the state is valid, and the rows are not up to date.
func (r *Replica) Follow(ctx context.Context) (postgres.State, error) {
	poll, cancel := context.WithTimeout(ctx, pollLimit)
	defer cancel()
	state, err := r.backend.db.State(poll)
	r.repairDue = state.Lost
	switch {
	case err != nil:
		return state, err
	case state.Keys != r.keys:
		return state, fmt.Errorf("%s: %w", r.backend.db, ErrOtherHub)
	case state.Schema > writtenSchema:
		return state, fmt.Errorf("%w: the database has schema %d, and this version reads up to %d", ErrNewerSchema, state.Schema, writtenSchema)
	case r.rows != nil && state.Position != r.backend.position():
		if err := r.catchUp(ctx); err != nil {
			return state, err
		}
	}
	if r.rows == nil {
		if err := r.load(ctx); err != nil {
			return state, err
		}
	}
	if r.previous != nil && !r.repairDue && r.rows.View().accountsFor(*r.previous) {
		r.previous, r.deposed = nil, 0
	}
	return state, nil
}

// maxDeposed bounds how often a replica stops a leader to save what it alone knows. A leader of an older version never accounts for it.
const maxDeposed = 5

// DeposeUnaware stops the leader if the database has lost commits that this replica had, and the leader has not kept their
// restrictions. Only a leader can write, so the caller then tries to lead. Call it after a Follow without an error.
func (r *Replica) DeposeUnaware(ctx context.Context) (deposed bool, err error) {
	if r.previous == nil || r.repairDue {
		return false, nil
	}
	if r.deposed == maxDeposed {
		r.previous, r.deposed = nil, 0
		r.logger.Error("this replica could not save the revocations among the lost commits: repeat what `waterwheel recover` lists")
		return false, nil
	}
	r.deposed++
	return true, r.reportLoss(ctx)
}

func (r *Replica) reportLoss(ctx context.Context) error {
	if err := r.backend.db.ReportLoss(ctx); err != nil {
		return err
	}
	r.repairDue = true
	r.logger.Error("the database has lost commits, after a failover without synchronous replication or a restore; " +
		"the agents return what they have: run `waterwheel recover`")
	return nil
}

func (r *Replica) load(ctx context.Context) error {
	runtime.GC() // a load pauses the collector, and earlier rows may be garbage
	s, err := newStore(Options{Logger: r.logger})
	if err != nil {
		return err
	}
	s.backend = r.backend
	if err := s.load(ctx); err != nil {
		return err
	}
	r.rows = s
	r.logger.Info("loaded the store", "revision", s.View().Head())
	return nil
}

// catchUp applies the commits that the rows lack. If that cannot bring them up to date, it drops them.
func (r *Replica) catchUp(ctx context.Context) error {
	at, continues, lacks := r.backend.position(), false, false
	err := r.backend.db.Read(ctx, func(s postgres.Snapshot) error {
		if continues, lacks = s.Continues(at), s.Lacks(at); !continues {
			return nil
		}
		return r.apply(s, at.Commits)
	})
	if err != nil || continues {
		return err
	}
	if lacks {
		if err := r.reportLoss(ctx); err != nil {
			return err
		}
	}
	if r.previous == nil {
		r.previous = new(r.rows.View())
	}
	r.rows = nil
	return nil
}

func (r *Replica) apply(s postgres.Snapshot, after int64) error {
	txn := r.rows.db.Txn(true)
	defer txn.Abort()
	var edits []edit
	l := loader{head: *headOf(txn), keep: func(rev Revision, row Row) {
		if row.Table != tableObserved {
			edits = append(edits, loadedEdit(rev, row))
		}
	}}
	l.head.spans = slices.Clone(l.head.spans)
	err := r.backend.readChanges(s, after, func(table string, key, value []byte) error {
		if value != nil {
			return l.value(table, key, value)
		}
		if _, saved := savedTables[table]; saved {
			if old := rowByKey(txn, table, string(key)); old != nil {
				edits = append(edits, edit{table: table, row: old, deleted: true})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, e := range edits {
		e.apply(txn)
	}
	renewFeeds(txn, edits, time.Time{})
	putHead(txn, &l.head)
	txn.Commit()
	return nil
}

// Candidacy is what a replica needs to lead.
type Candidacy struct {
	Addresses postgres.Addresses
	Lease     time.Duration
	// Repair is written first if the database has lost commits, after Txn.RecordLoss.
	Repair func(*Txn) error
}

// Lead takes the lease and begins a new epoch, after a Follow without an error. It returns postgres.ErrFenced if another
// replica was first. The store's Run fails when the lease is lost, and its Close releases the lease. o.Dir and o.Init are not used.
func (r *Replica) Lead(ctx context.Context, o Options, c Candidacy) (*Store, error) {
	s, err := newStore(o)
	if err != nil {
		return nil, err
	}
	d, asked := r.backend, time.Now()
	claim, cancel := context.WithTimeout(ctx, c.Lease)
	defer cancel()
	at, err := d.db.Claim(claim, d.position(), c.Addresses, writtenSchema, c.Lease)
	if err != nil {
		return nil, err
	}
	d.moveTo(at)
	s.lease = holdLease(ctx, asked, c.Lease, func(ctx context.Context, length time.Duration) error {
		return d.db.Renew(ctx, postgres.Position{Leader: at.Leader, Commits: d.position().Commits}, length)
	})
	d.mu.Lock()
	d.lease = s.lease
	d.mu.Unlock()
	s.db, s.backend = r.rows.db, d
	s.free = func(string) (uint64, error) { return math.MaxUint64, nil } // the server's disk cannot be seen from here
	d.refused(func(clusterUID, jobUID string) { s.observed.nacks.set(clusterUID, jobUID, true) })
	if err = s.beginNext(); err == nil {
		err = r.repair(s, c.Repair)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (r *Replica) repair(s *Store, fn func(*Txn) error) error {
	ctx, db := s.lease.ctx, r.backend.db
	if state, err := db.State(ctx); err != nil || !state.Lost && r.previous == nil {
		return err
	}
	repair := func(t *Txn) error {
		t.RecordLoss(recovery.DatabaseSetBack, r.previous)
		return fn(t)
	}
	write := request{ctx: ctx, audit: Audit{Who: "restore", Verb: "hub.restore", Object: "hub"}, fn: repair, reply: make(chan reply, 1)}
	if err := errors.Join(s.commit(write), (<-write.reply).err); err != nil {
		return err
	}
	r.previous, r.deposed = nil, 0
	return db.ClearLoss(ctx, r.backend.position())
}
