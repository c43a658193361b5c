package sim

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// File is a complete snapshot in the state storage.
type File struct {
	flink.Snapshot
	Number       int64  // checkpoints and savepoints draw from one counter, which a restore continues
	Intermediate bool   // a savepoint taken while the job ran: it commits nothing
	FlinkVersion string // that wrote it
	Operators    int    // with state in it
	Meaning      string // of that state
	sql          sqlState
}

// EventKind is what happened in a fake Flink.
type EventKind string

// The kinds of Event.
const (
	Started EventKind = "starts from" // File has only a path if it is missing, and is zero for a start without state
	Wrote   EventKind = "writes"
	Deleted EventKind = "deletes" // by order of an agent; what Flink discards by itself is no event
	Fenced  EventKind = "ends all earlier terms"
	Ended   EventKind = "ends"
	Settled EventKind = "has settled" // its agent saw it work without a failure for longer than spec.settle
)

// Event is something that the job of a run did.
type Event struct {
	Kind   EventKind
	At     time.Time
	Place  *Place
	Launch flink.Launch
	File   File

	Replays bool // with Started: operators start empty, and their sources read again

	Calm time.Duration // with Ended: the longest time for which the run had no failure
}

// Storage is a state storage. Its lock also guards the places that use it.
type Storage struct {
	mu    sync.Mutex
	files map[string]File // by normalised path
	jobs  []*job          // that may still write
	watch func(Event)

	records map[string]*records // by the uid of a job
	jars    map[string][]string // checksums, by directory
	expired time.Time           // sources have deleted the rows after the snapshots of before this time
	down    bool
}

// NewStorage makes an empty storage.
func NewStorage() *Storage {
	return &Storage{files: map[string]File{}, watch: func(Event) {}, records: map[string]*records{}}
}

// SetDown has the storage fail all fences and tools, or work again. Agents still know the snapshots, as in Kubernetes.
func (s *Storage) SetDown(down bool) {
	defer s.lock()()
	s.down = down
}

// Lose removes snapshots, as a lifecycle rule of a bucket would.
func (s *Storage) Lose(files []File) {
	defer s.lock()()
	maps.DeleteFunc(s.files, func(_ string, f File) bool {
		return slices.ContainsFunc(files, func(lost File) bool { return lost.Path == f.Path })
	})
}

// lock takes the lock and lets the jobs catch up with the clock; call the result to unlock. So no job needs a goroutine.
func (s *Storage) lock() func() {
	s.mu.Lock()
	for _, j := range s.jobs {
		j.advance(time.Now())
	}
	s.jobs = slices.DeleteFunc(s.jobs, func(j *job) bool { return !j.working() })
	return s.mu.Unlock
}

// Watch has f called with each event, under the lock of the storage.
func (s *Storage) Watch(f func(Event)) {
	defer s.lock()()
	s.watch = f
}

// Files lists the snapshots below a directory, newest first.
func (s *Storage) Files(directory string) []File {
	defer s.lock()()
	return s.below(directory)
}

func (s *Storage) below(directory string) []File {
	dir := flink.AddressOf(directory)
	var found []File
	for path, f := range s.files {
		at := flink.AddressOf(path)
		if _, below := at.Below(dir); below || at == dir {
			found = append(found, f)
		}
	}
	slices.SortFunc(found, func(a, b File) int { return cmp.Or(b.CompletedAt.Compare(a.CompletedAt), cmp.Compare(a.Path, b.Path)) })
	return found
}

func (s *Storage) newest(directory string) File {
	if files := s.Files(directory); len(files) > 0 {
		return files[0]
	}
	return File{}
}
