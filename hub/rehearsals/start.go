package rehearsals

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
)

// Refusal says why no rehearsal can begin now.
type Refusal string

// Error implements error.
func (r Refusal) Error() string { return string(r) }

func refusal(format string, args ...any) error { return Refusal(fmt.Sprintf(format, args...)) }

// Start begins a rehearsal, or returns the one that is under way. An empty version is the newest that the cluster has.
func (s *Service) Start(ctx context.Context, who string, c store.Cluster, tenant, version string) (rehearsal.Rehearsal, error) {
	agent := s.cfg.Agent(c.UID)
	if err := checkAgent(c, agent, tenant); err != nil {
		return rehearsal.Rehearsal{}, err
	}
	version, err := chooseVersion(agent, version)
	if err != nil {
		return rehearsal.Rehearsal{}, err
	}
	uid := make([]byte, 16)
	_, _ = rand.Read(uid) // it never fails
	r := rehearsal.Rehearsal{ClusterUID: c.UID, Tenant: tenant, UID: hex.EncodeToString(uid), FlinkVersion: version, By: who}
	r.OpensFiles = agent.Features&feed.RehearsalFiles != 0
	audit := store.Audit{Who: who, Verb: "rehearsal.start", Object: c.Name, Tenant: tenant, Detail: "Flink " + version + ", as " + r.UID}
	_, err = s.cfg.Store.Write(ctx, audit, func(t *store.Txn) error {
		last := t.Rehearsal(c.UID, tenant)
		if last.IsUnderWay() {
			r = last
			return nil
		}
		if passes := last.Passes(); len(passes) > 0 { // an empty map would differ from the saved row
			r.EarlierPasses = passes
		}
		r = r.Begin(t.Now())
		return s.save(t, c, r)
	})
	if err != nil {
		return rehearsal.Rehearsal{}, fmt.Errorf("check cluster %s: %w", c.Name, err)
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return r, nil
}

func checkAgent(c store.Cluster, a Agent, tenant string) error {
	switch {
	case c.State == store.ClusterInvited:
		return refusal("the agent of cluster %s has not joined yet: install it, and check again", c.Name)
	case c.Awaited():
		return Refusal(recovery.Awaited(c.Name))
	case !a.Connected:
		return refusal("cluster %s is not connected: run `waterwheel-agent doctor` there, and check again", c.Name)
	case a.Features&feed.Rehearsals == 0:
		return refusal("the agent of cluster %s is too old for this check: the cluster's owner has to upgrade it", c.Name)
	case a.Policy == nil:
		return refusal("the agent of cluster %s has not reported its settings yet: check again in a moment", c.Name)
	case !a.Tenants.Has(tenant):
		return refusal("the agent of cluster %s does not serve tenant %s: the cluster's owner has to add it to `tenants` in the agent's chart or configuration", c.Name, tenant)
	}
	return nil
}

func chooseVersion(a Agent, asked string) (string, error) {
	usable := slices.DeleteFunc(flink.FlinkVersions(), func(v string) bool { return !slices.Contains(a.FlinkVersions, v) })
	switch {
	case len(usable) == 0:
		return "", Refusal("the cluster has no Flink that this hub supports: its owner has to set flink.images in the agent's chart, or runtime.flink on a host")
	case asked == "":
		return usable[len(usable)-1], nil
	case !slices.Contains(usable, asked):
		return "", &flink.Invalid{Faults: []flink.Fault{{Field: "flinkVersion", Value: asked, Remedy: "must be one that the cluster has: " + strings.Join(usable, ", ")}}}
	}
	return asked, nil
}
