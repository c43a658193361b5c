package session

import (
	"context"
	"time"
)

// A copy of an agent's directory, or of its machine, shows the same identity and the same site. What tells it from an agent that
// was started again is that the other one still answers.

// alone refuses an agent while another one with the same identity answers. That one keeps its session.
func (s *Server) alone(ctx context.Context, sn *session) error {
	s.mu.Lock()
	old := s.site(sn.peer.ClusterUID).current
	s.mu.Unlock()
	if old == nil || old.instance == sn.instance || old.hello.GetSiteUid() != sn.hello.GetSiteUid() || !old.answers(ctx) {
		return nil
	}

	return s.second(sn.peer.ClusterUID)
}

// second refuses an agent that may be a copy of a cluster's own.
func (s *Server) second(clusterUID string) error {
	c, _ := s.cfg.Store.View().Cluster(clusterUID)
	if c.SPIFFEID != "" {
		return clone("The hub refuses a second agent with the SPIFFE ID of this cluster. Give each cluster its own ID. If the first agent is gone, "+
			"run `waterwheel cluster invite %s --replace --spiffe-id %s`", c.Name, c.SPIFFEID)
	}

	return clone("The hub refuses a second agent with the identity of this cluster. It may be a copy: then stop it. If the first agent is gone, "+
		"run `waterwheel-agent takeover` where the second one runs, or give it the token of `waterwheel cluster invite %s --replace`", c.Name)
}

// answers has the agent sent a frame, if only an empty one, and reports whether an ack comes soon.
func (sn *session) answers(ctx context.Context) bool {
	sn.mu.Lock()
	if sn.answered == nil {
		sn.answered = make(chan struct{})
	}
	sn.asked = true
	answered := sn.answered
	sn.mu.Unlock()
	sn.look()
	late := time.NewTimer(answersWithin)
	defer late.Stop()
	select {
	case <-answered:
		return true
	case <-late.C:
	case <-sn.done:
	case <-ctx.Done():
	}

	return false
}
