package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func afterSilenceOf(d string) func(*flink.Spec) {
	return func(s *flink.Spec) { s.Failover.After = d }
}

func TestAnOldLossOfAClusterStaysOldAfterARestartOfTheHub(t *testing.T) {
	withFences(t, func(f *fences) {
		f.join("west")
		f.start("j", "north")
		f.powerOff("west")
		sleep(20 * time.Minute)
		f.restartHub(time.Second)
		sleep(2 * time.Minute)

		f.powerOff("north")
		f.rest()
		f.runsIn("j", "south")
		if n := strings.Count(f.run("audit --all-tenants --limit 0"), "cluster.silent"); n != 2 {
			f.t.Errorf("%d writes for the silence of two clusters", n)
		}
	})
}

func TestARestartOfTheHubDoesNotPutOffAFailover(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", afterSilenceOf("15m"))
		f.powerOff("north")
		sleep(10 * time.Minute)
		f.restartHub(time.Second)
		f.rest()
		f.stays("j")
		f.rest()
		f.runsIn("j", "south")
	})
}

func TestTheDowntimeOfTheHubIsNoSilenceOfAConnectedCluster(t *testing.T) {
	for name, before := range map[string]func(*fences){
		"always connected": func(*fences) {},
		"back just before the hub stops": func(f *fences) {
			f.must(f.StopAgent(f.member("north")))
			f.rest()
			f.powerOn("north")
			f.until("north is back", func() bool { return metric(f.t, f.World, "waterwheel_hub_sessions") == 2 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("j", "north", afterSilenceOf("10m"))
				before(f)
				f.must(f.StopHub())
				f.powerOff("north")
				sleep(12 * time.Minute)
				f.must(f.StartHub(f.t.Context()))
				sleep(9 * time.Minute)
				f.stays("j")
				f.rest()
				f.runsIn("j", "south")
			})
		})
	}
}

func TestASilenceInABackupDoesNotCount(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", afterSilenceOf("10m"))
		f.must(f.StopAgent(f.member("north")))
		f.rest()
		f.backup()
		f.powerOn("north")
		f.rest()
		f.powerOff("north")
		f.restore()
		f.run("recover skip north")
		f.rest()
		f.stays("j")
	})
}
