package sim_test

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

var restoreSeeds = flag.String("restore-seeds", "", "seeds of TestRestoreInAMix: N, or FIRST-LAST")

// TestRestoreInAMix is TestMix with a backup before a random step, and a restore after the last one. The clusters return in random order.
func TestRestoreInAMix(t *testing.T) {
	t.Parallel()
	playMixes(t, "restore-seeds", seedsOr(*restoreSeeds, 12), func(seed uint64) mix { return newMix(seed).withRestore() })
}

func (m mix) withRestore() mix {
	backups := map[*scenario]string{} // a shrunk mix may lack the step that takes it
	at := int(m.seed % uint64(len(m.steps)))
	next := m.steps[at].verb
	m.steps[at].verb.do = func(s *scenario) {
		next.do(s)
		s.waitAMoment()
		backups[s], s.password.closedAtBackup = s.backUp(), maps.Clone(s.password.closed)
		s.backupHasOpenRestart = s.hasOpen((*request).isRestart)
	}
	m.steps = append(m.steps, step{verb{do: func(s *scenario) {
		if file := backups[s]; file != "" {
			s.restore(file)
		}
	}}, m.seed, 0})
	return m
}

// restore loses the hub once all agents have their orders, and accepts the job if it is unclear.
func (s *scenario) restore(file string) {
	s.needMemory(0) // or healing waits for longer than the end of the scenario does
	for _, name := range clusterNames {
		s.repair(name)
	}
	s.wait(2 * time.Minute)
	uid, good, last := s.uid(), s.good, s.spec()
	unproven, goodSince := s.unproven, s.goodSince
	failsOver, hasLostCluster := s.isLost(), s.job.GetStatus().GetFreshness() == "frozen"
	for _, name := range clusterNames {
		s.cutOff(name)
	}
	s.log("! the hub is restored")
	s.must(s.world.RestoreHub(s.t.Context(), file))
	s.wasRestored = true
	s.isRecovering = true
	s.hasLostOutcome = s.backupHasOpenRestart && (failsOver || hasLostCluster)
	for _, i := range s.rand.Perm(len(clusterNames)) {
		s.repair(clusterNames[i])
		sleep(2 * time.Minute)
	}
	s.password.newest = "" // the hub has lost a value that no job had yet
	for cluster := range s.password.closedAtBackup {
		s.password.closedTo(cluster)
	}
	switch out := s.repeatLostCommands(); {
	case strings.Contains(out, "StoppedForMove"):
		s.obey("recover accept clicks", out)
	case strings.Contains(out, "Missing") && failsOver: // nothing runs it, and a person has to find its state
		s.obey("recover accept clicks", out)
		s.deleteJob()
		s.awaitDeletion() // its last run may be dead, and can then write no savepoint
		s.leavesNothing()
	case strings.Contains(out, "Missing") && hasLostCluster: // it has moved since the backup, and that cluster was removed
		s.obey("recover accept clicks", out)
		s.wait(settle)
		s.repeatLostEdit(last)
		if needsFailover := s.job.GetStatus().GetFreshness() == "frozen"; !needsFailover { // which finds the state by itself
			s.findLastState()
		}
	case strings.Contains(out, "NameTaken") && s.uid() != uid: // the backup has the job from before its deletion
		s.obey("delete job clicks", out)
		if !s.until(func() bool { return s.uid() == uid }) {
			s.breaks(wayOut, "the undeleted job does not get its name back")
		}
		s.good = good // the hub has shown the versions of the deleted job meanwhile
	case !strings.Contains(out, "Nothing to settle"):
		s.breaks(wayOut, "%s", out)
	}
	if s.uid() == uid && s.goodSince.Equal(goodSince) {
		s.unproven = unproven // the hub may have shown a settled run of the job from before its undelete
	}
	if !s.deleted && hasLostCluster {
		s.repeatLostEdit(last)
	}
	if !s.deleted && (failsOver || hasLostCluster || s.hasCanceledFailoverSinceBackup()) {
		s.repeatLostFailover()
	}
}

// repeatLostEdit applies the last program again, as `recover` says, if only a lost cluster had it. In place of one that fails, the user
// takes the last good one.
func (s *scenario) repeatLostEdit(last flink.Spec) {
	wanted := last
	if !works(last) {
		wanted = s.good[0]
	}
	if hasOlderProgram := version(s.spec()) != version(last) && version(s.spec()) != version(wanted); hasOlderProgram {
		s.setBackTo(wanted, "")
	}
}

func (s *scenario) hasCanceledFailoverSinceBackup() bool {
	since := s.succeeded
	for _, command := range []string{"backup ", "failover ", "move clicks --cancel"} {
		i := slices.IndexFunc(since, func(line string) bool { return strings.HasPrefix(line, command) })
		if i < 0 {
			return false
		}
		since = since[i:]
	}
	return true
}

// repeatLostFailover does what the manual says if the job's cluster is removed, or a failover that the backup lacks has fenced the job.
// The hub cannot do that by itself: the marker does not say whether the job runs in a cluster that the backup lacks too.
func (s *scenario) repeatLostFailover() {
	if s.spec().State == flink.StateSuspended { // only a run sees the marker
		s.setState(flink.StateRunning)
	}
	s.wait(settle)
	switch st := s.job.GetStatus(); {
	case st.GetFreshness() == "frozen" && !s.isLost(): // a cluster that came back after the repeated removal is no successor
		why, _ := s.run("why clicks")
		s.obey("move clicks --to "+s.spareCluster(), why)
	case st.GetSituation() == string(plan.Fenced):
		why, _ := s.run("why clicks")
		s.obey("restart clicks", why)
	}
}

// repeatLostUpload does what the status says if the job has returned from a version whose jar no run had saved. The manual lists such
// jars among what a restore loses.
func (s *scenario) repeatLostUpload() {
	if !s.wasRestored || !strings.Contains(s.job.GetStatus().GetMessage(), "apply the job's manifest again") {
		return
	}
	s.edit(func(*flink.Spec) {})
	s.run("restart clicks")
	s.until(func() bool { spec, runs := s.running(); return runs && version(spec) == version(s.spec()) })
}

// repeatLostCommands removes the clusters, sets the secrets and accepts the other jobs that `recover` asks for, and returns what that
// says then.
func (s *scenario) repeatLostCommands() string {
	out, _ := s.run("recover")
	for _, first := range []string{"cluster remove ", setPassword, "recover accept another", "recover accept clone-"} {
		for _, advice := range command.FindAllStringSubmatch(out, -1) {
			if strings.HasPrefix(advice[1], first) {
				s.obey(advice[1], out)
				s.wait(2 * time.Minute)
				out, _ = s.run("recover")
			}
		}
	}
	s.isRecovering = false
	return out
}
