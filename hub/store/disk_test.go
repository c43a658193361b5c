package store

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

func TestADiskThatFillsIsToldOnceAtEachStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var free atomic.Uint64
		var log bytes.Buffer
		free.Store(1 << 40)
		registry := prometheus.NewRegistry()
		s := start(t, Options{
			Dir: t.TempDir(), Init: true, Registerer: registry, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			faults: faults{free: func(string) (uint64, error) { return free.Load(), nil }},
		})
		defer s.stop(t)
		for _, step := range []struct {
			free    uint64
			line    string
			refuses bool
		}{
			{256 << 20, `WARN msg="the hub will soon refuse changes" why="The hub's disk is almost full: 256 MiB are free`, false}, // the store's size counts too
			{64 << 20, "", false},
			{63 << 20, `ERROR msg="the hub refuses changes" why="The hub's disk is full`, true},
			{1 << 30, "has room again", false},
		} {
			synctest.Wait()
			log.Reset()
			free.Store(step.free)
			time.Sleep(3 * checkDiskEvery)
			synctest.Wait()
			if got := log.String(); !strings.Contains(got, step.line) || strings.Count(got, "\n") != min(len(step.line), 1) {
				t.Errorf("%d MiB free: the log has %q, want %q alone", step.free>>20, got, step.line)
			}
			families, err := registry.Gather()
			if err != nil {
				t.Fatal(err)
			}
			gauges := map[string]float64{}
			for _, f := range families {
				gauges[strings.TrimPrefix(f.GetName(), "waterwheel_hub_store_")] = f.GetMetric()[0].GetGauge().GetValue()
			}
			if gauges["free_bytes"] != float64(step.free) || gauges["size_bytes"] == 0 || gauges["low_free_bytes"] != 256<<20+gauges["size_bytes"] {
				t.Errorf("%d MiB free: %v", step.free>>20, gauges)
			}
			_, err = s.Write(t.Context(), who, func(txn *Txn) error { txn.PutTenant(Tenant{Name: "x"}); return nil })
			if alerts := gauges["free_bytes"] < gauges["min_free_bytes"]; errors.Is(err, ErrNoSpace) != step.refuses || alerts != step.refuses {
				t.Errorf("%d MiB free: the write got %v, and the gauges are %v", step.free>>20, err, gauges)
			}
		}
	})
}

func TestAnOutageNamesItsCauseAndNoServer(t *testing.T) {
	for cause, err := range map[string]error{
		"read_only": postgres.ErrReadOnly, "no_standby": postgres.ErrNoStandby, "no_commit": postgres.ErrNoCommit,
		"empty": postgres.ErrEmpty, "unreachable": errors.New("connection refused"),
	} {
		outage := OutageOf(fmt.Errorf("database at db.internal: %w", err))
		if outage.Cause != cause || outage.Remedy == "" || strings.Contains(outage.Message(), "db.internal") {
			t.Errorf("%v: %+v, want the cause %s", err, outage, cause)
		}
	}
}
