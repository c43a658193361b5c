package sim_test

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

var undeleteVerbs = []verb{
	{3, func(s *scenario) { s.deleteAndUndelete(pick(s, "savepoint", "savepoint", "cancel")) }},
	{1, func(s *scenario) { s.deleteAndUndelete("savepoint"); s.waitAMoment(); s.leave() }},
}

func (s *scenario) deleteAndUndelete(policy string) {
	if _, code := s.run("delete job clicks --policy %s", policy); code == 0 {
		s.undelete()
	}
}

// undelete brings the job back once it is gone. If it cannot, the scenario ends.
func (s *scenario) undelete(flags ...string) {
	if !s.awaitDeletion() {
		s.breaks(wayOut, "the printed remedies do not end the deletion")
		s.deleted = true
		return
	}
	line := strings.Join(append([]string{"undelete clicks"}, flags...), " ")
	if to := s.other(); s.rand.IntN(3) == 0 && s.connected(to) {
		line += " --cluster " + to
	}
	out, code := s.run("%s", line)
	if code != 0 { // the cluster can be cordoned, or away
		s.run("uncordon %s", s.holder())
		out, code = s.run("undelete clicks --cluster %s", s.holder())
	}
	if s.deleted, s.unproven, s.goodGeneration = code != 0, true, 1; s.deleted {
		s.breaks(wayOut, "the job cannot be undeleted")
		return
	}
	s.oracle.with(func() {
		back := version(s.spec())
		if _, hasRun := s.oracle.started[back]; !hasRun {
			s.oracle.breaks(lastGoodRuns, "the job is back with %s, which never ran", back)
		}
	})
	s.endRequests("has ended with its job", func(r *request) bool { return r.allows == changedState })
	warns := doubtedSnapshot.MatchString(out)
	warnsAgain := warns && s.doubted == s.newestPath()
	asksForState := strings.Contains(out, "First choose its state")
	mayStillRun := strings.Contains(out, "not known whether the deleted job still runs")
	doubtsItsSnapshot := s.warnsOfMissingSnapshot(out) || warnsAgain
	if asksForState || mayStillRun || doubtsItsSnapshot {
		s.findLastState()
	}
	if warns || asksForState {
		s.doubted = s.newestPath()
	}
}

func (s *scenario) newestPath() (path string) {
	s.oracle.with(func() { path = s.oracle.newest(anyTerm).Path })
	return path
}

var doubtedSnapshot = regexp.MustCompile(`(?s)continues from (\S+).*or still exists`)

// warnsOfMissingSnapshot reports whether undelete doubts that its snapshot exists, and a look into the storage confirms the doubt.
func (s *scenario) warnsOfMissingSnapshot(out string) bool {
	named := doubtedSnapshot.FindStringSubmatch(out)
	return named != nil && len(s.storage.Files(named[1])) == 0
}

// findLastState is what a user does after such a warning: end the deleted job, and name its newest snapshot.
func (s *scenario) findLastState() {
	for _, name := range clusterNames {
		s.repair(name)
	}
	s.wait(2 * time.Minute)
	s.endOrphan()
	var newest sim.File
	s.oracle.with(func() { newest = s.oracle.newest(anyTerm) })
	if files := s.filesOfAllUIDs(); len(s.storage.Files(newest.Path)) == 0 && len(files) > 0 { // a cluster without a fence has discarded it
		newest = files[0]
	}
	s.obey("restart clicks --from "+newest.Path, "")
}

// endOrphan ends by hand a Flink that an agent started again before it heard of the policy orphan.
func (s *scenario) endOrphan() {
	for _, m := range s.world.Agents {
		for _, run := range m.Place.Alive() {
			if s.orphan != "" && strings.HasPrefix(run, s.orphan) {
				s.log("! the Flink that the deletion has left was killed")
				m.Place.Kill(s.orphan)
			}
		}
	}
}

// awaitDeletion repairs the clusters that a deletion waits for, and does without a savepoint when `why` advises that.
func (s *scenario) awaitDeletion() bool {
	s.repair(s.holder())
	began := time.Now()
	return s.until(func() bool {
		if s.gone || time.Since(began) < 20*time.Second {
			return s.gone
		}
		for _, name := range clusterNames {
			s.repair(name)
		}
		const unsaved = "delete job clicks --policy cancel"
		if why, _ := s.run("why clicks"); strings.Contains(why, unsaved) {
			s.obey(unsaved, why)
		}
		return s.gone
	})
}

// lacksGoodVersion reports whether the job is back without its history, and has a bad program before any version has settled.
func (s *scenario) lacksGoodVersion() bool {
	isBad := func(spec flink.Spec) bool { return !works(spec) || !s.takesState(spec) }
	badEditWaits := s.isLost() && isBad(s.file) // the job shows an edit only once its failover has arrived
	return s.unproven && (isBad(s.spec()) || badEditWaits)
}

// filesOfAllUIDs are the job's snapshots, also those from before an undelete, newest first.
func (s *scenario) filesOfAllUIDs() (files []sim.File) {
	var uids []string
	s.oracle.with(func() { uids = slices.Clone(s.oracle.uids) })
	for _, uid := range slices.Backward(uids) {
		files = append(files, s.storage.Files("file:/state/default/"+uid)...)
	}
	return files
}
