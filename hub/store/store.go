package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"

	"github.com/hashicorp/go-memdb"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Options of Open.
type Options struct {
	Dir          string
	Init         bool // make a new hub's file; refused when there is one. Without it a missing or empty file is refused
	Logger       *slog.Logger
	MAC          func(FeedRow) []byte  // over all of a row; nil: rows carry none
	Registerer   prometheus.Registerer // nil: no metrics
	MinFreeBytes uint64                // writes are refused below so much free disk space; 0: 64 MiB

	faults faults
}

// faults are how this package's own tests look in and break things.
type faults struct {
	step func(string)                 // called before each step that a kill could come before
	free func(string) (uint64, error) // instead of the disk's own
	wrap func(backend) backend        // around the backend

	auditLimits auditLimits // instead of the usual ones
}

// Store is the hub's store. Make one with Open; its writes wait for Run.
type Store struct {
	dir     string
	logger  *slog.Logger
	mac     func(FeedRow) []byte
	minFree uint64
	free    func(string) (uint64, error)
	step    func(string)
	metrics *metrics

	auditLimits auditLimits

	db       *memdb.MemDB
	backend  backend
	lease    *lease // nil with bbolt
	observed *observed

	turn    chan struct{} // size 1: see takeTurn
	failed  error         // of a commit; guarded by turn
	backups sync.Mutex    // one at a time

	requests chan request
	epochs   chan epochRequest
	done     chan struct{} // closed when the committer took its last request
}

// Open loads the rows and durably begins a new epoch. It migrates the store of an older version first. It refuses, with
// ErrDamaged, a file that is missing, empty or damaged; with ErrLocked a directory in which another hub runs.
func Open(ctx context.Context, o Options) (*Store, error) {
	s, err := read(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := s.beginNext(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// newStore has no rows and no backend yet.
func newStore(o Options) (*Store, error) {
	s := &Store{
		dir: o.Dir, logger: o.Logger, mac: o.MAC, minFree: cmp.Or(o.MinFreeBytes, defaultMinFree),
		free: freeBytes, step: func(string) {},
		auditLimits: cmp.Or(o.faults.auditLimits, auditLimits{chain: maxAudit, archived: maxArchived, batch: auditChunk}),
		observed:    newObserved(), turn: make(chan struct{}, 1),
		requests: make(chan request, maxQueue), epochs: make(chan epochRequest), done: make(chan struct{}),
	}
	if s.logger == nil {
		s.logger = slog.New(slog.DiscardHandler)
	}
	if o.faults.free != nil {
		s.free = o.faults.free
	}
	if o.faults.step != nil {
		s.step = o.faults.step
	}
	var err error
	if s.metrics, err = newMetrics(o.Registerer); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	return s, nil
}

// read is all of Open but the new epoch.
func read(ctx context.Context, o Options) (*Store, error) {
	s, err := newStore(o)
	if err != nil {
		return nil, err
	}
	if o.Registerer != nil {
		if err := s.exportDisk(o.Registerer); err != nil {
			return nil, err
		}
	}
	if o.Init {
		if err := create(o.Dir); err != nil {
			return nil, err
		}
	}
	s.backend = &boltFile{path: filepath.Join(o.Dir, rowsFile), step: s.step}
	if o.faults.wrap != nil {
		s.backend = o.faults.wrap(s.backend)
	}
	if err := s.load(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

const defaultMinFree = 64 << 20

// Run commits, writes statuses behind, deletes old stubs and archives old audit records, until ctx ends; then it flushes what is
// left. It returns an error when the disk failed: what is durable is unknown then, and the process must end without serving any further.
// Run once.
func (s *Store) Run(ctx context.Context) error {
	err := run.Tasks(ctx,
		run.Task{Name: "committer", Run: s.commits},
		run.Task{Name: "statuses", Run: s.writes},
		run.Task{Name: "stubs", Run: s.expireStubsDaily},
		run.Task{Name: "audit", Run: s.archiveAuditRegularly},
		run.Task{Name: "disk", Run: s.logDiskChanges},
		run.Task{Name: "lease", Run: s.watchLease},
	)
	if err == nil {
		err = s.flush(nil, maxLastStatuses)
	}
	if err != nil {
		return fmt.Errorf("hub store: %w", err)
	}
	return nil
}

// Close releases the file or the lease. Call it after Run returned.
func (s *Store) Close() error { return s.backend.close() }

// View is the state at the newest commit.
func (s *Store) View() View {
	snapshot := s.db.Txn(false)
	return View{readsOf(snapshot, headOf(snapshot))}
}
