package jars

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// How long a jar stays that no job waits for.
const (
	afterUpload = time.Hour        // for the apply that follows
	afterKept   = 30 * time.Second // for other jobs of the same apply
	sweepEvery  = 10 * time.Second
)

// Needs tells what the jobs need.
type Needs interface {
	// AwaitedJars are the checksums of the jars that must stay.
	AwaitedJars(tenant string) map[string]bool
}

// Spool is the uploaded jars of all tenants. Its methods may be called from any goroutine.
type Spool struct {
	dir   string
	quota int64 // bytes of one tenant
	total int64 // of all
	needs Needs
	room  func() int64
	log   *slog.Logger

	mu      sync.Mutex // guards those below
	tenants map[string]*shelf
	unsent  int64 // bytes that uploads under way have not written yet
}

// shelf is what one tenant has.
type shelf struct {
	jars      map[string]jar // by checksum
	uploads   int            // under way
	announced int64          // their bytes
}

func (s *shelf) used() int64 {
	bytes := s.announced
	for _, j := range s.jars {
		bytes += j.size
	}
	return bytes
}

type jar struct {
	size      int64
	keptUntil time.Time // even if no job needs it
}

// Open reads what an earlier life of the hub has left. spare is how many bytes of the disk must stay free.
func Open(cfg Config, needs Needs, spare func() int64, log *slog.Logger) (*Spool, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &Spool{dir: cfg.Dir, needs: needs, log: log, tenants: map[string]*shelf{}}
	s.quota, _ = cfg.quota()
	s.total, _ = cfg.total()
	s.room = func() int64 { return freeBytes(s.dir) - spare() }
	files, _ := fs.Glob(os.DirFS(s.dir), "*/*") // the pattern is valid
	for _, file := range files {
		tenant, name := filepath.Split(file)
		checksum, isJar := strings.CutSuffix(name, ".jar")
		info, err := os.Stat(filepath.Join(s.dir, file))
		switch {
		case err != nil:
			return nil, fmt.Errorf("read the uploaded jars: %w", err)
		case isJar && flink.IsChecksum(checksum):
			s.shelf(filepath.Clean(tenant)).jars[checksum] = jar{info.Size(), time.Now().Add(afterUpload)}
		case strings.HasSuffix(name, partSuffix):
			s.remove(filepath.Join(s.dir, file))
		}
	}
	return s, nil
}

// shelf is that of a tenant. The caller holds mu.
func (s *Spool) shelf(tenant string) *shelf {
	if s.tenants[tenant] == nil {
		s.tenants[tenant] = &shelf{jars: map[string]jar{}}
	}
	return s.tenants[tenant]
}

func (s *Spool) path(tenant, checksum string) string {
	return filepath.Join(s.dir, tenant, checksum+".jar")
}

func (s *Spool) remove(path string) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.log.Warn("an uploaded jar cannot be deleted", telemetry.Err(err))
	}
}

// Has reports whether the hub has a jar of a tenant, and keeps it for a job that is about to name it.
func (s *Spool) Has(tenant, checksum string) bool {
	return s.keepFor(tenant, checksum, afterUpload)
}

// keepFor sets how long a jar stays although no job needs it, and reports whether it exists.
func (s *Spool) keepFor(tenant, checksum string, d time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	jars := s.shelf(tenant).jars
	j, ok := jars[checksum]
	if ok {
		jars[checksum] = jar{j.size, time.Now().Add(d)}
	}
	return ok
}

// open returns nil for a jar that the hub does not have.
func (s *Spool) open(tenant, checksum string) (*os.File, error) {
	file, err := os.Open(s.path(tenant, checksum))
	if errors.Is(err, fs.ErrNotExist) {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.shelf(tenant).jars, checksum)
		return nil, nil
	}
	return file, err
}

// Run deletes the jars that no job needs, until ctx ends.
func (s *Spool) Run(ctx context.Context) error {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-tick.C:
			for _, tenant := range s.tenantsWithJars() {
				s.sweep(tenant, now)
			}
		}
	}
}

// DropTenant deletes the jars of a tenant that is deleted.
func (s *Spool) DropTenant(tenant string) { s.sweep(tenant, time.Now().Add(2*afterUpload)) }

func (s *Spool) tenantsWithJars() (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, shelf := range s.tenants {
		if len(shelf.jars) > 0 {
			names = append(names, name)
		}
	}
	return names
}

// sweep deletes the jars of a tenant that no job needs, and whose time ends before a moment.
func (s *Spool) sweep(tenant string, moment time.Time) {
	awaited := s.needs.AwaitedJars(tenant)
	s.mu.Lock()
	defer s.mu.Unlock()
	jars := s.shelf(tenant).jars
	for checksum, j := range jars {
		if !awaited[checksum] && j.keptUntil.Before(moment) {
			delete(jars, checksum)
			s.remove(s.path(tenant, checksum))
		}
	}
}
