package sim

import (
	"context"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

// NewAdmin creates an admin on the hub's machine, and makes all further calls as that admin.
func (w *World) NewAdmin(name string) error {
	dir, err := hub.IssueAdmin(w.cfg, name)
	if err != nil {
		return err
	}
	w.transport.CloseIdleConnections()
	return w.connect(dir)
}

// RestoreInPlace ends the hub, replaces its store with a backup, and starts it again.
func (w *World) RestoreInPlace(ctx context.Context, backup string) error {
	if err := w.StopHub(); err != nil {
		return err
	}
	from, err := os.Open(backup)
	if err != nil {
		return err
	}
	defer from.Close()
	if _, err := hub.Restore(ctx, w.cfg.Dir, from); err != nil {
		return err
	}
	return w.StartHub(ctx)
}

// Prepare makes a member that is neither invited nor started.
func (w *World) Prepare(name string) (*Member, error) {
	dir := filepath.Join(w.Dir, name)
	m := &Member{Name: name, Link: NewLink(&w.agents), Place: NewPlace(), stop: func() error { return nil }, cfg: agent.Config{
		Hub: agent.HubConfig{Address: w.cfg.Agents.Advertise, TrustDomain: domain, TokenFile: filepath.Join(dir, "token")},
		Dir: dir, Listen: agent.NoListener, StateStorage: agent.StorageConfig{Root: "file:///state"},
		Runtime: agent.RuntimeConfig{Kind: "process", Flink: map[string]string{"1.20": "nowhere", "2.3": "nowhere"}},
	}}
	m.Place.seedFile = filepath.Join(dir, "sealing.key")
	w.Agents = append(w.Agents, m)
	return m, os.MkdirAll(dir, 0o700)
}

// UseWorkload has a member take its SVID from a Workload API from its next start on; the zero Config ends that.
func (m *Member) UseWorkload(api workload.Config, hubID string) {
	m.cfg.SPIFFE, m.cfg.Hub.SPIFFEID = api, hubID
}

// TrustAlso has a member trust these roots, in PEM, from its next start on. Later calls need no start.
func (m *Member) TrustAlso(roots string) error {
	m.cfg.Hub.CAFile = filepath.Join(m.cfg.Dir, "ca.pem")
	return os.WriteFile(m.cfg.Hub.CAFile, []byte(roots), 0o600)
}

// Wipe has a member that does not run lose its directory and its processes. Its new place has the settings of the old one.
func (m *Member) Wipe() error {
	old := m.Place
	old.KillAll()
	unlock := old.Storage.lock()
	m.Place = NewPlace()
	m.Place.Tools, m.Place.Fences, m.Place.Storage, m.Place.seedFile = old.Tools, old.Fences, old.Storage, old.seedFile
	m.Place.needsMemory, m.Place.images, m.Place.settings = old.needsMemory, old.images, old.settings
	unlock()
	if err := os.RemoveAll(m.cfg.Dir); err != nil {
		return err
	}
	return os.MkdirAll(m.cfg.Dir, 0o700)
}
