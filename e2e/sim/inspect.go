package sim

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// Print has all TaskManagers print lines.
func (p *Place) Print(lines ...string) {
	defer p.Storage.lock()()
	p.printed = append(p.printed, lines...)
}

// Readers counts the logs that are being read.
func (p *Place) Readers() int {
	defer p.Storage.lock()()
	return p.readers
}

// Pages are the paths that Flink was asked for.
func (p *Place) Pages() []string {
	defer p.Storage.lock()()
	return slices.Clone(p.pages)
}

// Logs lists those of a job: each JobManager has logged its start, and one TaskManager has all that was printed.
func (p *Place) Logs(_ context.Context, uid string) (logs []joblog.Log, _ error) {
	defer p.Storage.lock()()
	for r, c := range p.runs {
		for n := 0; n < 2 && r.UID == uid; n++ {
			l := joblog.Log{Run: r, TaskManager: n, ID: "tm-0", Read: func(ctx context.Context, tail int, follow bool, w io.Writer) error {
				return p.read(ctx, c, n, tail, follow, w)
			}}
			if c.ended {
				l.End = joblog.Exited(c.started, 137)
			}
			logs = append(logs, l)
		}
	}
	return logs, nil
}

func (p *Place) read(ctx context.Context, c *cluster, n, tail int, follow bool, w io.Writer) error {
	look := func(readers int) (lines []string, ended bool) {
		defer p.Storage.lock()()
		if p.readers += readers; n == 0 {
			return []string{fmt.Sprintf("run %s has started", c.launch.Run)}, c.ended
		}
		return p.printed, c.ended
	}
	lines, ended := look(1)
	defer look(-1)
	for from := max(len(lines)-tail, 0); ; lines, ended = look(0) {
		for ; from < len(lines); from++ {
			if _, err := io.WriteString(w, lines[from]+"\n"); err != nil {
				return err
			}
		}
		if ended || !follow {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

// Page answers with a large script, or with options that have the secret of the place's fault.
func (r REST) Page(_ context.Context, endpoint, path string) (status int, contentType string, body []byte, err error) {
	err = r.call(endpoint, func(*cluster) error {
		r.place.pages = append(r.place.pages, path)
		contentType, body = "application/json", fmt.Appendf(nil, `[{"key":"greeting","value":"hello %s"}]`, r.place.fault.Secret)
		if strings.HasSuffix(path, ".js") {
			contentType, body = "text/javascript", make([]byte, 1<<20)
		}
		return nil
	})
	return http.StatusOK, contentType, body, err
}

// bearer sends a token with each request.
type bearer struct {
	token string
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.token != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	return b.next.RoundTrip(r)
}

// As calls the hub with a token. Without one it is the admin.
func (w *World) As(token string) (*connect.Client, *http.Client) {
	web := &http.Client{Transport: bearer{token, w.transport}}
	return w.newClient(web), web
}
