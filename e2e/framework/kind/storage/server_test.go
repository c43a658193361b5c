package storage

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// standIn makes this test's binary serve as the gateway would, told by the same
// arguments and environment.
const standIn = "STORAGE_TEST_STAND_IN"

func TestMain(m *testing.M) {
	if how := os.Getenv(standIn); how != "" && len(os.Args) > 2 && os.Args[1] == "--port" {
		serve(how, os.Args[2])
		return
	}
	os.Exit(m.Run())
}

func serve(how, address string) {
	fmt.Fprintln(os.Stderr, "starting")
	if how == "broken" {
		fmt.Fprintln(os.Stderr, "no space left")
		os.Exit(1)
	}
	http.HandleFunc(healthPath, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, os.Getenv("ROOT_ACCESS_KEY_ID"), " ", os.Getenv("ROOT_SECRET_ACCESS_KEY"))
	})
	fmt.Fprintln(os.Stderr, http.ListenAndServe(address, nil))
}

func startStandIn(t *testing.T, dir string) *Server {
	t.Helper()
	t.Setenv(standIn, "works")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s, err := Start(t.Context(), Options{Dir: dir, Host: "127.0.0.1", Binary: self, Buckets: []string{"state", "out"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return s
}

func TestTheServerIsFoundAgainInItsDirectory(t *testing.T) {
	dir := t.TempDir()
	first := startStandIn(t, dir)
	if first.Credentials() == (Credentials{}) || len(first.Credentials().SecretKey) < 32 {
		t.Errorf("credentials: %+v", first.Credentials())
	}
	for _, bucket := range []string{"state", "out"} {
		if st, err := os.Stat(filepath.Join(dir, "data", bucket)); err != nil || !st.IsDir() {
			t.Errorf("bucket %s: %v", bucket, err)
		}
	}
	second := startStandIn(t, dir)
	if first.state != second.state {
		t.Errorf("a running server was not taken as it is: %+v, then %+v", first.state, second.state)
	}
	attached, err := Attach(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := attached.Stop(t.Context()); err != nil || first.state.Process.alive() {
		t.Errorf("stopped by another: %v, alive=%t", err, first.state.Process.alive())
	}
	third := startStandIn(t, dir)
	if third.Endpoint() != first.Endpoint() || third.Credentials() != first.Credentials() {
		t.Error("a server that came back has another address or other credentials")
	}
	if st, err := os.Stat(stateFile(dir)); err != nil || st.Mode().Perm() != 0o600 {
		t.Errorf("the file with the secret key: %v, %v", st.Mode(), err)
	}
	if _, err := Start(t.Context(), Options{Dir: dir, Host: "127.0.0.2"}); err == nil || !strings.Contains(err.Error(), first.state.Address) {
		t.Errorf("a move to another address: %v", err)
	}
}

func TestWorldsDoNotShareCredentials(t *testing.T) {
	a, b := startStandIn(t, t.TempDir()), startStandIn(t, t.TempDir())
	if a.Credentials().AccessKey == b.Credentials().AccessKey || a.Credentials().SecretKey == b.Credentials().SecretKey {
		t.Error("two servers have one key")
	}
}

func TestNothingIsThereToAttachTo(t *testing.T) {
	if _, err := Attach(t.TempDir(), nil); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

func TestUnreachableRefusesAndReachableAnswers(t *testing.T) {
	s := startStandIn(t, t.TempDir())
	for range 2 { // twice is as once
		if err := s.Unreachable(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if conn, err := net.Dial("tcp", s.state.Address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("connected to %v, %v; want it refused", conn, err)
	}
	for range 2 {
		if err := s.Reachable(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.answers(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestAServerThatEndsSaysItsLastWords(t *testing.T) {
	t.Setenv(standIn, "broken")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	_, err = Start(t.Context(), Options{Dir: t.TempDir(), Host: "127.0.0.1", Binary: self})
	if err == nil || !strings.HasSuffix(err.Error(), "it ended: no space left") {
		t.Errorf("got %v", err)
	}
}

func TestAnotherProcessOfThatNumberIsLeftAlone(t *testing.T) {
	p := process{PID: os.Getpid(), Start: "1"}
	if p.alive() {
		t.Error("taken for this one")
	}
	if err := p.signal(syscall.SIGKILL); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("got %v", err)
	}
	if (process{}).alive() {
		t.Error("none is alive")
	}
}

func TestSettingsAreThoseThatFlinkNeeds(t *testing.T) {
	s := &Server{state: state{Address: "10.0.0.1:7070"}}
	got := s.Settings()
	if got["s3.endpoint"] != "http://10.0.0.1:7070" || got["s3.path.style.access"] != "true" || got["s3.directory.marker.retention"] != "keep" {
		t.Errorf("got %v", got)
	}
}

func TestOnlyAPlaceInABucketHasAPath(t *testing.T) {
	s := &Server{dir: "/s"}
	for uri, want := range map[string]string{"s3://b/x": "/s/data/b/x", "s3a://b/x/": "/s/data/b/x", "file:///x": "", "s3:///x": "", "s3://b/../../x": ""} {
		if got, err := s.Path(uri); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v", uri, got, err)
		}
	}
}
