//go:build apiserver

package agent

import (
	"cmp"
	"flag"
	"log"
	"os"
	"testing"
	"time"
)

var (
	jobCount = flag.Uint("jobs", 0, "number of jobs; default: 100 for Idle, 1000 for Converge, 300 for the others")
	duration = flag.Duration("duration", 10*time.Minute, "how long Idle counts requests")
)

func TestMain(m *testing.M) {
	file := os.Getenv(childConfig)
	if file == "" {
		os.Exit(Main(m))
	}
	serve := serveWhole
	if os.Getenv(childFlink) != "" {
		serve = serveMeasured
	}
	if err := serve(file); err != nil {
		log.Fatal(err)
	}
}

func BenchmarkIdle(b *testing.B) {
	if *duration <= 0 {
		b.Fatalf("-duration: %s: must be greater than 0", *duration)
	}
	for b.Loop() {
		Idle(b, int(cmp.Or(*jobCount, 100)), *duration)
	}
}

func BenchmarkConverge(b *testing.B) {
	for b.Loop() {
		Converge(b, int(cmp.Or(*jobCount, 1000)))
	}
}
