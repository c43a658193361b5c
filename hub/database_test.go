package hub_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
)

// The hub's image has no temporary directory.
func TestNewKeysNeedNoDiskAndCanBeImported(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", filepath.Join(dir, "missing"))
	keys, err := hub.NewKeys("example.org")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := hub.ImportKeys(dir, keys); err != nil {
		t.Fatal(err)
	}
	if cfg, err := hub.LoadConfig(filepath.Join(dir, hub.ConfigFile)); err != nil || cfg.Dir != dir || cfg.TrustDomain != "example.org" {
		t.Errorf("%+v, %v", cfg, err)
	}
}

func TestAWrongDatabaseIsRefusedByItsFieldWithoutItsPassword(t *testing.T) {
	for want, database := range map[string]hub.Database{
		"database.urlFile: is required":         {Lease: time.Minute},
		"database.urlFile: is a URL":            {URLFile: "postgres://hub:hunter2@db/hub"},
		"database.lease: 10ms: must be 1s":      {URLFile: "url", Lease: 10 * time.Millisecond},
		`database.replicaHost: "a:1": must be `: {URLFile: "url", ReplicaHost: "a:1"},
	} {
		cfg := hub.DefaultConfig()
		cfg.Dir, cfg.Database = t.TempDir(), database
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want %s, got %v", want, err)
		}
	}
}

func TestNoHubStartsFromAStoreThatWasMovedToADatabase(t *testing.T) {
	cfg := hub.DefaultConfig()
	cfg.Dir = t.TempDir()
	if err := os.Mkdir(filepath.Join(cfg.Dir, "store.moved"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := hub.New(t.Context(), cfg, hub.Deps{}); err == nil || !strings.Contains(err.Error(), "was moved to PostgreSQL") {
		t.Errorf("got %v", err)
	}
}
