package sim_test

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func withPassword(s *flink.Spec) { s.Env = []flink.Variable{{Name: "PASSWORD", Sealed: "kafka"}} }

func (f *fleet) setsPassword(value string, words ...string) {
	f.t.Helper()
	f.answers(value, "secret set kafka", cli.ExitOK, words...)
}

func (f *fleet) clicksHasPassword(cluster, want string) {
	f.t.Helper()
	f.rest()
	if got := f.member(cluster).Place.Secrets("clicks").Variables["PASSWORD"]; got != want {
		f.t.Errorf("clicks works in %s with the password %q, want %q\n%s", cluster, got, want, f.run("why clicks"))
	}
}

// withSealedClicks runs a test when clicks works in north with the password "first".
func withSealedClicks(t *testing.T, test func(*fences)) {
	t.Helper()
	withTenants(t, func(all *fleet) {
		f := fenced(all)
		f.join("north", "default")
		f.applies(sized(all, "default/clicks", "north", withPassword), cli.ExitUsage, "spec.env[0].sealed", "waterwheel secret set kafka")
		f.setsPassword("first\n", "version 1 is sealed for north")
		f.applies(sized(all, "default/clicks", "north", withPassword, manual), cli.ExitOK)
		f.clicksHasPassword("north", "first")
		test(f)
	})
}

func TestANewValueIsAnEditThatCanBeRolledBack(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.setsPassword("\ufeffsecond\r\n", "job/clicks configured")
		f.clicksHasPassword("north", "second")
		f.applies(sized(f.fleet, "default/clicks", "north", withPassword, manual), cli.ExitOK, "unchanged")
		f.shows("rollback clicks")
		f.clicksHasPassword("north", "first")
		f.shows("secret list", "clicks (runs version 1)")
		f.refused("secret delete kafka", "used by job clicks")
		f.shows("secret list --tenant acme", "has no secrets")
	})
}

func TestAJobHasItsSecretWithoutTheHub(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.must(f.StopHub())
		f.powerOff("north")
		f.powerOn("north")
		f.rest()
		if got := f.member("north").Place.Secrets("clicks").Variables["PASSWORD"]; got != "first" {
			f.t.Errorf("the job came back with %q", got)
		}
		f.must(f.StartHub(f.t.Context()))
	})
}

func TestAClusterThatCannotOpenASecretIsNamedBeforehand(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.join("south", "default")
		const why = "cannot open secret kafka"
		f.shows("secret list", "south")
		f.answers("", "move clicks --to south", cli.ExitUsage, why, "waterwheel secret set kafka")
		f.shows("drain north --to south --dry-run", why)
		out, _ := f.Command(f.t.Context(), "", "dr")
		if !strings.Contains(out, why) {
			f.t.Errorf("dr does not say it:\n%s", out)
		}
		f.applies(sized(f.fleet, "default/other", "south", withPassword), cli.ExitUsage, why)
		f.applies(sized(f.fleet, "default/placed", "", withPassword), cli.ExitOK)
		f.rest()
		f.runsIn("placed", "north")
		f.shows("explain placement placed", why)

		f.setsPassword("second", "north, south")
		f.rest()
		f.shows("move clicks --to south")
		f.clicksHasPassword("south", "second")
	})
}

func TestAValueThatIsSetDuringAMoveArrivesAfterIt(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.join("south", "default")
		f.setsPassword("second")
		f.rest()
		f.link("south").Cut()
		f.shows("move clicks --to south --wait=false")
		f.setsPassword("third", "does not have it yet")
		f.link("south").Heal()
		f.rest()
		f.clicksHasPassword(f.job("clicks").GetStatus().GetCluster(), "third")
	})
}

func TestAClusterThatLostItsKeyIsGivenTheValueAgain(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		north := f.member("north")
		f.must(f.StopAgent(north))
		f.must(north.Forget("sealing.key"))
		f.powerOn("north")
		f.clicksHasPassword("north", "first") // it is not disturbed
		f.shows("why clicks", "waterwheel secret set kafka")
		f.setsPassword("second")
		f.clicksHasPassword("north", "second")
	})
}

func TestTheWayBackFromAnEditNamesTheSecretThatItLacks(t *testing.T) {
	stateless := func(s *flink.Spec) { s.UpgradeMode = flink.UpgradeStateless }
	crashes := func(s *flink.Spec) { s.Jar.EntryClass = sim.Crashes }
	withSealedClicks(t, func(f *fences) {
		f.applies(sized(f.fleet, "default/clicks", "north", withPassword, manual, stateless), cli.ExitOK)
		f.rest()
		f.join("south", "default")
		f.applies(sized(f.fleet, "default/clicks", "north", crashes, manual, stateless), cli.ExitOK)
		sleep(4 * time.Second) // the edit runs, and has not failed yet
		f.powerOff("north")
		f.rest()
		f.shows("failover north --to south --confirm-it-is-down --wait=false")
		sleep(10 * time.Minute)
		f.shows("why clicks", "the version before it does not start", "waterwheel secret set kafka", "waterwheel edit clicks")
		f.setsPassword("second")
		f.rest()
		f.clicksHasPassword("south", "second")
	})
}

func TestASecretOutlastsARestoreAndAnUndelete(t *testing.T) {
	withSealedClicks(t, func(f *fences) {
		f.backup()
		f.setsPassword("second")
		f.rest()
		f.restore()
		f.settled()
		f.shows("restart clicks")
		f.clicksHasPassword("north", "second")
		f.deleteClicks()
		f.shows("undelete clicks")
		f.clicksHasPassword("north", "second")
	})
}

func TestASealedValueIsNowhereAtTheHub(t *testing.T) {
	t.Parallel()
	const planted = "pl4nted-v4lue-of-a-secret"
	play(t, nil, func(s *scenario) {
		read := s.watchHub()
		if out, code := s.world.Command(s.t.Context(), planted, "secret", "set", "kafka"); code != cli.ExitOK {
			s.t.Fatal(out)
		}
		spec := s.spec()
		withPassword(&spec)
		s.apply(spec)
		s.wait(2 * settle)
		if got := s.member("north").Place.Secrets(jobName).Variables["PASSWORD"]; got != planted {
			s.t.Fatalf("the job works with %q", got)
		}
		atHub := read()
		for _, line := range []string{"secret list -o json", "get job " + jobName + " -o yaml", "why " + jobName, "audit", "history " + jobName} {
			atHub[line] = s.prints(line, cli.ExitOK)
		}
		for place, text := range atHub {
			for _, form := range []string{planted, hex.EncodeToString([]byte(planted)), base64.StdEncoding.EncodeToString([]byte(planted))[:32]} {
				if strings.Contains(text, form) {
					s.t.Errorf("the hub's %s has the value", place)
				}
			}
		}
		s.deploy(sim.Works)
		s.wait(2 * settle)
	})
}

func plainPassword(s *flink.Spec) {
	s.Env = []flink.Variable{{Name: "PW", Value: "hunter2"}}
	s.FlinkConfiguration = map[string]string{"s3.secret-key": "$(PW)"}
}

func TestAPlainPasswordGetsAWarningWithTheRemedy(t *testing.T) {
	withClicks(t, func(f *fleet) {
		const remedy = "waterwheel secret set pw"
		f.applies(sized(f, "default/clicks", "north", plainPassword), cli.ExitOK, "PW is used as a password", remedy)
		f.rest()
		f.shows("why clicks", remedy, "!hunter2")
	})
}

func TestAHubCanRefusePlainPasswords(t *testing.T) {
	withHub(t, func(c *hub.Config) { c.RefusePlainPasswords = true }, func(f *fleet) {
		f.join("north")
		f.applies(sized(f, "default/clicks", "north", plainPassword), cli.ExitUsage, "spec.env[0].value", "waterwheel secret set pw", "!hunter2")
	})
}
