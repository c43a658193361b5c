package uploads

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	waitForHub  = 20 * time.Second // in one try of a start
	askAgain    = 2 * time.Second
	reportAgain = 10 * time.Second
)

// Flink is the REST side of a JobManager.
type Flink interface {
	FindUploads(ctx context.Context, endpoint string, seat *flink.Seat, q flink.UploadQuery) (flink.UploadsFound, error)
	HandOver(ctx context.Context, endpoint string, content io.Reader, size int64) (file string, err error)
}

// Hub has the jars until a state storage does: see session.Client.
type Hub interface {
	FetchJar(ctx context.Context, uid, checksum string, searched bool, take func(io.Reader, int64) error) (directories []string, err error)
	ReportKeptJars(ctx context.Context, uid string, found flink.UploadsFound) error
}

// Needs tells the checksums of the jars that a job may still start with. keep is false for a check that belongs to no job.
type Needs func(ctx context.Context, uid string) (checksums []string, keep bool, err error)

// Courier brings jars. Its methods may be called from many goroutines.
type Courier struct {
	flink Flink
	hub   Hub
	needs Needs
	log   *slog.Logger
	news  chan struct{} // size 1: something is unreported

	mu         sync.Mutex           // guards those below, all by the uid of a job
	supplied   map[string]flink.Run // the last run whose jars were all in the state storage
	doing      map[string]func() string
	unreported map[string]*flink.UploadsFound
}

// New makes a Courier. Run must be running for the hub to learn what the state storages have.
func New(f Flink, hub Hub, needs Needs, log *slog.Logger) *Courier {
	return &Courier{
		flink: f, hub: hub, needs: needs, log: log, news: make(chan struct{}, 1),
		supplied: map[string]flink.Run{}, doing: map[string]func() string{}, unreported: map[string]*flink.UploadsFound{},
	}
}

// Supply returns when the JobManager of a run has the uploaded jars of a program.
func (c *Courier) Supply(ctx context.Context, run flink.Run, endpoint string, p flink.Program) (err error) {
	c.mu.Lock()
	isSupplied := c.supplied[run.UID] == run // then the JobManager needs no help, and the job's outage is not prolonged
	c.mu.Unlock()
	if len(p.Uploads) == 0 || isSupplied {
		return nil
	}
	t := &trip{Courier: c, uid: run.UID, endpoint: endpoint, seat: p.Seat}
	defer t.say(nil)
	if t.query.Needed, t.query.Keep, err = c.needs(ctx, run.UID); err != nil {
		return err
	}
	for _, jar := range p.Uploads {
		t.query.Jars = append(t.query.Jars, flink.WantedJar{URI: jar.URI, SHA256: jar.SHA256})
	}
	if err := t.look(ctx); err != nil {
		return err
	}
	for i := range t.query.Jars {
		if err := t.bring(ctx, i); err != nil {
			return err
		}
	}
	if t.query.Keep && t.found.Directory != "" {
		c.kept(run, t.found, len(t.found.Complete) == len(p.Uploads))
	}
	return nil
}

// trip is one call of Supply.
type trip struct {
	*Courier
	uid, endpoint string
	seat          *flink.Seat
	query         flink.UploadQuery
	found         flink.UploadsFound
}

func (t *trip) look(ctx context.Context) (err error) {
	t.say(nil) // the JobManager says it
	t.found, err = t.flink.FindUploads(ctx, t.endpoint, t.seat, t.query)
	return err
}

// bring gets a jar of the query that is missing. It waits a while for a hub that restarts, or for a new upload.
func (t *trip) bring(ctx context.Context, i int) error {
	jar, searched := &t.query.Jars[i], false
	for end := time.Now().Add(waitForHub); slices.Contains(t.found.Missing, jar.SHA256); {
		var refused error
		directories, err := t.hub.FetchJar(ctx, t.uid, jar.SHA256, searched && t.found.Directory != "", func(content io.Reader, size int64) error {
			from := t.watched(jar.URI, content, size)
			if jar.File, refused = t.flink.HandOver(ctx, t.endpoint, from, size); from.failed.Load() {
				err := refused
				refused = nil
				return err
			}
			return nil
		})
		switch {
		case refused != nil:
			return refused
		case err == nil && (jar.File != "" || !searched):
			t.query.Elsewhere, searched = directories, true
			err, jar.File = t.look(ctx), ""
			if err != nil {
				return err
			}
			continue
		case err == nil:
			err = errors.New("the hub no longer has it. To upload it, apply the job's manifest again. If this version was rolled back, then restart the job")
		}
		missing := fmt.Errorf("%s %s: %w", jar.URI, failure.UploadMissing, err)
		if time.Now().After(end) {
			return missing
		}
		t.say(missing.Error)
		select {
		case <-ctx.Done():
			return missing
		case <-time.After(askAgain):
		}
	}
	return nil
}

// progress is a jar on its way from the hub.
type progress struct {
	from   io.Reader
	bytes  atomic.Int64
	failed atomic.Bool
}

// Read implements io.Reader.
func (p *progress) Read(into []byte) (int, error) {
	n, err := p.from.Read(into)
	p.bytes.Add(int64(n))
	p.failed.Store(err != nil && !errors.Is(err, io.EOF))
	return n, err
}

func (t *trip) watched(uri string, content io.Reader, size int64) *progress {
	p := &progress{from: content}
	t.say(func() string {
		return fmt.Sprintf("fetching %s from the hub: %d of %d MiB", uri, p.bytes.Load()>>20, size>>20)
	})
	return p
}

func (t *trip) say(doing func() string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.doing[t.uid] = doing; doing == nil {
		delete(t.doing, t.uid)
	}
}

// Fetching says what Supply does for a job; empty: nothing, or its JobManager knows.
func (c *Courier) Fetching(uid string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if doing := c.doing[uid]; doing != nil {
		return doing()
	}
	return ""
}

func (c *Courier) kept(run flink.Run, found flink.UploadsFound, all bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if all {
		c.supplied[run.UID] = run
	}
	if earlier := c.unreported[run.UID]; earlier != nil && earlier.Directory == found.Directory {
		stillListed := slices.DeleteFunc(slices.Clone(earlier.Complete), func(sum string) bool { return !slices.Contains(found.Listed, sum) })
		found.Complete = slices.Compact(slices.Sorted(slices.Values(append(stillListed, found.Complete...))))
	}
	c.unreported[run.UID] = &found
	select {
	case c.news <- struct{}{}:
	default:
	}
}

// Forget drops what is known of a job that is gone.
func (c *Courier) Forget(uid string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.supplied, uid)
	delete(c.unreported, uid)
}

// Run tells the hub what the state storages have, until ctx ends. A report that is lost with the agent is made at the job's next run.
func (c *Courier) Run(ctx context.Context) error {
	var again <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-c.news:
		case <-again:
		}
		if again = nil; !c.report(ctx) {
			again = time.After(reportAgain)
		}
	}
}

func (c *Courier) report(ctx context.Context) (done bool) {
	c.mu.Lock()
	due := maps.Clone(c.unreported)
	c.mu.Unlock()
	for uid, found := range due {
		if err := c.hub.ReportKeptJars(ctx, uid, *found); err != nil {
			c.log.Debug("the hub is not told yet which jars a state storage has", telemetry.KeyUID, uid, telemetry.Err(err))
			return false
		}
		c.mu.Lock()
		if c.unreported[uid] == found {
			delete(c.unreported, uid)
		}
		c.mu.Unlock()
	}
	return true
}
