package sim_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func withClass(class string) func(*flink.Spec) {
	return func(s *flink.Spec) { s.Jar.EntryClass = class }
}

func TestAJobFailsOverToAClusterThatJoinedAfterItsSecretWasSet(t *testing.T) {
	for name, before := range map[string]func(*fences){
		"it runs": func(*fences) {},
		"its last edit is refused": func(f *fences) {
			f.applies(sized(f.fleet, "default/clicks", "north", withPassword, manual, withClass(sim.Throws)), cli.ExitOK)
		},
		"it waits to move": func(f *fences) {
			f.join("west", "default")
			f.setsPassword("again")
			f.rest()
			f.powerOff("north")
			f.shows("move clicks --to west --wait=false")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withSealedClicks(t, func(f *fences) {
				before(f)
				f.rest()
				f.powerOff("north")
				f.join("south", "default")
				f.rest()
				f.shows("secret list", "job/clicks could not fail over to south: it cannot open secret kafka")
				f.setsPassword("second")
				f.shows("secret list", "!could not fail over")
				f.shows("failover north --to south --confirm-it-is-down --wait=false")
				f.clicksHasPassword("south", "second")
				if r := f.job("clicks").GetStatus().GetRestored(); !r.GetProven() || r.GetActual() == "" {
					f.t.Errorf("it has restored %v", r)
				}
			})
		})
	}
}

func TestANewValueUnblocksTheFailoverToAReplacedCluster(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.powerOff("north")
		f.rest()
		f.Agents = f.Agents[:len(f.Agents)-1]
		f.must(os.RemoveAll(filepath.Join(f.Dir, "north")))
		north, err := f.Prepare("north")
		f.must(err)
		north.Place.Tools, north.Place.Storage = true, f.storage
		f.must(f.Invite(f.t.Context(), north, true))
		f.powerOn("north")
		f.rest()
		f.shows("why clicks", "cluster north was replaced", "Set the secret again: `waterwheel secret set kafka`")
		f.setsPassword("second", "job/clicks configured")
		f.clicksHasPassword("north", "second")
	})
}

func TestGoingBackToOlderCodeKeepsTheNewestValue(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.applies(sized(f.fleet, "default/clicks", "north", withPassword, manual, withClass(sim.Prints)), cli.ExitOK)
		f.rest()
		f.setsPassword("second")
		f.clicksHasPassword("north", "second")
		f.answers("", "rollback clicks --to 1 --dry-run", cli.ExitError, "entryClass", "!secretVersions")
		f.shows("rollback clicks --to 1")
		f.clicksHasPassword("north", "second")
	})
}

func TestTheListHasTheValueThatRunsWhileTheSpecIsRefused(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.applies(sized(f.fleet, "default/clicks", "north", withPassword, manual, withClass(sim.Throws)), cli.ExitOK)
		f.rest()
		f.setsPassword("second", "waterwheel rollback clicks")
		f.clicksHasPassword("north", "first")
		f.shows("secret list", "clicks (runs version 1)")
		f.shows("rollback clicks")
		f.clicksHasPassword("north", "second")
		f.shows("secret list", "!runs version")
	})
}

func TestARestoredHubNamesItsSecretsAndFindsJarsBesideSnapshots(t *testing.T) {
	withFences(t, func(f *fences) {
		f.backup()
		program := jarOf("first")
		f.setsPassword("first")
		f.uploads(program)
		f.applies(sized(f.fleet, "default/clicks", "north", program.asProgram, withPassword, manual), cli.ExitOK)
		f.runsJar(program, "north")
		f.hubHasJars(0)
		f.restore()
		f.rest()
		f.shows("recover", "waterwheel secret set kafka --tenant default")
		f.shows("secret list", "cannot open secret kafka", "!no longer has the jar")
		savepoint := f.deleteClicks()
		f.shows("undelete clicks")
		f.clicksContinuesFrom(savepoint)
	})
}

func TestAJarThatIsNowhereIsNamedBeforeTheLoss(t *testing.T) {
	withFences(t, func(f *fences) {
		program := jarOf("first")
		f.uploads(program)
		f.applies(sized(f.fleet, "default/clicks", "north", program.asProgram, func(s *flink.Spec) { s.State = flink.StateSuspended }), cli.ExitOK)
		f.rest()
		f.shows("secret list", "!could not fail over")
		f.must(f.StopHub())
		f.must(os.RemoveAll(filepath.Join(f.Dir, "hub", "jars")))
		f.must(f.StartHub(f.t.Context()))
		f.rest()
		f.shows("secret list", "job/clicks could not fail over", "no longer has the jar upload://clicks.jar")
	})
}
