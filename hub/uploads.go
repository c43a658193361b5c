package hub

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/hub/jars"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
)

const jarsDir = "jars"

// openJars opens the uploaded jars, and offers them to agents.
func (h *Hub) openJars(desired *jobs.Service) (err error) {
	cfg := h.cfg.Jars
	cfg.Dir = cmp.Or(cfg.Dir, filepath.Join(h.cfg.Dir, jarsDir))
	spare := func() int64 {
		disk, _ := h.store.Disk()

		return int64(disk.LowBelow())
	}
	if h.jars, err = jars.Open(cfg, desired, spare, h.log); err != nil {
		return err
	}
	desired.HasJar = h.jars.Has
	h.jars.Register(h.agents, desired, h.callingCluster)

	return nil
}

// callingCluster is the uid of the member that calls outside its session.
func (h *Hub) callingCluster(ctx context.Context) (string, error) {
	peer, err := h.sessionPeer(ctx)
	if err == nil && (h.banned(peer) || h.retired(peer)) {
		err = errors.New("the certificate is no longer valid")
	}

	return peer.ClusterUID, err
}
