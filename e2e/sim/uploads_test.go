package sim_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// jar is the content of one.
type jar string

func jarOf(text string) jar { return jar("PK\x03\x04" + text) }

func (j jar) checksum() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(j))) }

func (j jar) asProgram(s *flink.Spec) { s.Jar.URI, s.Jar.SHA256 = "upload://clicks.jar", j.checksum() }

// puts wants an upload by the holder of a token to get a status, and an answer with some words.
func (f *fleet) puts(token, path string, content jar, status int, words string) {
	f.t.Helper()
	req, err := http.NewRequestWithContext(f.t.Context(), http.MethodPut, "https://admins.test/uploads/"+path, strings.NewReader(string(content)))
	f.must(err)
	_, web := f.As(token)
	resp, err := web.Do(req)
	f.must(err)
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(body), words) {
		f.t.Errorf("PUT %s: %s: %s; want %d with %q", path, resp.Status, body, status, words)
	}
}

func (f *fleet) uploads(j jar) {
	f.t.Helper()
	f.puts("", "default/"+j.checksum(), j, http.StatusNoContent, "")
}

func (f *fleet) hubHasJars(want int) {
	f.t.Helper()
	if files, _ := filepath.Glob(filepath.Join(f.Dir, "hub", "jars", "*", "*")); len(files) != want {
		f.t.Errorf("the hub has %q, want %d jars", files, want)
	}
}

func (f *fences) runsJar(j jar, cluster string) {
	f.t.Helper()
	f.rest()
	f.runsIn("clicks", cluster)
	if got := f.lastStart("clicks").Launch.Spec.Jar.SHA256; got != j.checksum() {
		f.t.Errorf("clicks runs the jar %s, want %s", got, j.checksum())
	}
}

// withUploadedClicks runs a test when clicks works in north with a jar that the hub no longer has.
func withUploadedClicks(t *testing.T, test func(*fences, jar)) {
	t.Helper()
	withFences(t, func(f *fences) {
		first := jarOf("first")
		manifest := sized(f.fleet, "default/clicks", "north", first.asProgram, auto)
		f.applies(manifest, cli.ExitUsage, "spec.jar.uri", "spec.jar.file")
		f.uploads(first)
		f.applies(manifest, cli.ExitOK)
		f.runsJar(first, "north")
		f.hubHasJars(0)
		test(f, first)
	})
}

func TestRollbackMoveAndFailoverNeedNoJarAtTheHub(t *testing.T) {
	withUploadedClicks(t, func(f *fences, first jar) {
		second := jarOf("second")
		f.uploads(second)
		f.applies(sized(f.fleet, "default/clicks", "north", second.asProgram, auto), cli.ExitOK)
		f.runsJar(second, "north")
		f.hubHasJars(0)
		f.shows("rollback clicks")
		f.runsJar(first, "north")
		f.shows("move clicks --to south")
		f.runsJar(first, "south")
		f.powerOff("south")
		f.rest()
		f.runsJar(first, "north")
	})
}

func TestARestoredHubRollsBackToAJarThatItsBackupLacks(t *testing.T) {
	for name, isLost := range map[string]bool{"the state storage has it": false, "it is lost": true} {
		t.Run(name, func(t *testing.T) {
			withUploadedClicks(t, func(f *fences, _ jar) {
				f.backup()
				deploy := func(j jar) {
					f.uploads(j)
					f.applies(sized(f.fleet, "default/clicks", "north", j.asProgram, auto), cli.ExitOK)
					f.runsJar(j, "north")
				}
				second, fourth := jarOf("second"), jarOf("fourth")
				deploy(second)
				f.restore()
				deploy(jarOf("third"))
				deploy(fourth)
				if isLost {
					f.storage.LoseJars()
				}
				f.shows("rollback clicks --to 2")
				if !isLost {
					f.runsJar(second, "north")
					return
				}
				sleep(10 * time.Minute)
				f.shows("why clicks", "apply the job's manifest again")
				if last := f.lastStart("clicks").Launch; last.Spec.Jar.SHA256 != fourth.checksum() || f.member("north").Place.Working(last.Run.UID) != 1 {
					f.t.Errorf("the last start was of generation %d, or its run has ended", last.Generation)
				}
			})
		})
	}
}

func TestAJobHasItsJarWithoutTheHub(t *testing.T) {
	withUploadedClicks(t, func(f *fences, _ jar) {
		uid := f.job("clicks").GetMetadata().GetUid()
		f.must(f.StopHub())
		f.powerOff("north")
		f.powerOn("north")
		f.rest()
		if n := f.member("north").Place.Working(uid); n != 1 {
			f.t.Errorf("the job works %d times", n)
		}
		f.must(f.StartHub(f.t.Context()))
	})
}

func TestALostJarIsAskedForAndTheJobGoesOn(t *testing.T) {
	withUploadedClicks(t, func(f *fences, first jar) {
		f.storage.LoseJars()
		f.member("north").Place.KillAll()
		f.rest()
		f.shows("why clicks", "apply the job's manifest again")
		f.uploads(first)
		sleep(10 * time.Minute)
		f.runsJar(first, "north")
	})
}

func TestTheHubKeepsAJarForAClusterThatIsAway(t *testing.T) {
	withUploadedClicks(t, func(f *fences, _ jar) {
		second := jarOf("second")
		f.link("north").Cut()
		f.uploads(second)
		f.uploads(jarOf("that no job names"))
		f.applies(sized(f.fleet, "default/clicks", "north", second.asProgram, auto), cli.ExitOK)
		f.restartHub(time.Second)
		sleep(70 * time.Minute)
		f.hubHasJars(1)
		f.link("north").Heal()
		f.runsJar(second, "north")
	})
}

func TestTheOwnerOfAClusterCanForbidUploads(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.equip = func(m *sim.Member) {
			m.Config().Jobs = agent.PolicyConfig{Jars: []string{"connectors"}}
		}
		f.join("north")
		first := jarOf("first")
		f.uploads(first)
		f.Command(f.t.Context(), sized(f, "default/clicks", "north", first.asProgram), "apply", "-f", "-")
		f.rest()
		if out, _ := f.Command(f.t.Context(), "", "why", "clicks"); !strings.Contains(out, "jobs.jars") || len(f.member("north").Place.Alive()) > 0 {
			f.t.Errorf("the job was not refused:\n%s", out)
		}
	})
}

func TestAnUploadIsSavedWholeOrNotAtAll(t *testing.T) {
	withHub(t, func(c *hub.Config) { c.Jars.Quota = "1Mi" }, func(f *fleet) {
		token := func(role string) string {
			return tokenForm.FindString(f.run("token create " + role + " --tenant acme --role " + role))
		}
		f.run("tenant create acme")
		f.join("north", "acme", "default")
		operator, small, large := token("operator"), jarOf("small"), jarOf(strings.Repeat("x", 700<<10))
		f.puts(operator, "acme/"+small.checksum(), jarOf("other"), http.StatusBadRequest, "the upload has the checksum")
		f.puts(operator, "acme/"+jar("text").checksum(), "text", http.StatusBadRequest, "must be a jar")
		f.puts(operator, "acme/..%2fdefault", small, http.StatusBadRequest, "sha256")
		f.puts(operator, "default/"+small.checksum(), small, http.StatusForbidden, "")
		f.puts(token("viewer"), "acme/"+small.checksum(), small, http.StatusForbidden, "")
		f.hubHasJars(0)

		f.puts(operator, "acme/"+large.checksum(), large, http.StatusNoContent, "")
		f.puts(operator, "acme/"+(large+"y").checksum(), large+"y", http.StatusBadRequest, "jars.quota")
		f.applies(sized(f, "default/clicks", "north", large.asProgram), cli.ExitUsage, "spec.jar.uri") // it is another tenant's
		f.uploads(large)
		f.hubHasJars(2)
	})
}
