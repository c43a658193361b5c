package rehearsals

import (
	"context"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
)

const (
	targetsLast = 30 * time.Second // finding them reads each job
	// settleFor keeps weekly rehearsals from a cluster that is being set up, and from a hub that has just come back.
	settleFor = time.Hour
)

// Targets gives, by the uid of each cluster, the tenants whose jobs can fail over to it. Do not change the result.
func (s *Service) Targets() map[string][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.targetsAt) >= targetsLast {
		s.targets, s.targetsAt = s.cfg.Targets(), time.Now()
	}
	return s.targets
}

// startDue starts one weekly rehearsal at most, so that those of a fleet do not pull their images together.
func (s *Service) startDue(ctx context.Context) error {
	view, now := s.cfg.Store.View(), time.Now()
	if now.Sub(s.started) < settleFor {
		return nil
	}
	targets := s.Targets()
	var versions map[string]map[string][]string
	if len(targets) > 0 && s.cfg.Versions != nil {
		versions = s.cfg.Versions()
	}
	for _, c := range view.Clusters() {
		agent := s.cfg.Agent(c.UID)
		if len(targets[c.UID]) == 0 || !allowsWeekly(agent, now) || !isIdle(&view, c, now) {
			continue
		}
		for _, tenant := range targets[c.UID] {
			version, isDue := view.Rehearsal(c.UID, tenant).DueVersion(weeklyVersions(agent, versions[c.UID][tenant]), now)
			if isDue && checkAgent(c, agent, tenant) == nil {
				_, err := s.Start(ctx, "hub", c, tenant, version)
				return err
			}
		}
	}
	return nil
}

// weeklyVersions are those of the jobs that the cluster has a Flink for. If it has none of them, as for jobs with their own
// images, its newest still shows whether admission and storage work.
func weeklyVersions(a Agent, ofJobs []string) []string {
	versions := slices.DeleteFunc(flink.FlinkVersions(), func(v string) bool {
		return !slices.Contains(ofJobs, v) || !slices.Contains(a.FlinkVersions, v)
	})
	if newest, err := chooseVersion(a, ""); err == nil && len(versions) == 0 {
		return []string{newest}
	}
	return versions
}

// allowsWeekly reports whether the cluster's owner allows a rehearsal that nobody asked for now.
func allowsWeekly(a Agent, now time.Time) bool {
	if a.Policy == nil || a.Policy.NoWeeklyCheck {
		return false
	}
	window, err := policy.ParseWindow(a.Policy.Window)
	return err == nil && window.Opens(now).IsZero()
}

// isIdle reports whether a rehearsal would take no room that another one, or an arriving job, needs.
func isIdle(view *store.View, c store.Cluster, now time.Time) bool {
	arrives := func(j store.Job) bool {
		isChecked := j.Trial != nil && !j.Trial.Over() && j.Trial.To == c.UID
		return isChecked || command.MovesTo(j, c.UID)
	}
	isRehearsing := slices.ContainsFunc(view.Rehearsals(c.UID), rehearsal.Rehearsal.IsUnderWay)
	return now.Sub(c.JoinedAt) >= settleFor && !isRehearsing && !slices.ContainsFunc(view.Moving(), arrives)
}
