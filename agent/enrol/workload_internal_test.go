package enrol

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestAnOutageOfTheHubIsNoFaultOfAMember(t *testing.T) {
	w := new(Workload)
	away, unbound := status.Error(codes.Unavailable, "connection refused"), status.Error(codes.PermissionDenied, "no cluster is bound")
	if err := w.explain(away, true); err != nil {
		t.Errorf("a member without a hub: %v", err)
	}
	if w.explain(away, false) == nil || w.explain(unbound, true) == nil {
		t.Error("an agent that cannot join, or that the hub refuses, says nothing")
	}
}
