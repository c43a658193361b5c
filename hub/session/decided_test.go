package session

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

func TestDecisionsWithoutTheHubAreKnownAndEachOutcomeCountsOnce(t *testing.T) {
	st, err := store.Open(t.Context(), store.Options{Dir: t.TempDir(), Init: true})
	if err != nil {
		t.Fatal(err)
	}
	ctx, ended := t.Context(), make(chan error, 1)
	go func() { ended <- st.Run(ctx) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if err := st.Close(); err != nil {
			t.Error(err)
		}
	})
	_, err = st.Write(t.Context(), store.Audit{Who: "a", Verb: "set up"}, func(txn *store.Txn) error {
		txn.PutTenant(store.Tenant{Name: "default"})
		txn.PutCluster(store.Cluster{UID: "c", Name: "c", State: store.ClusterJoined})
		txn.PutJob(store.Job{UID: "j", Tenant: "default", Name: "clicks", Generation: 1})
		txn.PutAssignment(flink.Assignment{JobUID: "j", ClusterUID: "c", Term: 1})
		txn.PutOrder(store.FeedRow{ClusterUID: "c", UID: "j", Generation: 1, Term: 1})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	registry := prometheus.NewRegistry()
	s := &Server{sites: map[string]*site{}, cfg: Config{Store: st, Metrics: telemetry.NewHub(registry)}}
	began := time.Now()
	sn := &session{srv: s, peer: Peer{ClusterUID: "c"}, awayFrom: began.Add(-time.Hour), awayTo: began}
	decision := func(id int32, at time.Duration, outcome flink.Outcome) flink.Decision {
		return flink.Decision{ID: id, At: began.Add(at), Rule: "lag", Outcome: outcome}
	}
	say := func(all ...flink.Decision) []int32 {
		t.Helper()
		said := flink.Status{State: flink.Running, Decisions: all}
		row := store.StatusRow{JobUID: "j", Term: 1, Status: said, Away: sn.decided("j", said)}
		if err := st.PutStatuses(t.Context(), "c", []store.StatusRow{row}, false); err != nil {
			t.Fatal(err)
		}
		kept, _ := st.Status("j")
		return kept.Away
	}
	before, during, after := decision(1, -2*time.Hour, flink.Proven), decision(2, -time.Minute, flink.Trying), decision(3, time.Minute, flink.Trying)
	if away := say(before, during); !slices.Equal(away, []int32{2}) {
		t.Errorf("decided without the hub: %v, want 2", away)
	}
	during.Outcome = flink.Proven
	if away := say(before, during, after); !slices.Equal(away, []int32{2}) {
		t.Errorf("decided without the hub: %v, want 2", away)
	}
	say(before, during, after)
	for outcome, want := range map[flink.Outcome]float64{flink.Trying: 2, flink.Proven: 2} {
		if got := counted(t, registry, string(outcome)); got != want {
			t.Errorf("%s was counted %g times, want %g", outcome, got, want)
		}
	}
}

func counted(t *testing.T, registry *prometheus.Registry, outcome string) float64 {
	t.Helper()
	all, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range all {
		for _, m := range f.GetMetric() {
			if l := m.GetLabel(); f.GetName() == "waterwheel_hub_decisions_total" && l[0].GetValue() == outcome && l[1].GetValue() == "lag" {
				return m.GetCounter().GetValue()
			}
		}
	}
	return 0
}
