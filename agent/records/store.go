package records

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/digest"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

const (
	loadAgain  = time.Second      // between tries to read everything again
	oneAgain   = 5 * time.Second  // the same for the sake of single jobs
	flushLimit = 10 * time.Second // for what is written at the end
)

// ErrUnknownJob is wrapped by errors about a uid that is not on record.
var ErrUnknownJob = errors.New("job is not recorded")

// Options of New. Decode is required.
type Options struct {
	// Decode reads the body of an order (schema 1). Its error is what the hub shows as the nack; one that wraps
	// wire.ErrUnknown says that the body is newer than this agent, and comes with what is known of it.
	Decode func(body []byte) (flink.Order, error)
	// Check says whether an order that comes can be carried out; its error is a nack, too. One that is in force is not asked
	// about again: another version of the agent took it. nil: every order can.
	Check func(flink.Order) error
	// Tenants are those whose orders are taken. Of other orders only uid, version and hash are recorded.
	Tenants flink.Served
	// Later is told of a job whose memory has only newer checkpoints in it than the one on record. Whoever is told calls
	// Flush for the job when it suits. nil: every memory is on record when SaveMemory returns.
	Later func(uid string)
	// Wake is told of jobs whose record was found changed when it was read again. nil: nobody is.
	Wake func(uids []string)
}

// Store is the view of everything on record. All methods may be called from any goroutine.
type Store struct {
	backend Backend
	apart   jobsApart // the same backend; nil: it commits many jobs together
	o       Options
	pool    *run.Pool // of changeEach

	gate    sync.RWMutex // held by every change; held alone while all is read again
	writers writers      // a change awaits its turn before it takes the gate
	frames  sync.Mutex   // one frame at a time

	mu         sync.Mutex // guards what follows
	jobs       map[string]Job
	orders     map[string]decoded // of jobs, as last read
	unsaved    map[string]bool    // jobs whose memory here is newer than the one on record
	mark       Mark
	reportID   uint64 // last one given
	tree       digest.Tree
	live       int
	doubt      error // why what is on record may not be what is here
	retryAt    time.Time
	doubts     map[string]error // the same of single jobs: they are here as they were, and neither served nor changed
	againAt    time.Time
	refused    map[string]*Row // newest rows that the place did not let be put on record; what is in force is older
	memoryOnly map[string]bool // deleted jobs that were never recorded, see refuse
}

// New reads everything that a backend has.
func New(ctx context.Context, b Backend, o Options) (*Store, error) {
	s := &Store{backend: b, o: o, memoryOnly: map[string]bool{}, pool: run.NewPool(abreast, slowAfter)}
	s.apart, _ = b.(jobsApart)
	c, err := b.Load(ctx)
	if err != nil {
		return nil, err
	}
	s.take(c)

	return s, nil
}

// take makes contents the view. The caller holds mu, or is alone.
func (s *Store) take(c Contents) {
	s.jobs, s.unsaved, s.tree, s.live = make(map[string]Job, len(c.Jobs)), map[string]bool{}, digest.Tree{}, 0
	s.orders = map[string]decoded{}
	s.mark, s.doubts = c.Mark, map[string]error{}
	maps.Copy(s.doubts, c.Doubts)
	refused := s.refused
	s.refused = map[string]*Row{}
	for uid, j := range c.Jobs {
		s.replace(uid, j)
		if j.Report != nil {
			s.reportID = max(s.reportID, j.Report.ID)
		}
	}
	for uid, r := range refused {
		if now := s.jobs[uid].Row; now == nil || now.Version.Compare(r.Version) < 0 {
			s.setRow(uid, s.jobs[uid], r)
		}
	}
}

// replace changes the view of one job. The caller holds mu.
func (s *Store) replace(uid string, j Job) {
	r := s.refused[uid]
	if j.IsZero() {
		delete(s.memoryOnly, uid)
	}
	if j.IsZero() || r != nil && !s.memoryOnly[uid] && j.Row != nil && j.Row.Version.Compare(r.Version) >= 0 {
		r = nil // what was refused is on record, or forgotten
	}
	s.setRow(uid, j, r)
}

// setRow replaces a job in the view. refused is its newest row if the agent refused it, else nil. The caller holds mu.
func (s *Store) setRow(uid string, j Job, refused *Row) {
	if old := s.newest(uid); old != nil && !old.Deleted {
		s.tree.Remove(old.digest(uid))
		s.live--
	}
	if s.jobs[uid], s.refused[uid] = j, refused; refused == nil {
		delete(s.refused, uid)
	}
	if now := s.newest(uid); now != nil && !now.Deleted {
		s.tree.Add(now.digest(uid))
		s.live++
	}
	if j.IsZero() {
		delete(s.jobs, uid)
		delete(s.unsaved, uid)
		delete(s.orders, uid)
	}
}

// newest is the newest row of a job that came; nil: none did. The caller holds mu.
func (s *Store) newest(uid string) *Row {
	if r := s.refused[uid]; r != nil {
		return r
	}

	return s.jobs[uid].Row
}

// Close puts on record what is not yet, and closes the backend.
func (s *Store) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), flushLimit)
	defer cancel()
	s.mu.Lock()
	left := slices.Sorted(maps.Keys(s.unsaved))
	s.mu.Unlock()
	err := s.changeEach(ctx, left, func(uid string) error { return s.flush(ctx, uid) })()

	return errors.Join(err, s.backend.Close())
}

// Doubt has everything read again before anything more is served: somebody else may have written.
func (s *Store) Doubt(why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.doubt == nil {
		s.doubt, s.retryAt = why, time.Time{}
	}
}

// lockView locks the view for reading once it is up to date, but for single jobs in doubt. Unlock it with s.gate.RUnlock.
func (s *Store) lockView(ctx context.Context) error {
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		s.gate.RLock()
		s.mu.Lock()
		sure := s.doubt == nil
		s.mu.Unlock()
		if sure {
			return nil
		}
		s.gate.RUnlock()
		if err := s.reload(ctx); err != nil {
			return err
		}
	}
}

// unsure says that one of some jobs is in doubt. The caller holds mu.
func (s *Store) unsure(uids []string) error {
	for _, uid := range uids {
		if why := s.doubts[uid]; why != nil {
			return outOfDate(uid, why)
		}
	}

	return nil
}

// askAgain has everything read again for the sake of jobs in doubt, now and then, if the backend cannot read one alone.
func (s *Store) askAgain(uids []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.unsure(uids); err != nil && s.apart == nil && s.doubt == nil && !time.Now().Before(s.againAt) {
		s.doubt, s.retryAt = err, time.Time{}
	}
}

// reload reads everything again, at most once in a while as long as it fails.
func (s *Store) reload(ctx context.Context) error {
	s.gate.Lock()
	defer s.gate.Unlock()
	s.mu.Lock()
	doubt, wait := s.doubt, time.Now().Before(s.retryAt)
	s.mu.Unlock()
	switch {
	case doubt == nil:
		return nil
	case wait:
		return fmt.Errorf("records may be out of date: %w", doubt)
	}
	c, err := s.backend.Load(ctx)
	s.mu.Lock()
	if err != nil {
		s.doubt, s.retryAt = err, time.Now().Add(loadAgain)
		s.mu.Unlock()

		return fmt.Errorf("read records again: %w", err)
	}
	changed := s.renew(c)
	s.doubt, s.againAt = nil, time.Now().Add(oneAgain)
	s.mu.Unlock()
	if len(changed) > 0 && s.o.Wake != nil {
		s.o.Wake(changed)
	}

	return nil
}

// renew takes contents that were read again and lists the jobs that are not as they were. A memory here that has only
// newer checkpoints than the one that was read stays, and so does all of a job in doubt.
func (s *Store) renew(c Contents) (changed []string) {
	old, unsaved, doubts := s.jobs, s.unsaved, s.doubts
	s.take(c)
	for uid := range s.memoryOnly {
		if _, ok := s.jobs[uid]; ok {
			delete(s.memoryOnly, uid)
		} else {
			s.replace(uid, old[uid])
		}
	}
	for uid := range doubts {
		if j, ok := s.jobs[uid]; ok && c.Doubts[uid] == nil && bytes.Equal(Marshal(j), Marshal(old[uid])) {
			changed = append(changed, uid) // it is as it was, which was not known
		}
	}
	for uid := range c.Doubts {
		if j, ok := old[uid]; ok {
			s.replace(uid, j)
			if unsaved[uid] {
				s.unsaved[uid] = true
			}
		}
	}
	for uid, j := range s.jobs {
		if c.Doubts[uid] != nil {
			continue
		}
		was := old[uid]
		if unsaved[uid] && newer(j.Memory, was.Memory) {
			j.Memory = was.Memory
			s.jobs[uid], s.unsaved[uid] = j, true
		}
		if !bytes.Equal(Marshal(j), Marshal(was)) {
			changed = append(changed, uid)
		}
	}
	for uid := range old {
		if _, ok := s.jobs[uid]; !ok {
			changed = append(changed, uid)
		}
	}
	slices.Sort(changed)

	return changed
}

// newer reports whether a memory differs from the older one only by newer checkpoints.
func newer(older, m []byte) bool {
	var a, b plan.Memory
	if json.Unmarshal(older, &a) != nil || json.Unmarshal(m, &b) != nil {
		return false
	}

	return b.OnlyNewerSnapshot(a)
}

// lockForWrite is lockJobs for jobs whose records have to be up to date.
func (s *Store) lockForWrite(ctx context.Context, uids ...string) (done func(), err error) {
	if done, err = s.lockJobs(ctx, uids); err != nil {
		return nil, err
	}
	for _, uid := range uids {
		if err := s.resolve(ctx, uid); err != nil {
			done()

			return nil, err
		}
	}

	return done, nil
}

// lockJobs locks jobs for writing, and the view; call done to unlock both.
func (s *Store) lockJobs(ctx context.Context, uids []string) (done func(), err error) {
	s.askAgain(uids)
	turn := s.writers.queue(uids...)
	if err := turn.await(ctx); err != nil {
		return nil, err
	}
	if err := s.lockView(ctx); err != nil {
		turn.end()

		return nil, err
	}

	return func() { s.gate.RUnlock(); turn.end() }, nil
}

// lockForRead waits for the writers of a job only if its record is in doubt.
func (s *Store) lockForRead(ctx context.Context, uid string) (done func(), err error) {
	if err := s.lockView(ctx); err != nil {
		return nil, err
	}
	if s.unsureOf(uid) == nil {
		return s.gate.RUnlock, nil
	}
	s.gate.RUnlock()

	return s.lockForWrite(ctx, uid)
}

// job is the view of one job.
func (s *Store) job(uid string) Job {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.jobs[uid]
}

// saveJobs commits changes of jobs only. For jobs in memoryOnly it changes the view and writes nothing.
func (s *Store) saveJobs(ctx context.Context, edits ...Edit) error {
	var c Change
	s.mu.Lock()
	for _, e := range edits {
		if s.memoryOnly[e.UID] {
			s.replace(e.UID, e.New)
		} else {
			c.Edits = append(c.Edits, e)
		}
	}
	s.mu.Unlock()
	if len(c.Edits) == 0 {
		return nil
	}

	return s.commit(ctx, c)
}

// commit puts a change on record, then into the view. The caller is the writer of its jobs. After a *Refused nothing is in
// doubt.
func (s *Store) commit(ctx context.Context, c Change) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	err := s.backend.Commit(ctx, c)
	refused, no := errors.AsType[*Refused](err)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && !no {
		s.doubtChange(c, err)

		return fmt.Errorf("write agent store: %w", err)
	}
	for _, e := range c.Edits {
		if no && refused.Why[e.UID] != nil {
			continue
		}
		delete(s.memoryOnly, e.UID)
		s.replace(e.UID, e.New)
		delete(s.unsaved, e.UID)
	}
	if no {
		return fmt.Errorf("write agent store: %w", err)
	}
	if c.Mark != nil {
		s.mark = *c.Mark
	}

	return nil
}

// nextReport gives out the id of a report.
func (s *Store) nextReport() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reportID++

	return s.reportID
}

// Reports are the statuses that the hub is not known to have on disk, in the order in which they were kept: at most one a job.
func (s *Store) Reports() []feed.Report {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []feed.Report
	for _, j := range s.jobs {
		if j.Report != nil {
			out = append(out, *j.Report)
		}
	}
	slices.SortFunc(out, func(a, b feed.Report) int { return cmp.Compare(a.ID, b.ID) })

	return out
}
