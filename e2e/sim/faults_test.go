package sim_test

import "time"

// away reports whether a cluster cannot talk to the hub.
func (s *scenario) away(cluster string) bool { return s.cut[cluster] || s.stopped[cluster] }

func (s *scenario) leaves(cluster string) {
	if !s.away(cluster) {
		s.awaySince[cluster] = time.Now()
		s.interruptDelivery(cluster)
	}
}

func (s *scenario) cutOff(cluster string) {
	if !s.cut[cluster] {
		s.log("! %s is cut off", cluster)
		s.leaves(cluster)
		s.member(cluster).Link.Cut()
		s.cut[cluster] = true
	}
}

func (s *scenario) stopAgent(cluster string) {
	if !s.stopped[cluster] {
		s.log("! the agent of %s stops", cluster)
		s.leaves(cluster)
		s.must(s.world.StopAgent(s.member(cluster)))
		s.stopped[cluster] = true
	}
}

func (s *scenario) startAgent(cluster string) {
	if s.clusters.late[cluster] {
		s.join(cluster, false)
	} else if s.stopped[cluster] {
		s.log("! the agent of %s starts", cluster)
		s.must(s.world.StartAgent(s.t.Context(), s.member(cluster)))
		s.stopped[cluster] = false
	}
}

func (s *scenario) killFlink(cluster string) bool {
	killed := s.member(cluster).Place.Kill(s.uid())
	if killed {
		s.log("! the newest Flink of %s was killed", cluster)
	}
	return killed
}

// powerOff ends the agent of a cluster and all runs of the job there.
func (s *scenario) powerOff(cluster string) {
	s.stopAgent(cluster)
	for range s.member(cluster).Place.Alive() {
		s.killFlink(cluster)
	}
}

func (s *scenario) repair(cluster string) {
	if s.cut[cluster] {
		s.log("! %s is connected again", cluster)
		s.member(cluster).Link.Heal()
		s.cut[cluster] = false
	}
	s.startAgent(cluster)
	sleep(0)
}

func (s *scenario) restartHub(down time.Duration) {
	s.log("! the hub stops for %s", down)
	began := time.Now()
	s.must(s.world.StopHub())
	sleep(down + 2*time.Second - time.Since(began)%(2*time.Second)) // net/http ends at a random moment
	s.must(s.world.StartHub(s.t.Context()))
	s.hubStoppedAt, s.hubStartedAt = began, time.Now()
}

func (s *scenario) needMemory(mebibytes int64) {
	s.log("! TaskManagers need %d MiB", mebibytes)
	for _, m := range s.world.Agents {
		m.Place.NeedMemory(mebibytes << 20)
	}
}
