package hub_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// backup is one of a stopped hub, after a change of its store. Its orders have a MAC that is not the hub's.
func (p *place) backup(change func(*store.Txn)) []byte {
	p.t.Helper()
	ctx, stop := context.WithCancel(p.t.Context())
	s, err := store.Open(ctx, store.Options{Dir: filepath.Join(p.cfg.Dir, "store"), MAC: func(store.FeedRow) []byte { return []byte("other") }})
	if err != nil {
		p.t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	_, written := s.Write(ctx, store.Audit{Who: "test", Verb: "test"}, func(txn *store.Txn) error {
		change(txn)

		return nil
	})
	file := filepath.Join(p.t.TempDir(), "backup")
	_, copied := s.Backup(ctx, file)
	stop()
	content, read := os.ReadFile(file)
	if err := errors.Join(written, copied, read, <-ended, s.Close()); err != nil {
		p.t.Fatal(err)
	}

	return content
}

func TestARestoreDoubtsClustersDrainsAndTokens(t *testing.T) {
	p := newPlace(t)
	backup := p.backup(func(txn *store.Txn) {
		txn.PutCluster(store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterJoined, Drain: &store.Drain{AtOnce: 1}})
		txn.PutToken(store.Token{Hash: "unused", ClusterUID: "c1"})
	})
	info, err := hub.Restore(t.Context(), p.cfg.Dir, bytes.NewReader(backup))
	if err != nil || info.Clusters != 1 || info.PreviousDir == "" {
		t.Fatalf("%+v, %v", info, err)
	}
	p.backup(func(txn *store.Txn) {
		if c, _ := txn.Cluster("c1"); !c.Awaited() || !c.Drain.Paused || len(txn.TokensOf("c1")) > 0 {
			t.Errorf("the cluster is %+v, with the tokens %v", c, txn.TokensOf("c1"))
		}
	})
}

func TestARefusedRestoreChangesNothing(t *testing.T) {
	p := newPlace(t)
	good := p.backup(func(*store.Txn) {})
	others := newPlace(t).backup(func(txn *store.Txn) {
		txn.PutCluster(store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterJoined})
		txn.PutAssignment(flink.Assignment{JobUID: "j", ClusterUID: "c1", Term: 1})
		txn.PutOrder(store.FeedRow{ClusterUID: "c1", UID: "j", Term: 1})
	})
	_, stop := p.run()
	defer stop()
	files := func() (names []string) {
		filepath.WalkDir(p.cfg.Dir, func(name string, _ fs.DirEntry, _ error) error {
			names = append(names, name)

			return nil
		})

		return names
	}
	before := files()
	for _, c := range []struct {
		dir    string
		backup []byte
		want   string
	}{
		{p.cfg.Dir, good, "stop it first"},
		{p.cfg.Dir, good[:len(good)/2], "no complete backup"},
		{p.cfg.Dir, nil, "no complete backup"},
		{p.cfg.Dir, []byte("apiVersion: v1"), "no complete backup"},
		{p.cfg.Dir, others, "belongs to another hub"},
		{t.TempDir(), good, "waterwheel-hub keys import"},
	} {
		if _, err := hub.Restore(t.Context(), c.dir, bytes.NewReader(c.backup)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v, want %q", err, c.want)
		}
		if after := files(); !slices.Equal(after, before) {
			t.Errorf("%s: the hub has %q, and had %q", c.want, after, before)
		}
	}
}

func TestKeysGoOnlyIntoAnEmptyDirectory(t *testing.T) {
	p, dir := newPlace(t), filepath.Join(t.TempDir(), "new")
	keys, err := hub.ExportKeys(p.cfg.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := hub.ImportKeys(dir, keys[:len(keys)/3]); err == nil || !strings.Contains(err.Error(), "the whole output") {
		t.Errorf("a part of the keys: %v", err)
	}
	if _, err := hub.ImportKeys(newPlace(t).cfg.Dir, keys); err == nil || !strings.Contains(err.Error(), "another hub") {
		t.Errorf("into another hub: %v", err)
	}
	for _, want := range []bool{true, false} {
		if changed, err := hub.ImportKeys(dir, keys); err != nil || changed != want {
			t.Fatalf("changed %t, %v; want %t", changed, err, want)
		}
	}
	cfg, err := hub.LoadConfig(filepath.Join(dir, hub.ConfigFile))
	if err != nil || cfg.Dir != dir || cfg.TrustDomain != "td" {
		t.Fatalf("%+v, %v", cfg, err)
	}
	if _, err := hub.Exists(cfg); err == nil || !strings.Contains(err.Error(), "waterwheel-hub restore") {
		t.Errorf("init beside keys without a store: %v", err)
	}
}

func TestAWrongScheduleIsRefused(t *testing.T) {
	cfg := hub.DefaultConfig()
	cfg.Dir, cfg.Backup = "dir", hub.Backup{Every: time.Second, Keep: -1}
	for _, want := range []string{"backup.dir: is required", "backup.every: 1s: must be at least 1m", "backup.keep: -1"} {
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
