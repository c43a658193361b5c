package sim_test

import (
	"fmt"
	"testing"
	"time"
)

func (f *fences) removesNorth() {
	f.powerOff("north")
	f.run("cluster remove north --force")
	f.must(f.member("north").Wipe())
	f.Agents = f.Agents[1:]
}

func TestARemovalLetsInTheClusterThatWasKeptOutBeforeItsJobsAreFree(t *testing.T) {
	for _, doesHubRestart := range []bool{false, true} {
		t.Run(fmt.Sprintf("hub restarts %t", doesHubRestart), func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("clicks", "north", manual)
				f.backup()
				f.removesNorth()
				f.join("north")
				f.rest()
				f.runsIn("clicks", "north")

				f.restore()
				f.link("north").Cut()
				if doesHubRestart {
					f.restartHub(time.Second)
					f.rest()
				}
				f.follow("recover", "cluster remove")
				f.refused("move clicks --to south --wait=false", "until cluster north reconnects")
				f.shows("audit --all-tenants", "force lets in")

				f.link("north").Heal()
				f.settled()
				f.runsIn("clicks", "north")
				f.run("move clicks --to south")
				f.rest()
				f.runsIn("clicks", "south")
			})
		})
	}
}

func TestAJobOfARemovedClusterWaitsForTheClustersThatMayHaveIt(t *testing.T) {
	for _, doesSouthReturn := range []bool{true, false} {
		t.Run(fmt.Sprintf("south returns %t", doesSouthReturn), func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("clicks", "north", manual)
				f.join("east")
				f.removesNorth()
				f.backup()
				f.run("move clicks --to south")
				f.rest()

				f.link("south").Cut()
				f.restore()
				f.refused("move clicks --to east --wait=false", "waterwheel recover skip south")

				if doesSouthReturn {
					f.link("south").Heal()
					f.settled()
				} else {
					f.powerOff("south")
					f.follow("why clicks", "recover skip south")
				}
				f.run("move clicks --to east")
				f.rest()
				f.runsIn("clicks", "east")
			})
		})
	}
}

func TestAJobOfARemovedClusterWaitsForAnOpenClusterWithoutNamingIt(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("clicks", "north", manual)
		f.join("own", "default")
		f.removesNorth()
		f.backup()
		f.run("move clicks --to south")
		f.rest()

		f.link("south").Cut()
		f.restore()
		f.refused("move clicks --to own --wait=false", "not all clusters have confirmed their jobs")
		f.shows("why clicks", "not all clusters have confirmed their jobs", "!south")
		f.shows("recover", "recover skip south")

		f.link("south").Heal()
		f.settled()
		f.runsIn("clicks", "south")
		f.run("move clicks --to own")
		f.rest()
		f.runsIn("clicks", "own")
	})
}
