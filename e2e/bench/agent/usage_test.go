//go:build apiserver

package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	whole "github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
)

// Variables of an agent that is measured, beside childConfig.
const (
	childFlink = "WATERWHEEL_BENCH_FLINK" // the address of all JobManagers
	childUsage = "WATERWHEEL_BENCH_USAGE" // where it tells its usage, and serves Go's profiles
)

// usage is what the agent's process holds.
type usage struct {
	Heap              int64 // bytes that a collection leaves
	Resident          int64 // bytes before that collection
	Goroutines, Files int
	CPU               time.Duration
}

func (u usage) String() string {
	return fmt.Sprintf("heap_mib=%.1f resident_mib=%d goroutines=%d files=%d", float64(u.Heap)/(1<<20), u.Resident>>20, u.Goroutines, u.Files)
}

func serveUsage(w http.ResponseWriter, _ *http.Request) {
	u := usage{Resident: process.RSS(os.Getpid()), CPU: process.CPU(os.Getpid()), Goroutines: runtime.NumGoroutine()}
	files, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	runtime.GC()
	runtime.GC() // a sync.Pool outlasts one
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	u.Heap, u.Files = int64(memory.HeapAlloc), len(files)
	w.Write(text(u))
}

// serveMeasured is the agent as its command runs it, except that it finds all JobManagers at one address.
func serveMeasured(file string) error {
	cfg, err := whole.LoadConfig(file)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", os.Getenv(childUsage))
	if err != nil {
		return err
	}
	pages := http.NewServeMux()
	pages.HandleFunc("/usage", serveUsage)
	pages.HandleFunc("/debug/pprof/", pprof.Index)
	pages.HandleFunc("/debug/pprof/profile", pprof.Profile)
	go http.Serve(listener, pages)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, os.Getenv(childFlink))
	}
	return errors.Join(whole.Serve(ctx, cfg, whole.Deps{Logger: slog.Default(), DialFlink: dial}), listener.Close())
}
