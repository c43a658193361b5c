package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// serve is a hub on loopback with real TLS; it returns its address.
func serve(t *testing.T, f *fakeHub, authority *identitytest.Authority, check func(identity.Peer) error) string {
	t.Helper()
	server := connect.NewServer()
	adminv1connect.RegisterJobServiceHandler(server, f)
	adminv1connect.RegisterClusterServiceHandler(server, f)
	mux := http.NewServeMux()
	connecthttp.Mount(mux, server)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0), TLSConfig: identity.ServerTLS(identity.Server{
		Source: authority.Source(authority.Hub(time.Hour)), TrustDomain: "example.org", Check: check, NextProtos: []string{"h2", "http/1.1"},
	})}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = srv.ServeTLS(listener, "", "")
	}()
	t.Cleanup(func() {
		_ = srv.Close()
		<-ended
	})
	return listener.Addr().String()
}

// admin writes the files of an admin, as a hub does, and returns their directory.
func admin(t *testing.T, authority *identitytest.Authority, roots *identitytest.Authority, life time.Duration) string {
	t.Helper()
	dir := t.TempDir()
	cert := authority.Admin("jo", life)
	key, err := identity.EncodeKey(cert.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"key.pem": key, "cert.pem": identity.EncodeCertificates(cert.Leaf), "ca.pem": identity.EncodeCertificates(roots.Root),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// process runs a command line as the process would.
func process(ctx context.Context, args ...string) result {
	var out, errs bytes.Buffer
	root := New("test")
	root.SetOut(&out)
	root.SetErr(&errs)
	code := execute(ctx, root, args)
	return result{code, out.String(), errs.String()}
}

func TestContextsLeadToAHubOverMutualTLS(t *testing.T) {
	t.Setenv(configVariable, filepath.Join(t.TempDir(), "deep", "config.yaml"))
	authority := identitytest.New(t, "example.org")
	address := serve(t, &fakeHub{jobs: sampleJobs()}, authority, func(identity.Peer) error { return nil })
	dir := admin(t, authority, authority, time.Hour)

	got := process(t.Context(), "config", "set-context", "here", "--hub", address, "--identity", dir)
	if got.code != ExitOK {
		t.Fatal(got.err)
	}
	got = process(t.Context(), "get", "jobs")
	if got.code != ExitOK || !strings.Contains(got.out, "clicks") {
		t.Fatalf("exit %d: %s%s", got.code, got.out, got.err)
	}
	if got := process(t.Context(), "get", "job", "nope"); got.code != ExitNotFound {
		t.Errorf("an error over the network: exit %d: %s", got.code, got.err)
	}
}

func TestTroubleWithTheHubIsNamedWithWhatToDo(t *testing.T) {
	t.Setenv(configVariable, filepath.Join(t.TempDir(), "config.yaml"))
	authority, stranger := identitytest.New(t, "example.org"), identitytest.New(t, "example.org")
	refuse := func(identity.Peer) error { return os.ErrPermission }
	const nobody = "127.0.0.1:1" // a port that nobody is given by chance
	open := serve(t, &fakeHub{}, authority, func(identity.Peer) error { return nil })
	for name, tc := range map[string]struct {
		address, dir string
		code         int
		says         []string
	}{
		"nobody there":  {nobody, admin(t, authority, authority, time.Hour), ExitUnreachable, []string{nobody, "connection refused", "check that it is running"}},
		"another's hub": {open, admin(t, stranger, stranger, time.Hour), ExitError, []string{open, "is not the hub of context"}},
		"my own kind":   {open, admin(t, stranger, authority, time.Hour), ExitError, []string{open, "refused the certificate"}},
		"not let in":    {serve(t, &fakeHub{}, authority, refuse), admin(t, authority, authority, time.Hour), ExitError, []string{"refused the certificate"}},
		"ended":         {open, admin(t, authority, authority, -30*time.Second), ExitError, []string{"expired", "get a new one"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := process(t.Context(), "config", "set-context", "x", "--hub", tc.address, "--identity", tc.dir, "--use"); got.code != ExitOK {
				t.Fatal(got.err)
			}
			start := time.Now()
			got := process(t.Context(), "get", "jobs")
			for _, s := range tc.says {
				if !strings.Contains(got.err, s) {
					t.Errorf("%q is not in: %s", s, got.err)
				}
			}
			if got.code != tc.code || strings.Count(got.err, "\n") != 1 || time.Since(start) > 30*time.Second {
				t.Errorf("exit %d, want %d, after %s: %s", got.code, tc.code, time.Since(start), got.err)
			}
		})
	}
}

// broken is a connection on which every call fails in one way.
type broken struct{ err error }

func (b broken) RoundTrip(*http.Request) (*http.Response, error) { return nil, b.err }

func (b broken) hub() *hub {
	return newHub(connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: b}, "https://hub:7444")))
}

// loginPage is a proxy that answers each call with a page of its own.
type loginPage struct{}

func (loginPage) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"text/html"}}, Body: http.NoBody}, nil
}

func TestAPageOfAProxyIsNoAnswerOfTheHub(t *testing.T) {
	h := newHub(connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: loginPage{}}, "https://hub:7444")))
	_, err := h.job(t.Context(), "clicks")
	var said strings.Builder
	if code := report(&said, h.explain(t.Context(), err)); code != ExitUnreachable || !strings.Contains(said.String(), "text/html") {
		t.Errorf("exit %d: %s", code, &said)
	}
}

// headers keeps those of the last request and answers nothing.
type headers struct{ http.Header }

func (h *headers) RoundTrip(r *http.Request) (*http.Response, error) {
	h.Header = r.Header
	return nil, io.ErrUnexpectedEOF
}

func TestAChangeBelongsToTheTraceOfItsCaller(t *testing.T) {
	seen := new(headers)
	h := newHub(connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: seen}, "https://hub:7444"), writes))
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	for _, tc := range []struct{ parent, state, sentParent, sentState string }{
		{"", "a=b", "", ""},
		{parent, "a=b", parent, "a=b"},
		{parent, "a=\nb", parent, ""},
		{"build 7\r\n", "", "", ""},
	} {
		t.Setenv("TRACEPARENT", tc.parent)
		t.Setenv("TRACESTATE", tc.state)
		if _, err := h.jobs.RestartJob(t.Context(), new(adminv1.RestartJobRequest)); err == nil {
			t.Error("answered")
		}
		if p, s := seen.Get("Traceparent"), seen.Get("Tracestate"); p != tc.sentParent || s != tc.sentState {
			t.Errorf("%q, %q: sent %q, %q", tc.parent, tc.state, p, s)
		}
	}
}

func TestABrokenConnectionPassesAndARefusedCertificateStays(t *testing.T) {
	onRead := func(err error) error { return &net.OpError{Op: "read", Net: "tcp", Err: err} }
	for _, tc := range []struct {
		err  error
		want bool
	}{
		{onRead(syscall.ECONNRESET), true},
		{onRead(syscall.EPIPE), true},
		{onRead(syscall.ECONNREFUSED), true},
		{io.ErrUnexpectedEOF, true},
		{errors.New("http2: client connection lost"), true},
		{fmt.Errorf("%w: signed by nobody", identity.ErrUntrusted), false},
		{onRead(errors.New("remote error: tls: expired certificate")), false},
	} {
		if _, err := (broken{tc.err}).hub().job(t.Context(), "clicks"); passing(err) != tc.want {
			t.Errorf("%v: passing %v, want %v", err, !tc.want, tc.want)
		}
	}
}

func TestAWriteWhoseAnswerIsLostMayHaveHappened(t *testing.T) {
	t.Setenv(configVariable, filepath.Join(t.TempDir(), "config.yaml"))
	authority := identitytest.New(t, "example.org")
	f := &fakeHub{jobs: sampleJobs(), fail: func(call string) error {
		if call == "GetJob" {
			return nil
		}
		panic(http.ErrAbortHandler) // the server ends the stream without a word
	}}
	address := serve(t, f, authority, func(identity.Peer) error { return nil })
	if got := process(t.Context(), "config", "set-context", "x", "--hub", address, "--identity", admin(t, authority, authority, time.Hour)); got.code != ExitOK {
		t.Fatal(got.err)
	}
	const unsure = "may or may not have"
	for line, want := range map[string]string{"restart clicks": unsure, "apply -f -": "stdin: job/fresh: the hub at " + address, "get jobs": "cannot reach the hub"} {
		got := piped(t.Context(), goodManifest, strings.Fields(line)...)
		if got.code != ExitUnreachable || !strings.Contains(got.err, want) || strings.Contains(got.err, unsure) != (line != "get jobs") {
			t.Errorf("%s: exit %d: %s", line, got.code, got.err)
		}
	}
	if got := process(t.Context(), "config", "set-context", "x", "--hub", "127.0.0.1:1"); got.code != ExitOK {
		t.Fatal(got.err)
	}
	if got := process(t.Context(), "restart", "clicks"); got.code != ExitUnreachable || strings.Contains(got.err, unsure) {
		t.Errorf("nobody there: exit %d: %s", got.code, got.err)
	}
}

// A proxy's refusal is the reason; that the hub cannot be reached without the proxy is none.
func TestOnlyAReasonOfTLSTakesThePlaceOfWhatWasSeen(t *testing.T) {
	for _, tc := range []struct {
		knock error
		says  string
	}{
		{&net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}, "cannot reach the hub at hub:7444 (Forbidden)"},
		{nil, "cannot reach the hub at hub:7444 (Forbidden)"},
		{errors.New("remote error: tls: expired certificate"), "refused the certificate"},
	} {
		h := broken{errors.New("Forbidden")}.hub()
		h.server, h.knock = "hub:7444", func(context.Context) error { return tc.knock }
		_, err := h.job(t.Context(), "clicks")
		if got := h.explain(t.Context(), err); !strings.Contains(got.Error(), tc.says) {
			t.Errorf("knocked in vain with %v: %v", tc.knock, got)
		}
	}
}

func TestContextsAreKeptAsKubectlKeepsThem(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config.yaml")
	t.Setenv(configVariable, path)
	authority := identitytest.New(t, "example.org")
	dir := admin(t, authority, authority, time.Hour)
	run := func(want int, args ...string) string {
		t.Helper()
		got := process(t.Context(), append([]string{"config"}, args...)...)
		if got.code != want {
			t.Fatalf("%q: exit %d, want %d: %s", args, got.code, want, got.err)
		}
		return got.out + got.err
	}
	run(ExitUsage, "current-context")
	run(ExitUsage, "set-context", "a")
	run(ExitError, "set-context", "a", "--hub", "h:1", "--identity", t.TempDir())
	run(ExitOK, "set-context", "a", "--hub", "h:1", "--identity", dir)
	run(ExitOK, "set-context", "b", "--hub", "h:2", "--identity", dir, "--with-tenant", "team")
	if got := run(ExitOK, "current-context"); got != "a\n" {
		t.Errorf("the first context is not current: %q", got)
	}
	run(ExitOK, "use-context", "b")
	run(ExitOK, "set-context", "b", "--hub", "h:3") // the rest stays
	want := "CURRENT   NAME   HUB   TENANT\n-         a      h:1   default\n*         b      h:3   team\n"
	if got := run(ExitOK, "get-contexts"); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if got := run(ExitNotFound, "use-context", "bb"); !strings.Contains(got, `did you mean "b"?`) && !strings.Contains(got, `did you mean "a"?`) {
		t.Errorf("no near miss: %s", got)
	}
	run(ExitOK, "delete-context", "b")
	run(ExitUsage, "current-context")
	run(ExitNotFound, "delete-context", "b")
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("file: %v, %v", info.Mode(), err)
	}
	if err := os.WriteFile(path, []byte("contexts:\n- nam: a\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := run(ExitError, "get-contexts"); !strings.Contains(got, "nam") || !strings.Contains(got, path) {
		t.Errorf("an unknown field: %s", got)
	}
}

func TestPathsOfAContextAreRelativeToItsFile(t *testing.T) {
	authority := identitytest.New(t, "example.org")
	dir := admin(t, authority, authority, time.Hour)
	path := filepath.Join(dir, "config.yaml")
	text := "currentContext: dev\ncontexts:\n  - name: dev\n    hub: 127.0.0.1:1\n    caFile: \"ca.pem\"\n    certFile: cert.pem\n    keyFile: key.pem\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := LoadConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cfg.Find("")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := dial(cfg, c, time.Now()); err != nil {
		t.Error(err)
	}
	c.CAFile, c.CAData = "", "no PEM"
	if _, err := dial(cfg, c, time.Now()); err == nil {
		t.Error("roots without a certificate were taken")
	}
	c.Hub = "host"
	if _, err := dial(cfg, c, time.Now()); err == nil {
		t.Error("a hub without a port was taken")
	}
}
