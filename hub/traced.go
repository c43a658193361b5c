package hub

import (
	"strings"

	"go.opentelemetry.io/otel/trace"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/traces"
)

// newTraces makes the traces of changes; nil if there is no tracer.
func (h *Hub) newTraces(tracer trace.Tracer) *traces.Traces {
	name := func(clusterUID string) string {
		view := h.store.View()
		c, _ := view.Cluster(clusterUID)

		return c.Name
	}

	return traces.New(traces.Config{
		Tracer: tracer, Status: h.store.Status, Cluster: name, Explain: withoutValues,
		Holder: func(jobUID string) (string, int32) {
			view := h.store.View()
			a, _ := view.Assignment(jobUID)

			return name(a.ClusterUID), a.Term
		},
	})
}

// withoutValues says why the hub refused a change, and nothing of what its spec says.
func withoutValues(err error) string {
	r := admin.RefusalOf(err)
	switch r.Kind {
	case admin.Fault:
		return "internal error; see the hub's log"
	case admin.Invalid:
		fields := make([]string, len(r.Faults))
		for i, f := range r.Faults {
			fields[i] = f.Field
		}

		return strings.TrimSpace("invalid " + strings.Join(fields, ", "))
	default:
		return r.Text
	}
}
