package hub

import (
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/rehearsals"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

func (h *Hub) newRehearsals() *rehearsals.Service {
	return rehearsals.New(rehearsals.Config{
		Store: h.store, Targets: h.fleet.FailoverTargets, Versions: h.fleet.FailoverVersions,
		Encode: wire.OrderBytes, Schema: jobs.OrderSchema, Logger: h.log,
		Agent: func(clusterUID string) rehearsals.Agent {
			l := h.sessions.Brief(clusterUID)

			return rehearsals.Agent{Connected: isLive(l), Features: l.Features, FlinkVersions: l.FlinkVersions, Tenants: l.Tenants, Policy: l.Policy}
		},
	})
}
