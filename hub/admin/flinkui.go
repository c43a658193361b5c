package admin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"connectrpc.com/connect/v2"
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/flinkui"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// FlinkLinks begins the path of each link to Flink's UI. A link is its own credential, and its answers have their own headers.
const FlinkLinks = "/flink/"

const (
	linkLife  = time.Hour // also how long one audit record covers a caller's reading of a job's Flink
	maxLinks  = 10_000    // the one that was used longest ago is forgotten
	maxPath   = 4096
	pageQueue = 10 * time.Second // how long a request waits for its turn
	pageLimit = 45 * time.Second
)

// link lets a browser read one job's Flink in the name of a caller.
type link struct {
	caller       access.Principal
	tenant, name string
	jobUID       string
	expires      time.Time
}

// reading is a caller's use of one job's Flink.
type reading struct{ who, jobUID string }

// links are in memory only: after a restart a caller asks for a new one.
type links struct {
	byHash  *lru.Cache[[sha256.Size]byte, link]
	audited *lru.Cache[reading, time.Time]
	mu      sync.Mutex // held while a reading is audited, so that parallel requests leave one record
}

func newLinks() *links {
	byHash, _ := lru.New[[sha256.Size]byte, link](maxLinks) // it fails only for a size below 1
	audited, _ := lru.New[reading, time.Time](maxLinks)

	return &links{byHash: byHash, audited: audited}
}

// OpenFlinkUI implements InspectService.
func (s *inspector) OpenFlinkUI(ctx context.Context, req *adminv1.OpenFlinkUIRequest) (*adminv1.OpenFlinkUIResponse, error) {
	t, err := s.target(req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	s.links.audited.Remove(reading{whoIs(ctx), t.job.UID}) // each opening has its record
	if _, err := s.page(ctx, t, "/config"); err != nil {
		return nil, err
	}
	key := rand.Text()
	l := link{caller: callerIn(ctx), tenant: t.job.Tenant, name: t.job.Name, jobUID: t.job.UID, expires: time.Now().Add(linkLife)}
	if end := l.caller.ExpiresAt; !end.IsZero() && end.Before(l.expires) {
		l.expires = end
	}
	s.links.byHash.Add(sha256.Sum256([]byte(key)), l)

	return adminv1.OpenFlinkUIResponse_builder{Link: FlinkLinks + key + "/", LinkExpiresAt: stamp(l.expires)}.Build(), nil
}

// ReadFlink implements InspectService.
func (s *inspector) ReadFlink(ctx context.Context, req *adminv1.ReadFlinkRequest) (*adminv1.ReadFlinkResponse, error) {
	t, err := s.target(req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	p, err := s.page(ctx, t, req.GetPath())
	if err != nil {
		return nil, err
	}

	return adminv1.ReadFlinkResponse_builder{Status: clamp(p.Status), ContentType: p.ContentType, Body: p.Body}.Build(), nil
}

func (s *inspector) serveLink(w http.ResponseWriter, r *http.Request) {
	key, rest := flinkui.Split(r, FlinkLinks)
	l, ok := s.links.byHash.Get(sha256.Sum256([]byte(key)))
	if !ok || time.Now().After(l.expires) || s.cfg.Callers.Check(l.caller) != nil {
		flinkui.Refuse(w, r, http.StatusNotFound, "This link has expired: open Flink's UI again from the job's page")

		return
	}
	flinkui.Serve(w, r, rest, func(ctx context.Context, path string) (flinkui.Page, error) {
		var p flinkui.Page
		t, err := s.target(l.tenant, l.name)
		if err == nil && t.job.UID != l.jobUID {
			err = notFound("job", l.name, nil)
		}
		if err == nil {
			p, err = s.page(context.WithValue(ctx, callerKey{}, l.caller), t, path)
		}
		if err != nil {
			return p, s.wireError(err)
		}

		return p, nil
	})
}

// page gets one answer of a job's Flink. The agent decides which paths are allowed.
func (s *inspector) page(ctx context.Context, t target, path string) (flinkui.Page, error) {
	if !strings.HasPrefix(path, "/") || len(path) > maxPath || strings.ContainsFunc(path, func(r rune) bool { return r <= ' ' || r > '~' }) {
		faults := []flink.Fault{{
			Field: "path", Value: fmt.Sprintf("%.80s", path), Remedy: fmt.Sprintf("must be the path of a URL, such as /jobs/overview, of at most %d bytes", maxPath),
		}}

		return flinkui.Page{}, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	queue, leave := context.WithTimeout(ctx, pageQueue)
	defer leave()
	release := s.pages.await(queue, t.cluster.UID, whoIs(ctx))
	if release == nil {
		return flinkui.Page{}, failure(connect.CodeResourceExhausted, "too many requests wait for Flink in cluster %s: try again", t.cluster.Name)
	}
	defer release()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer time.AfterFunc(pageLimit, func() { end(context.DeadlineExceeded) }).Stop()
	head, next, err := s.ask(ctx, end, t, agentv1.Call_builder{FlinkPath: &path}.Build())
	if err != nil {
		return flinkui.Page{}, err
	}
	p := flinkui.Page{Status: int(head.GetPage().GetStatus()), ContentType: sentenceOf(head.GetPage().GetContentType())}
	for len(p.Body) <= feed.MaxPage {
		part, err := next()
		if errors.Is(err, io.EOF) {
			return p, errors.Join(s.recordReading(ctx, t), s.cfg.Callers.Check(callerIn(ctx)))
		}
		if err != nil {
			return flinkui.Page{}, err
		}
		p.Body = append(p.Body, part.GetData()...)
	}

	return flinkui.Page{}, failure(connect.CodeResourceExhausted, "Flink's answer is larger than %d MiB", feed.MaxPage>>20)
}

// recordReading writes an audit record, unless a recent one covers this caller and job.
func (s *inspector) recordReading(ctx context.Context, t target) error {
	r := reading{whoIs(ctx), t.job.UID}
	s.links.mu.Lock()
	defer s.links.mu.Unlock()
	if at, ok := s.links.audited.Get(r); ok && time.Since(at) < linkLife {
		return nil
	}
	if err := s.record(ctx, t, "job.flink-ui", ""); err != nil {
		return err
	}
	s.links.audited.Add(r, time.Now())

	return nil
}
