package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

const takenByFirst = "job first already uses this 'slot.name' on the same server"

// withFirst runs a test when the job first has read the slot orders for a while in north.
func withFirst(t *testing.T, test func(*fleet)) {
	t.Helper()
	withTenants(t, func(f *fleet) {
		f.join("north")
		f.join("south")
		f.reads("default/first", "north", "orders@db")
		f.rest()
		f.shows("why first", "Running")
		test(f)
	})
}

func (f *fleet) slotManifest(job, cluster, slot string) string {
	return sized(f, job, cluster, func(s *flink.Spec) { s.Jar.Args = []string{"slot=" + slot} })
}

func (f *fleet) reads(job, cluster, slot string) {
	f.t.Helper()
	f.applies(f.slotManifest(job, cluster, slot), cli.ExitOK)
}

func (f *fleet) isRunning(name string) bool {
	f.t.Helper()
	j, err := f.Job(f.t.Context(), name)
	f.must(err)
	return j.GetStatus().GetState() == string(flink.Running)
}

func (f *fleet) wantRunning(name string, want bool) {
	f.t.Helper()
	if f.isRunning(name) != want {
		f.t.Errorf("job %s runs: %t, want %t\n%s", name, !want, want, f.run("describe job "+name))
	}
}

// why does not mind the exit code, which says whether the job is well.
func (f *fleet) why(job string, words ...string) {
	f.t.Helper()
	_, code := f.Command(f.t.Context(), "", strings.Fields("why "+job)...)
	f.answers("", "why "+job, code, words...)
}

func TestASlotOfASuspendedJobIsRefusedInEachCluster(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.run("suspend first --wait")
		f.must(f.StopAgent(f.member("north")))
		f.must(f.StopHub())
		f.must(f.StartHub(f.t.Context()))
		f.reads("default/second", "south", "orders@db.example")
		f.reads("default/elsewhere", "south", "orders@other")
		f.reads("acme/stranger", "south", "orders@db")
		f.rest()
		f.why("second", takenByFirst)
		f.wantRunning("second", false)
		f.wantRunning("elsewhere", true)
		f.why("stranger --tenant acme", "another job already uses this 'slot.name'", "!job first", "!north", "!default")

		f.must(f.StartAgent(f.t.Context(), f.member("north")))
		f.run("resume first --wait")
		f.shows("delete job second --wait", "!pg_drop_replication_slot")
		f.why("first", "Running", "!Another job")
	})
}

func TestOfTwoJobsThatStartTogetherOneGetsTheSlot(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.join("north")
		f.join("south")
		f.reads("default/a", "north", "orders@db")
		f.reads("default/b", "south", "orders@db")
		f.reads("default/c", "north", "orders@db")
		f.rest()
		var running []string
		for _, name := range []string{"a", "b", "c"} {
			if f.isRunning(name) {
				running = append(running, name)
			}
		}
		if len(running) != 1 {
			t.Errorf("%v run, want one job", running)
		}
	})
}

func TestAnEditThatTakesASlotIsRefusedWhileTheOldRunContinues(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.reads("default/second", "south", "refunds@db")
		f.rest()
		before, err := f.Job(f.t.Context(), "second")
		f.must(err)
		for _, name := range []string{"second", "new"} {
			out, _ := f.Command(f.t.Context(), f.slotManifest("default/"+name, "south", "orders@db"), "diff", "--check", "-f", "-")
			if !strings.Contains(out, takenByFirst) {
				t.Errorf("the check of %s does not name the other job:\n%s", name, out)
			}
		}
		f.reads("default/second", "south", "orders@db")
		f.rest()
		f.why("second", takenByFirst)
		after, err := f.Job(f.t.Context(), "second")
		f.must(err)
		if was, is := before.GetStatus(), after.GetStatus(); is.GetRun() != was.GetRun() || is.GetState() != was.GetState() {
			t.Errorf("run %d is %s, want run %d to continue", is.GetRun(), is.GetState(), was.GetRun())
		}
	})
}

func TestAJobKeepsItsOldSlotUntilAnEditHasSettled(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.applies(sized(f, "default/first", "north", func(s *flink.Spec) { s.Jar.Args, s.Settle = []string{"slot=refunds@db"}, "10m" }), cli.ExitOK)
		f.rest()
		f.reads("default/second", "south", "orders@db")
		f.rest()
		f.why("second", takenByFirst)
		sleep(10 * time.Minute)
		f.why("first", "pg_drop_replication_slot('orders')")
		f.run("restart second --wait")
		f.wantRunning("second", true)
		sleep(time.Minute)
		f.why("first", "another job has a slot of that name", "!pg_drop_replication_slot")
	})
}

func TestAJobIsNoRivalOfItself(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.applies(sized(f, "default/first", "north", func(s *flink.Spec) { s.Jar.Args = []string{"slot=orders@db.example", "edited"} }), cli.ExitOK)
		f.rest()
		for _, line := range []string{"restart first --wait", "rollback first --wait", "move first --to south"} {
			f.run(line)
			f.rest()
			f.why("first", "Running", "!already uses", "!Another job")
		}
		j, err := f.Job(f.t.Context(), "first")
		f.must(err)
		f.must(f.StopAgent(f.member("south")))
		f.member("south").Place.Kill(j.GetMetadata().GetUid())
		f.rest()
		f.run("failover south --to north --confirm-it-is-down")
		f.rest()
		f.wantRunning("first", true)
		f.reads("default/second", "north", "orders@db")
		f.rest()
		f.why("second", takenByFirst)
	})
}

func TestADeletedJobFreesItsSlot(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.shows("delete job first --wait", "pg_drop_replication_slot")
		f.run("undelete first")
		f.rest()
		f.wantRunning("first", true)

		savepoint := savepointPath.FindString(f.run("delete job first --wait"))
		f.applies(sized(f, "default/heir", "south", func(s *flink.Spec) {
			s.Jar.Args, s.StartFrom.Snapshot = []string{"slot=orders@db"}, savepoint
		}), cli.ExitOK)
		f.rest()
		f.wantRunning("heir", true)
		f.run("undelete first")
		f.rest()
		f.why("first", "job heir already uses")
	})
}

func TestWithoutTheHubOnlyAJobThatHasNeverRunWaits(t *testing.T) {
	withFirst(t, func(f *fleet) {
		f.reads("default/second", "south", "refunds@db")
		f.rest()
		f.reads("default/second", "south", "orders@db")
		f.reads("default/new", "south", "orders@db")
		sleep(100 * time.Millisecond) // the orders arrive, and no Flink is up yet
		f.must(f.StopHub())
		f.rest()
		f.must(f.StartHub(f.t.Context()))
		f.rest()
		f.why("new", "already uses")

		// The edit was not held up, so two jobs share the slot. They keep running, and are told.
		f.why("first", "job second uses its 'slot.name' on the same server")
		f.why("second", "job first uses its 'slot.name' on the same server")
		for _, line := range []string{"restart second --wait", "move second --to north"} {
			f.run(line)
			f.rest()
			f.wantRunning("second", true)
		}
		f.shows("delete job second --wait", "Do not drop it", "!pg_drop_replication_slot")
		f.why("first", "!job second")
		f.shows("get jobs --deleted", "pg_drop_replication_slot('refunds')", "!orders")
	})
}
