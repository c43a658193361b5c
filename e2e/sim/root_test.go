package sim_test

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/hub"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// shortLife is that of certificates in these tests.
const shortLife = 30 * time.Minute

// rooted is a world with the cluster north and a job there, which no test may disturb.
type rooted struct {
	*sim.World
	t     *testing.T
	north *sim.Member
}

func withRoots(t *testing.T, test func(rooted)) {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		r := rooted{t: t}
		var err error
		r.World, err = sim.New(t.Context(), dir, slog.New(slog.DiscardHandler), func(c *hub.Config) { c.CertificateLife = shortLife })
		r.must(err)
		defer closeWorld(t, r.World)
		r.north = r.join("north")
		r.must(r.Apply(t.Context(), sim.Manifest("j", "north", 1)))
		waitReady(t.Context(), t, r.World, "j")
		before := r.north.Place.Disturbances()
		test(r)
		waitReady(t.Context(), t, r.World, "j")
		if r.north.Place.Disturbances() != before {
			t.Error("the job was disturbed")
		}
	})
}

func (r rooted) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r rooted) join(name string) *sim.Member {
	r.t.Helper()
	m, err := r.Join(r.t.Context(), name)
	r.must(err)
	r.connects(name)
	return m
}

func (r rooted) says(command string, succeeds bool, want string) string {
	r.t.Helper()
	out, code := r.Command(r.t.Context(), "", strings.Fields(command)...)
	if (code == 0) != succeeds || !strings.Contains(out, want) {
		r.t.Fatalf("%s: exit code %d, want %q in:\n%s", command, code, want, out)
	}
	return out
}

func (r rooted) connected(name string) bool {
	r.t.Helper()
	got, err := r.Clusters.GetCluster(r.t.Context(), adminv1.GetClusterRequest_builder{Name: name}.Build())
	return err == nil && got.GetCluster().GetConnected()
}

func (r rooted) connects(name string) {
	r.t.Helper()
	if err := sim.Until(r.t.Context(), 3*time.Minute, func() bool { return r.connected(name) }); err != nil {
		r.t.Fatalf("%s is not connected: %v", name, err)
	}
}

func (r rooted) backup() string {
	r.t.Helper()
	file := filepath.Join(r.Dir, "backup")
	r.says("backup "+file, true, "")
	return file
}

// replaceRoot goes through a whole rotation, and sees that north is never without a stream.
func (r rooted) replaceRoot(admin string) {
	r.t.Helper()
	r.says("root rotate", true, "cluster/north")
	r.says("root retire --force", false, "waterwheel admin renew")
	r.must(r.NewAdmin(admin))
	r.says("root retire", false, "waterwheel root status")
	for range shortLife / time.Second / 2 {
		if time.Sleep(2 * time.Second); !r.connected("north") {
			r.t.Fatal("north has no stream")
		}
	}
	r.says("root status", true, "No recorded certificate depends")
	r.says("root retire", true, "Older roots retired")
	if synctest.Wait(); !r.connected("north") {
		r.t.Fatal("the retirement ended the stream of north")
	}
}

func TestAnAgentThatWasAwayForTwoRotationsReturns(t *testing.T) {
	withRoots(t, func(r rooted) {
		south := r.join("south")
		r.must(r.StopAgent(south))
		r.replaceRoot("second")
		west := r.join("west") // knows only the second root
		r.must(r.StopAgent(west))
		r.replaceRoot("third")
		r.must(r.StopHub())
		r.must(r.StartHub(r.t.Context()))
		for _, m := range []*sim.Member{south, west} {
			r.must(r.StartAgent(r.t.Context(), m))
			r.connects(m.Name)
		}
	})
}

func TestAnUnusedTokenOutlivesItsRoot(t *testing.T) {
	withRoots(t, func(r rooted) {
		east, err := r.Prepare("east")
		r.must(err)
		r.must(r.Invite(r.t.Context(), east, false))
		r.replaceRoot("second")
		r.must(r.StartAgent(r.t.Context(), east))
		r.connects("east")
	})
}

func TestAForcedRetirementEndsStreamsAndAgentsReturnByThemselves(t *testing.T) {
	withRoots(t, func(r rooted) {
		south := r.join("south")
		r.must(r.StopAgent(south))
		first := r.Clusters // keeps the first admin's certificate
		r.says("root rotate", true, "root 2 created")
		r.must(r.NewAdmin("second"))
		list := func() error {
			_, err := first.ListClusters(r.t.Context(), new(adminv1.ListClustersRequest))
			return err
		}
		r.must(list())
		r.says("root retire --force", true, "trusts only root 2")
		if synctest.Wait(); r.connected("north") {
			r.t.Error("a stream of the retired root lives on")
		}
		if err := list(); err == nil || !strings.Contains(err.Error(), "waterwheel admin create") {
			r.t.Errorf("on an open connection of the retired root: %v", err)
		}
		r.must(r.StartAgent(r.t.Context(), south))
		r.connects("north")
		r.connects("south")
		r.says("root retire", true, "nothing to retire")
	})
}

func TestABackupFromBeforeARotationServesUntilTheRetirement(t *testing.T) {
	withRoots(t, func(r rooted) {
		file := r.backup()
		r.says("root rotate", true, "")
		r.must(r.NewAdmin("second"))
		r.join("south")
		time.Sleep(shortLife)
		r.must(r.RestoreHub(r.t.Context(), file))
		r.connects("north")
		r.connects("south")
	})
}

func TestARestoreKeepsTheRootsOfTheStoreThatItReplaces(t *testing.T) {
	withRoots(t, func(r rooted) {
		file := r.backup()
		r.replaceRoot("second")
		time.Sleep(shortLife) // north forgets the first root
		r.must(r.RestoreInPlace(r.t.Context(), file))
		r.connects("north")
		r.says("root status", true, "retired")
	})
}

func TestAfterTheLossOfALaterRootAgentsNeedTheFirstAgain(t *testing.T) {
	withRoots(t, func(r rooted) {
		file := r.backup()
		r.replaceRoot("second")
		time.Sleep(shortLife)
		r.must(r.RestoreHub(r.t.Context(), file))
		r.must(r.NewAdmin("third"))
		if time.Sleep(5 * time.Minute); r.connected("north") {
			r.t.Error("north trusts a hub that has only the retired root")
		}
		r.must(r.StopAgent(r.north))
		r.must(r.north.TrustAlso(r.says("root status --bundle", true, "BEGIN CERTIFICATE")))
		r.must(r.StartAgent(r.t.Context(), r.north))
		r.connects("north")
	})
}
