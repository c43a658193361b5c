package hub

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/hub/backup"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// downloadDir holds the copy that an admin asked for, while it is written.
const downloadDir = ".download"

// newDownloads removes what a killed hub has left of a copy.
func (h *Hub) newDownloads() *backup.Downloads {
	scratch := filepath.Join(h.cfg.Dir, downloadDir)
	if h.cfg.Database.isSet() { // replicas may share their directory, and it may be small
		scratch = filepath.Join(os.TempDir(), "waterwheel-download-"+rand.Text())
	}
	if err := os.RemoveAll(scratch); err != nil {
		h.log.Warn("cannot remove an unfinished backup", telemetry.Err(err))
	}

	return &backup.Downloads{Scratch: scratch, Write: h.store.Backup}
}

// newSchedule is the task that writes scheduled backups; nil: none are configured.
func (h *Hub) newSchedule(registry prometheus.Registerer) func(context.Context) error {
	cfg := h.cfg.Backup
	if cfg.Dir == "" {
		return nil
	}
	newest := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "waterwheel_hub_backup_timestamp_seconds", Help: "When the newest scheduled backup was written; 0 if there is none.",
	})
	every := prometheus.NewGauge(prometheus.GaugeOpts{Name: "waterwheel_hub_backup_interval_seconds", Help: "How often a backup is due."})
	every.Set(cfg.every().Seconds())
	registry.MustRegister(newest, every)

	return backup.Schedule{
		Dir: cfg.Dir, Every: cfg.every(), Keep: cfg.keep(), Hub: h.authority.Pin(), Write: h.store.Backup, Logger: h.log,
		Newest: func(at time.Time) { newest.Set(float64(at.Unix())) },
	}.Run
}
