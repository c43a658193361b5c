package vitals

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	startsFile = "starts.json"
	recentFor  = time.Hour
	maxStarts  = 100
)

// Starts are kept in the agent's directory. In Kubernetes that is an emptyDir: it outlives a container that was killed, and a new
// pod begins without it, so an upgrade is no repeated start.
type Starts struct {
	dir string // empty: the agent has none
	log *slog.Logger

	mu      sync.Mutex // guards what follows
	record  startsRecord
	isSaved bool
}

// startsRecord is saved.
type startsRecord struct {
	Times      []time.Time `json:"times"`
	Unfinished time.Time   `json:"unfinished,omitzero"` // when a start was opened that is not closed
}

func countStart(dir string, now time.Time, log *slog.Logger) *Starts {
	s := &Starts{dir: dir, log: log}
	if dir == "" {
		return s
	}
	text, err := os.ReadFile(filepath.Join(dir, startsFile))
	if err == nil {
		err = json.Unmarshal(text, &s.record)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the agent's earlier starts cannot be read; counting anew", telemetry.Err(err))
		s.record = startsRecord{}
	}
	s.record.Times = append(s.record.Times, now)
	s.record.Times = s.record.Times[max(0, len(s.record.Times)-maxStarts):]
	s.save()
	return s
}

// Open notes that the agent begins to load its jobs. It reports whether a recent process died between Open and Close.
func (s *Starts) Open(now time.Time) (lastDied bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lastDied = isRecent(s.record.Unfinished, now)
	s.record.Unfinished = now
	s.save()
	return lastDied
}

// Close notes that the process has survived its start, or ends by itself.
func (s *Starts) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.record.Unfinished.IsZero() {
		s.record.Unfinished = time.Time{}
		s.save()
	}
}

// recent is nil if starts cannot be saved: each process would then count only itself.
func (s *Starts) recent(now time.Time) *int32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isSaved {
		return nil
	}
	var n int32
	for _, at := range s.record.Times {
		if isRecent(at, now) {
			n++
		}
	}
	return &n
}

// isRecent allows for a clock that was set back.
func isRecent(at, now time.Time) bool { return now.Sub(at).Abs() < recentFor }

func (s *Starts) save() {
	if s.dir == "" {
		return
	}
	err := s.record.write(s.dir)
	if s.isSaved = err == nil; !s.isSaved {
		s.log.Warn("the agent's starts cannot be saved", telemetry.Err(err))
	}
}

// write does not sync: the file must outlive the process, and need not outlive the machine.
func (r startsRecord) write(dir string) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	path := filepath.Join(dir, startsFile)
	if err := os.WriteFile(path+".new", text, 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
