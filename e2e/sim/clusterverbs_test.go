package sim_test

import "time"

var clusterVerbs = []verb{
	{3, func(s *scenario) { s.replace(s.holder()) }},
	{1, func(s *scenario) { s.replace(s.other()) }},
	{1, func(s *scenario) { s.removeAndJoin(s.anyCluster()) }},
	{2, (*scenario).loseToNewCluster},
}

// clusters says how those of a scenario differ from the default.
type clusters struct {
	roots []string        // a spelling of the state root for each; nil: the default
	late  map[string]bool // not invited yet; such a cluster joins when its agent first starts
	image string          // of new runs; empty: they are hosts
}

func newClusters(roots, late []string, images bool) clusters {
	c := clusters{roots: roots, late: map[string]bool{}}
	for _, name := range late {
		c.late[name] = true
	}
	if images {
		c.image = "flink:first"
	}
	return c
}

func (s *scenario) buildClusters(fences bool) {
	c := s.clusters
	for i, name := range clusterNames {
		m, err := s.world.Prepare(name)
		s.must(err)
		m.Place.Tools, m.Place.Fences, m.Place.Storage = true, fences, s.storage
		if c.roots != nil {
			m.Config().StateStorage.Root = c.roots[i]
		}
		if c.image != "" {
			m.Place.Configure(c.image, "first")
		}
		m.Link.Beat = time.Millisecond + time.Duration(37+46*i)
		m.Jitter = func() float64 { return float64(i+1) / 7 }
		s.oracle.with(func() { s.oracle.clusters[m.Place] = name })
		if s.stopped[name] = c.late[name]; !c.late[name] {
			s.must(s.world.Invite(s.t.Context(), m, false))
			s.must(s.world.StartAgent(s.t.Context(), m))
		}
	}
	if c.roots != nil {
		s.log("The clusters spell the state root %q. Their image is %q, and these join late: %v.", c.roots, c.image, c.late)
	}
}

// join invites a cluster, and starts its agent in an empty directory.
func (s *scenario) join(cluster string, replaces bool) {
	m := s.member(cluster)
	var err error
	invited := s.until(func() bool {
		err = s.world.Invite(s.t.Context(), m, replaces)
		s.log("$ waterwheel cluster invite %s --replace=%t  # %v", cluster, replaces, err)
		return err == nil // the hub refuses while the old agent can still be expected
	})
	if !invited {
		s.t.Fatalf("%v\n%s", err, s.oracle.report)
	}
	if replaces {
		s.succeeded = append(s.succeeded, "cluster invite --replace")
	}
	delete(s.clusters.late, cluster)
	s.password.closedTo(cluster)
	s.repair(cluster)
	s.wait(2 * time.Second)
}

// destroy loses a cluster for good, with its processes, its records and its keys.
func (s *scenario) destroy(cluster string) {
	s.stopAgent(cluster)
	s.log("! %s is destroyed", cluster)
	m := s.member(cluster)
	s.oracle.with(func() { s.oracle.destroyed[m.Place] = true })
	s.must(m.Wipe())
	s.oracle.with(func() { s.oracle.clusters[m.Place] = cluster })
	s.wait(pick(s, 5*time.Second, 35*time.Second))
}

// replace gives a new agent the identity of a cluster that is lost.
func (s *scenario) replace(cluster string) {
	hasJoined := !s.clusters.late[cluster]
	if hasJoined {
		s.destroy(cluster)
	}
	s.join(cluster, hasJoined)
}

// removeAndJoin gives a new cluster the name of one that is lost.
func (s *scenario) removeAndJoin(cluster string) {
	if !s.clusters.late[cluster] {
		s.destroy(cluster)
		if _, code := s.run("cluster remove %s --force", cluster); code != 0 {
			s.breaks(wayOut, "a cluster that is gone cannot be removed")
			s.join(cluster, true)
			return
		}
	}
	s.join(cluster, false)
}

// loseToNewCluster fails the job over to a cluster that has joined only after the loss.
func (s *scenario) loseToNewCluster() {
	to := s.other()
	pick(s, s.cutOff, s.powerOff)(s.holder())
	s.wait(35 * time.Second)
	s.replace(to)
	s.failOver(to)
}
