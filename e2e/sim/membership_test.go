package sim_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/hub"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// TestMembership: an agent changes its certificate for the next at half life without being away for a moment; a cluster
// removed by force is put out at once, its agent's job runs on, and the job's last words stay, frozen.
func TestMembership(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		// Renewals come 0.4 to 0.6 of a life after one another: 30 hours hold two and at most one more, two thirds of a life one.
		life, hours, least, most := 24*time.Hour, 30, 3, 4
		if testing.Short() {
			life, hours, least, most = 3*time.Hour, 2, 2, 2
		}
		w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler), func(c *hub.Config) { c.CertificateLife = life })
		if err != nil {
			t.Fatal(err)
		}
		defer closeWorld(t, w)
		m, err := w.Join(ctx, "north")
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Apply(ctx, sim.Manifest("j", "north", 1)); err != nil {
			t.Fatal(err)
		}
		waitReady(ctx, t, w, "j")
		cluster := func() *adminv1.Cluster {
			t.Helper()
			got, err := w.Clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: "north"}.Build())
			if err != nil {
				t.Fatal(err)
			}

			return got.GetCluster()
		}

		certificates, away, last := 1, 0, cluster().GetCertificateExpiresAt().AsTime()
		for range hours * 60 {
			time.Sleep(time.Minute)
			c := cluster()
			if !c.GetConnected() {
				away++
			}
			end := c.GetCertificateExpiresAt().AsTime()
			if !end.Equal(last) {
				certificates, last = certificates+1, end
			}
			if !time.Now().Before(end) {
				t.Fatalf("the certificate ended %s", end)
			}
		}
		if certificates < least || certificates > most || away != 0 {
			t.Errorf("%d certificates in %d hours, want %d to %d; %d times away, want 0", certificates, hours, least, most, away)
		}
		// A connection lives for 4.5 to 5 hours, and ends at each renewal: every one of them resumes.
		if n := int(cluster().GetResumes()); n < certificates-1 || n > hours*2/5+certificates {
			t.Errorf("%d streams in %d hours", n, hours)
		}
		runs := m.Place.Disturbances()

		uid := cluster().GetUid()
		if _, err := w.Clusters.RemoveCluster(ctx, adminv1.RemoveClusterRequest_builder{Name: "north"}.Build()); err == nil {
			t.Error("removed a cluster with a job, without force")
		}
		if _, err := w.Clusters.RemoveCluster(ctx, adminv1.RemoveClusterRequest_builder{Name: "north", Force: true}.Build()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		j, err := w.Job(ctx, "j")
		if err != nil {
			t.Fatal(err)
		}
		if st := j.GetStatus(); st.GetFreshness() != "frozen" || st.GetState() != "Running" {
			t.Errorf("job is %s and %s, want its last word Running, frozen", st.GetState(), st.GetFreshness())
		}
		if n, err := w.Metric("waterwheel_hub_sessions"); err != nil || n != 0 {
			t.Errorf("%v sessions of a removed cluster (%v)", n, err)
		}
		if m.Place.Disturbances() != runs {
			t.Error("being put out disturbed the job where it runs")
		}
		again, err := w.Clusters.InviteCluster(ctx, adminv1.InviteClusterRequest_builder{Name: "north"}.Build())
		if err != nil || again.GetCluster().GetUid() == uid {
			t.Errorf("the name is not free for another cluster: %v", err)
		}
	})
}

// TestBackAfterDays: a cluster that was cut off for three times its certificate's life is back by itself a minute after
// the way is open, by one more stream that resumes, with no row sent again that it had; its jobs noticed nothing. One that
// was removed meanwhile stays out, and its agent says what to do.
func TestBackAfterDays(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		life := 24 * time.Hour
		if testing.Short() {
			life = 3 * time.Hour
		}
		w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler), func(c *hub.Config) { c.CertificateLife = life })
		if err != nil {
			t.Fatal(err)
		}
		defer closeWorld(t, w)
		cluster := func(name string) *adminv1.Cluster {
			t.Helper()
			got, err := w.Clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: name}.Build())
			if err != nil {
				t.Fatal(err)
			}

			return got.GetCluster()
		}
		for _, name := range []string{"north", "south"} {
			if _, err := w.Join(ctx, name); err != nil {
				t.Fatal(err)
			}
			if err := w.Apply(ctx, sim.Manifest(name+"-a", name, 1)); err != nil {
				t.Fatal(err)
			}
			waitReady(ctx, t, w, name+"-a")
		}
		time.Sleep(time.Minute) // all is acked
		north, south := w.Agents[0], w.Agents[1]
		before, resumes := north.Place.Disturbances(), cluster("north").GetResumes()
		north.Link.Cut()
		if err := w.StopAgent(south); err != nil { // its host is down, its jobs are not
			t.Fatal(err)
		}
		// Most of the time its host is down too; it starts again behind the cut, with a certificate that has ended.
		time.Sleep(time.Hour)
		if err := w.StopAgent(north); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3*life - 2*time.Hour)
		if err := w.StartAgent(ctx, north); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if c := cluster("north"); c.GetConnected() || !strings.Contains(c.GetMessage(), "gets a new one when it reaches the hub") {
			t.Errorf("during the cut: connected %v, %q", c.GetConnected(), c.GetMessage())
		}
		if err := w.Apply(ctx, sim.Manifest("north-a", "north", 2)); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Clusters.RemoveCluster(ctx, adminv1.RemoveClusterRequest_builder{Name: "south", Force: true}.Build()); err != nil {
			t.Fatal(err)
		}
		if again := north.Place.Disturbances() - before; again != 0 {
			t.Errorf("%s without the hub disturbed %d", 3*life, again)
		}
		rows, out := metric(t, w, "waterwheel_hub_rows_sent_total"), south.Place.Disturbances()
		healed := time.Now()
		north.Link.Heal()
		if err := w.StartAgent(ctx, south); err != nil {
			t.Fatal(err)
		}
		if err := sim.Until(ctx, 3*time.Minute, func() bool { return cluster("north").GetConnected() }); err != nil {
			t.Fatalf("north is not back: %v; %q", err, cluster("north").GetMessage())
		}
		back := time.Since(healed)
		waitReady(ctx, t, w, "north-a")
		time.Sleep(time.Hour)
		c := cluster("north")
		streams, rows := c.GetResumes()-resumes, metric(t, w, "waterwheel_hub_rows_sent_total")-rows
		fmt.Printf("world cut_h=%.0f life_h=%.0f back_s=%d tokens=0 resyncs=%d rows=%d disturbed_by_the_cut=0 divergence=%d\n",
			3*life.Hours(), life.Hours(), int(back.Seconds()), streams, rows, metric(t, w, "waterwheel_hub_divergence_total"))
		if streams != 1 || rows != 1 || c.GetMessage() != "" || c.GetRowsPending() != 0 || metric(t, w, "waterwheel_hub_divergence_total") != 0 {
			t.Errorf("%d streams and %d rows, want one for the one edit; %v", streams, rows, c)
		}
		if n := metric(t, w, "waterwheel_hub_sessions"); n != 1 {
			t.Errorf("%d sessions, want north's alone", n)
		}
		if south.Place.Disturbances() != out {
			t.Error("being put out disturbed the jobs of south")
		}
	})
}

// TestACloneIsPutOut: whoever copies the identity whole, the enrolment key with it, is refused
// when it asks for a certificate from another site, is told of in `get cluster`, and keeps nobody out.
func TestACloneIsPutOut(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		life := 24 * time.Hour
		if testing.Short() {
			life = 3 * time.Hour
		}
		w, err := sim.New(ctx, dir, slog.New(slog.DiscardHandler), func(c *hub.Config) { c.CertificateLife = life })
		if err != nil {
			t.Fatal(err)
		}
		defer closeWorld(t, w)
		north, err := w.Join(ctx, "north")
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Apply(ctx, sim.Manifest("j", "north", 1)); err != nil {
			t.Fatal(err)
		}
		waitReady(ctx, t, w, "j")
		thief, err := w.Clone(ctx, north)
		if err != nil {
			t.Fatal(err)
		}
		cluster := func() *adminv1.Cluster {
			t.Helper()
			got, err := w.Clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: "north"}.Build())
			if err != nil {
				t.Fatal(err)
			}

			return got.GetCluster()
		}
		// The thief waits until the true one is away and its certificate has ended, then comes by the key.
		if err := errors.Join(w.StopAgent(thief), w.StopAgent(north)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(life + time.Hour)
		if err := w.StartAgent(ctx, thief); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Minute)
		if c := cluster(); c.GetConnected() || !strings.Contains(c.GetMessage(), "copy") {
			t.Errorf("a clone that reattests: connected %v, %q", c.GetConnected(), c.GetMessage())
		}
		if n := thief.Place.Disturbances(); n != 0 {
			t.Errorf("the clone was given orders: %d", n)
		}
		if err := w.StartAgent(ctx, north); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Minute)
		if c := cluster(); !c.GetConnected() {
			t.Errorf("the clone kept the true agent out: %q", c.GetMessage())
		}
		waitReady(ctx, t, w, "j")
	})
}
