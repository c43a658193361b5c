package access

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// vendor is a running hub. Its first admin is root.
type vendor struct {
	t    testing.TB
	cfg  hub.Config
	addr string
	dir  string // for the test's files
	root string // file of contexts
	log  lockedBuffer
	stop func()
}

type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.text.String()
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func read(tb testing.TB, name string) string {
	tb.Helper()
	text, err := os.ReadFile(name)
	check(tb, err)

	return string(text)
}

// eventually asks until the answer is yes.
func eventually(tb testing.TB, what string, done func() bool) {
	tb.Helper()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(2 * time.Minute); !done(); <-tick.C {
		if time.Now().After(end) {
			tb.Fatalf("still waiting for %s", what)
		}
	}
}

func newVendor(tb testing.TB, change ...func(*hub.Config)) *vendor {
	tb.Helper()
	v := &vendor{t: tb, cfg: hub.DefaultConfig(), dir: tb.TempDir()}
	v.cfg.Dir, v.cfg.TrustDomain = filepath.Join(v.dir, "hub"), "td"
	v.cfg.Agents.Listen, v.cfg.Admin.Listen, v.cfg.Metrics.Listen = "127.0.0.1:0", "127.0.0.1:0", ""
	_, files, err := hub.Init(tb.Context(), v.cfg, "root", slog.New(slog.DiscardHandler))
	check(tb, err)
	for _, c := range change {
		c(&v.cfg)
	}
	v.start()
	v.root = v.contextOf(files)

	return v
}

func (v *vendor) start() {
	v.t.Helper()
	h, err := hub.New(v.t.Context(), v.cfg, hub.Deps{Logger: slog.New(slog.NewTextHandler(&v.log, nil)), Registry: telemetry.NewRegistry("test")})
	check(v.t, err)
	v.addr, v.cfg.Admin.Listen = h.AdminAddr(), h.AdminAddr()
	ctx, cancel := context.WithCancel(v.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- h.Run(ctx) }()
	v.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			v.t.Error(err)
		}
	})
	v.t.Cleanup(v.stop)
}

func (v *vendor) path(name string) string { return filepath.Join(v.dir, name) }
func (v *vendor) caFile() string          { return filepath.Join(v.cfg.Dir, "admin", "root", "ca.pem") }

// contextOf writes a file of contexts for an admin's directory.
func (v *vendor) contextOf(files string) string {
	v.t.Helper()
	config := v.path(filepath.Base(files) + ".yaml")
	v.must(config, fmt.Sprintf("config set-context hub --hub %s --identity %s", v.addr, files))

	return config
}

// command prepares a command line with a file of contexts. It writes results and errors to out.
func (v *vendor) command(config, line string, out io.Writer) func() error {
	v.t.Setenv("WATERWHEEL_CONFIG", config)
	root := cli.New("test")
	root.SetArgs(strings.Fields(line))
	root.SetOut(out)
	root.SetErr(out)

	return func() error { return root.ExecuteContext(v.t.Context()) }
}

func (v *vendor) must(config, line string) string {
	v.t.Helper()
	var out strings.Builder
	if err := v.command(config, line, &out)(); err != nil {
		v.t.Fatalf("waterwheel %s: %v\n%s", line, err, &out)
	}

	return out.String()
}

// says runs a command that must succeed and print a text.
func (v *vendor) says(config, line, want string) string {
	v.t.Helper()
	out := v.must(config, line)
	if !strings.Contains(out, want) {
		v.t.Errorf("waterwheel %s: no %q in\n%s", line, want, out)
	}

	return out
}

// refused runs a command that must fail with a text, and returns all that it said.
func (v *vendor) refused(config, line, want string) string {
	v.t.Helper()
	var out strings.Builder
	err := v.command(config, line, &out)()
	said := fmt.Sprint(out.String(), err)
	if err == nil || !strings.Contains(said, want) {
		v.t.Errorf("waterwheel %s: want an error with %q, got %s", line, want, said)
	}

	return said
}

// token creates one as the caller of a file of contexts, and returns its own file.
func (v *vendor) token(by, name, flags string) string {
	v.t.Helper()
	file := filepath.Join(v.t.TempDir(), name+".yaml")
	v.must(by, fmt.Sprintf("token create %s %s --out %s", name, flags, file))

	return file
}

func (v *vendor) secretOf(config string) string {
	v.t.Helper()
	cfg, err := cli.LoadConfig(config)
	check(v.t, err)

	return cfg.Contexts[0].Token
}

// customer creates a tenant with its own cluster.
func (v *vendor) customer(name string) {
	v.t.Helper()
	v.must(v.root, "tenant create "+name)
	v.must(v.root, fmt.Sprintf("cluster invite %s-1 --tenants %[1]s", name))
}

// manifest writes a job. where is its cluster or placement, as YAML.
func (v *vendor) manifest(name, where string) string {
	v.t.Helper()
	file := filepath.Join(v.t.TempDir(), "job.yaml")
	check(v.t, os.WriteFile(file, fmt.Appendf(nil, `apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec: {%s, flinkVersion: "2.3", jar: {uri: "local:///opt/flink/usrlib/job.jar"}}
`, name, where), 0o600))

	return file
}

// caller calls the API as curl does, on one connection.
type caller struct {
	t      testing.TB
	client *http.Client
	addr   string
	bearer string
}

// caller has a token, or the certificate of an admin's directory, or neither.
func (v *vendor) caller(bearer, files string) caller {
	v.t.Helper()
	roots, err := identity.DecodeCertificates([]byte(read(v.t, v.caFile())))
	check(v.t, err)
	config := &tls.Config{RootCAs: identity.Pool(roots...), MinVersion: tls.VersionTLS13}
	if files != "" {
		cert, err := tls.LoadX509KeyPair(filepath.Join(files, "cert.pem"), filepath.Join(files, "key.pem"))
		check(v.t, err)
		config.Certificates = []tls.Certificate{cert}
	}
	transport := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}
	v.t.Cleanup(transport.CloseIdleConnections)

	return caller{v.t, &http.Client{Transport: transport}, v.addr, bearer}
}

func (c caller) post(ctx context.Context, method, contentType string, body io.Reader) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+c.addr+"/waterwheel.admin.v1."+method, body)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", contentType)
	if c.bearer != "" {
		req.Header.Set("Authorization", "Bearer "+c.bearer)
	}
	resp, err := c.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	if strings.HasSuffix(method, "/WatchJobs") { // it never ends by itself
		return firstMessage(resp.Body)
	}

	return io.ReadAll(resp.Body)
}

func firstMessage(stream io.Reader) ([]byte, error) {
	head := make([]byte, 5)
	if _, err := io.ReadFull(stream, head); err != nil {
		return nil, err
	}
	message, err := io.ReadAll(io.LimitReader(stream, int64(binary.BigEndian.Uint32(head[1:]))))

	return bytes.Join([][]byte{head, message}, nil), err
}

// call returns the answer to a request in JSON.
func (c caller) call(method, request string) string {
	c.t.Helper()
	answer, err := c.post(c.t.Context(), method, "application/json", strings.NewReader(request))
	check(c.t, err)

	return string(answer)
}

// stream returns the last message of a stream, which has its error.
func (c caller) stream(method, request string) string {
	c.t.Helper()
	body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
	all, err := c.post(c.t.Context(), method, "application/connect+json", bytes.NewReader(body))
	check(c.t, err)
	var last []byte
	for len(all) >= 5 {
		end := 5 + int(binary.BigEndian.Uint32(all[1:]))
		last, all = all[5:end], all[end:]
	}

	return string(last)
}

// codeOf is the code of an answer, of a stream's end, or of the first job in ApplyJobs.
func codeOf(tb testing.TB, answer string) string {
	tb.Helper()
	type coded struct{ Code string }
	var got struct {
		coded
		Error   coded
		Answers []struct{ Refusal coded }
	}
	if err := json.Unmarshal([]byte(answer), &got); err != nil {
		tb.Fatalf("%q: %v", answer, err)
	}
	if len(got.Answers) > 0 {
		got.coded = got.Answers[0].Refusal
	}
	if code := got.Code + got.Error.Code; code != "" {
		return code
	}

	return "ok"
}
