package emulator

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// Bucket is the bucket or container that each server has.
const Bucket = "state"

// Server is what Flink needs to use one.
type Server struct {
	Root     string            // the bucket's address, such as gs://state
	Settings map[string]string // for Flink
	Env      []string          // for Flink's processes
}

// Front sees each request before the server does, and may answer it. Nil lets all pass.
type Front func(server http.Handler) http.Handler

// Serve returns the host and port at which a handler answers, behind a front.
func Serve(t *testing.T, handler http.Handler, front Front) string {
	t.Helper()
	if front != nil {
		handler = front(handler)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// Proxy forwards requests to a host and port. It keeps their Host header, which signatures cover.
func Proxy(address string) http.Handler {
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	forward.Transport = &http.Transport{DisableCompression: true, DisableKeepAlives: true}
	return forward
}

// HostsFlag is a flag for Java with which it resolves the names of these servers, and no other. So a client that ignores its
// endpoint fails.
func HostsFlag(t *testing.T) string {
	t.Helper()
	host, err := os.Hostname()
	check(t, err)
	return "-Djdk.net.hosts.file=" + writeFile(t, "hosts", []byte("127.0.0.1 localhost "+BlobHost+" "+DataLakeHost+" "+host+"\n"))
}

func writeFile(t *testing.T, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	check(t, os.WriteFile(path, content, 0o600))
	return path
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
