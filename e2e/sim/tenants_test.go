package sim_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// withTenants runs a test on a hub with the tenants acme and acme2, and no cluster.
func withTenants(t *testing.T, test func(*fleet)) {
	t.Helper()
	withHub(t, func(*hub.Config) {}, func(f *fleet) {
		f.run("tenant create acme")
		f.run("tenant create acme2")
		test(f)
	})
}

// withoutDailyChecks runs a test on a hub that checks no other cluster for a job by itself.
func withoutDailyChecks(t *testing.T, test func(*fleet)) {
	t.Helper()
	withHub(t, func(c *hub.Config) { c.CheckHomes = 0 }, test)
}

func withHub(t *testing.T, edit func(*hub.Config), test func(*fleet)) {
	t.Helper()
	t.Parallel()
	dir := memoryDir(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, dir, edit)
		defer closeWorld(t, f.World)
		test(f)
	})
}

func manifestOf(f *fleet, tenant, name string, spec flink.Spec) string {
	j := sim.Manifest(name, "", 1)
	j.GetMetadata().SetTenant(tenant)
	j.SetSpec(wire.SpecToProto(spec))
	text, err := protojson.Marshal(j)
	f.must(err)
	return string(text)
}

// sized is the manifest of TENANT/NAME with 1Gi for each process. Without a cluster, the hub chooses.
func sized(f *fleet, job, cluster string, edits ...func(*flink.Spec)) string {
	tenant, name, _ := strings.Cut(job, "/")
	spec := wire.SpecFromProto(sim.Manifest(name, cluster, 1).GetSpec())
	spec.JobManager.Memory, spec.TaskManager.Memory, spec.TaskManager.Slots, spec.Settle = "1Gi", "1Gi", 1, "30s"
	if cluster == "" {
		spec.Placement.Spread = "zone"
	}
	for _, edit := range edits {
		edit(&spec)
	}
	return manifestOf(f, tenant, name, spec)
}

// answers wants a command to end with a code, and to print some words. It must not print those that begin with "!".
func (f *fleet) answers(stdin, line string, code int, words ...string) string {
	f.t.Helper()
	out, got := f.Command(f.t.Context(), stdin, strings.Fields(line)...)
	if got != code {
		f.t.Errorf("waterwheel %s: exit %d, want %d: %s", line, got, code, out)
	}
	for _, w := range words {
		if w, banned := strings.CutPrefix(w, "!"); strings.Contains(out, w) == banned {
			f.t.Errorf("waterwheel %s: has %q: %t\n%s", line, w, banned, out)
		}
	}
	return out
}

func (f *fleet) applies(manifest string, code int, words ...string) string {
	f.t.Helper()
	return f.answers(manifest, "apply -f -", code, words...)
}

func (f *fleet) shows(line string, words ...string) string {
	f.t.Helper()
	return f.answers("", line, cli.ExitOK, words...)
}

func TestAClosedClusterLooksLikeNone(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.shows("cluster invite north --tenants acme", "tenants[0].name=acme", "tenants[0].namespace=waterwheel-acme", "!Warning")
		f.join("north") // invited again, it keeps its tenants
		f.join("south", "acme2")
		closed := f.applies(sized(f, "acme/j", "south"), cli.ExitUsage, "tenant acme has no such cluster")
		if none := f.applies(sized(f, "acme/j", "soutx"), cli.ExitUsage, "!south"); strings.ReplaceAll(none, "soutx", "south") != closed {
			f.t.Errorf("a closed cluster: %s\none that does not exist: %s", closed, none)
		}
		f.applies(sized(f, "default/j", ""), cli.ExitUsage, "tenant default has none", "!north", "!south")
		f.applies(sized(f, "acme/j", ""), cli.ExitOK)
		f.rest()
		f.shows("explain placement j --tenant acme", "north", "!south")
		f.answers("", "move j --to south --tenant acme", cli.ExitUsage, "has no such cluster")
		f.shows("drain north --dry-run", "there is no other cluster for tenant acme", "!south")
		f.shows("drain north --to south --dry-run", "none of the named clusters serves tenant acme")
	})
}

func TestAnOpenClusterIsChosenOnlyForTenantsWithoutOwn(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.mayRunTwice() // two tenants have a job j
		f.join("north", "acme")
		f.join("commons")
		f.shows("get clusters", "Warning: Cluster commons is open", "!Cluster north is open")
		prefer := func(s *flink.Spec) { s.Placement.Prefer = map[string]string{"cluster": "commons"} }
		f.applies(sized(f, "acme/j", "", prefer), cli.ExitOK)
		f.applies(sized(f, "acme2/j", "", prefer), cli.ExitOK)
		f.applies(sized(f, "acme/named", "commons"), cli.ExitOK)
		f.rest()
		f.shows("get job j --tenant acme", "north")
		f.shows("get job j --tenant acme2", "commons")
		f.shows("drain north --dry-run", "tenant acme has clusters of its own")
		f.applies(sized(f, "acme/k", "", func(s *flink.Spec) { s.Placement.Selector = map[string]string{"a": "b"} }), cli.ExitUsage, "north", "!commons")
		f.shows("move j --to commons --tenant acme")
	})
}

func TestATenantLeavesAClusterAfterItsJobs(t *testing.T) {
	withTenants(t, func(f *fleet) {
		north := f.join("north")
		f.applies(sized(f, "acme2/stays", "north"), cli.ExitOK)
		f.rest()
		f.refused("cluster tenants north --add acme", "acme2/stays")
		f.shows("cluster tenants north --add acme,acme2", "acme,acme2")
		f.refused("cluster tenants north --remove acme2", "acme2/stays")
		f.answers("", "cluster tenants north --remove acme,acme2", cli.ExitUsage, "could put the jobs of any tenant there")
		f.answers("", "cluster tenants north --add acne", cli.ExitUsage, "no such tenant", `"acme"`)

		north.Link.Cut()
		sleep(2 * time.Minute)
		f.applies(sized(f, "acme2/unseen", "north"), cli.ExitOK)
		f.run("delete job unseen --tenant acme2")
		f.run("delete job stays --tenant acme2")
		f.shows("cluster tenants north --remove acme2", "!acme2")
		f.run("delete job stays --policy cancel --tenant acme2")
		north.Link.Heal()
		f.rest()
		f.shows("get jobs --tenant acme2", "No jobs")
		if runs := north.Place.Alive(); len(runs) > 0 {
			f.t.Errorf("north still runs %v", runs)
		}
	})
}

func TestTheNameOfARemovedClusterGivesNoJobsToOthers(t *testing.T) {
	for name, c := range map[string]struct {
		tenants []string
		runs    int
	}{"another tenant": {[]string{"acme2"}, 0}, "open": {nil, 0}, "the same tenant": {[]string{"acme"}, 1}} {
		t.Run(name, func(t *testing.T) {
			withTenants(t, func(f *fleet) {
				f.mayRunTwice()
				old := f.join("north", "acme")
				f.applies(sized(f, "acme/j", "north"), cli.ExitOK)
				f.rest()
				f.must(f.StopAgent(old))
				f.run("cluster remove north --force")
				f.Agents = nil
				f.must(os.RemoveAll(filepath.Join(f.Dir, "north")))
				next := f.join("north", c.tenants...)
				f.rest()
				if runs := next.Place.Alive(); len(runs) != c.runs {
					f.t.Errorf("the new cluster runs %v, want %d", runs, c.runs)
				}
			})
		})
	}
}

func TestAnAgentKeepsNothingOfATenantThatItDoesNotServe(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.run("cluster invite north")
		secret := func(s *flink.Spec) { s.Jar.Args = []string{"recipe-of-others"} }
		f.applies(sized(f, "acme2/early", "north", secret), cli.ExitOK) // the hub cannot know yet
		north, err := f.Join(f.t.Context(), "north", func(m *sim.Member) { m.Serve("acme") })
		f.must(err)
		f.rest()
		f.shows("why early --tenant acme2", "does not serve the job's tenant")
		f.shows("describe cluster north", "Agent serves:      acme\n")
		f.applies(sized(f, "acme2/late", "north", secret), cli.ExitUsage, "its agent does not serve tenant acme2")
		f.applies(sized(f, "acme2/late", "", secret), cli.ExitUsage, "its agent does not serve tenant acme2")
		for _, text := range []string{"recipe-of-others", "acme2", "early"} {
			if bytes.Contains(filesBelow(f, "north"), []byte(text)) {
				f.t.Errorf("the agent has saved %q", text)
			}
		}

		restart := func(tenants ...string) {
			f.must(f.StopAgent(north))
			north.Serve(tenants...)
			f.must(f.StartAgent(f.t.Context(), north))
			f.rest()
		}
		restart("acme", "acme2")
		f.shows("get job early --tenant acme2", "Running")
		restart("acme")
		f.applies(sized(f, "acme2/early", "north", secret, func(s *flink.Spec) { s.State = flink.StateSuspended }), cli.ExitOK)
		f.rest()
		f.shows("get job early --tenant acme2", "Suspended")
		f.run("delete job early --tenant acme2")
		f.run("wait job/early --for deleted --tenant acme2")
	})
}

func TestARestoreOpensNoCluster(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.join("closed-since")
		f.join("given-away", "acme")
		f.applies(sized(f, "acme/left", "given-away"), cli.ExitOK)
		f.rest()
		f.backup()
		f.run("cluster tenants closed-since --add acme")
		f.run("move left --to closed-since --tenant acme")
		f.rest()
		f.run("cluster tenants given-away --add acme2 --remove acme")
		f.applies(sized(f, "acme2/new", "given-away"), cli.ExitOK)
		f.join("joined-since", "acme")
		f.join("joined-open")
		f.run("cluster tenants joined-open --add acme2")
		f.rest()

		f.restore()
		f.settled()
		for cluster, tenant := range map[string]string{"closed-since": "acme", "given-away": "acme2", "joined-since": "acme", "joined-open": "acme2"} {
			if out := f.run("cluster tenants " + cluster); !strings.HasSuffix(out, "tenants: "+tenant) {
				f.t.Errorf("%s, want %s", out, tenant)
			}
		}
		f.shows("get job left --tenant acme", "closed-since", "Running")
		f.shows("get job new --tenant acme2", "given-away", "Running")
	})
}

// Each certificate comes with a receipt. Only the agent's old receipt has the tenants that the hub lost.
func TestARenewalBeforeTheFirstStreamOpensNoCluster(t *testing.T) {
	withTenants(t, func(f *fleet) {
		var streamsWait atomic.Bool
		f.equip = func(m *sim.Member) {
			m.Jitter = func() float64 { // the agent asks for it before it tries to connect again
				for streamsWait.Load() {
					time.Sleep(time.Second)
				}
				return 0.5
			}
		}
		f.join("north", "acme")
		f.backup()
		f.run("cluster tenants north --add acme2 --remove acme")
		f.rest()

		streamsWait.Store(true)
		f.restore()
		sleep(certificateLife / 2)
		f.shows("audit --all-tenants", "cluster.renew")
		streamsWait.Store(false)
		f.settled()
		if out := f.run("cluster tenants north"); !strings.HasSuffix(out, "tenants: acme2") {
			f.t.Errorf("%s, want acme2", out)
		}
	})
}

func TestAnOrderForAClusterThatWasGivenAwayIsNotSentAfterARestore(t *testing.T) {
	withTenants(t, func(f *fleet) {
		north := f.join("north", "acme")
		f.backup()
		f.run("cluster tenants north --add acme2 --remove acme")
		f.rest()
		north.Link.Cut()
		f.restore()
		f.refused("cluster tenants north --add default", "recover skip north")
		f.run("recover skip north")
		f.applies(sized(f, "acme/too-late", "north"), cli.ExitOK) // by the list of the backup
		north.Link.Heal()
		f.rest()
		if bytes.Contains(filesBelow(f, "north"), []byte("too-late")) {
			f.t.Error("the cluster of acme2 has a job of acme")
		}
		f.refused("recover accept too-late --tenant acme", "does not serve")
		f.follow("why too-late --tenant acme", "recover discard")
	})
}

func TestAJobCannotNameAnotherTenantsState(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.join("north", "acme", "acme2")
		savepoint := map[string]sim.File{}
		for _, tenant := range []string{"acme", "acme2"} {
			f.applies(sized(f, tenant+"/of-"+tenant, "north"), cli.ExitOK)
			f.rest()
			f.run("snapshot create of-" + tenant + " --tenant " + tenant)
			for _, file := range f.storage.Files("file:/state/" + tenant) {
				if file.Kind == flink.KindSavepoint {
					savepoint[tenant] = file
				}
			}
		}
		const foreign = "state directory of another tenant"
		own, other := savepoint["acme"], savepoint["acme2"]
		f.applies(sized(f, "acme/k", "north", func(s *flink.Spec) { s.StartFrom.Snapshot = other.Path }), cli.ExitUsage, "spec.startFrom.snapshot", foreign)
		f.applies(sized(f, "acme/k", "north", func(s *flink.Spec) { s.StateStorage.Root = "file:///state/acme2" }), cli.ExitUsage, "spec.stateStorage.root", foreign)
		f.answers("", "restart of-acme --tenant acme --from "+other.Path, cli.ExitUsage, foreign)
		f.answers("", "snapshot export of-acme "+own.Part()+" --tenant acme --to file:///state/acme2/gift", cli.ExitUsage, foreign)
		for _, name := range []string{other.Path, "../../acme2/" + other.Run.UID + "/" + other.Part()} {
			if out, code := f.Command(f.t.Context(), "", "snapshot", "delete", "of-acme", name, "--tenant", "acme"); code == cli.ExitOK {
				f.t.Errorf("acme may delete %s: %s", name, out)
			}
		}
		f.applies(sized(f, "acme/k", "north", func(s *flink.Spec) { s.StartFrom.Snapshot = own.Path }), cli.ExitOK)
		f.run("snapshot export of-acme " + own.Part() + " --tenant acme --to file:///handover/1")
		f.applies(sized(f, "acme2/heir", "north", func(s *flink.Spec) { s.StartFrom.Snapshot = "file:///handover/1" }), cli.ExitOK)
	})
}

func TestQuotas(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.join("north")
		f.join("south")
		tasks := func(n int32) func(*flink.Spec) { return func(s *flink.Spec) { s.Parallelism = n } }
		suspended := func(s *flink.Spec) { s.State = flink.StateSuspended }
		f.shows("tenant quota acme --jobs 3 --memory 6Gi", "jobs: 0/3, memory: 0/6Gi")

		f.applies(sized(f, "acme/big", "north", tasks(3)), cli.ExitOK)
		f.rest()
		f.applies(sized(f, "acme/b", "north", tasks(2)), cli.ExitConflict, "needs 3Gi", "take 4Gi of 6Gi")
		f.answers(sized(f, "acme/b", "north", tasks(2)), "diff -f -", cli.ExitConflict, "quota exceeded")
		f.applies(sized(f, "acme/b", "north", func(s *flink.Spec) { s.Autoscale.MaxParallelism = 8 }), cli.ExitConflict, "needs 9Gi", "autoscaling")
		f.applies(sized(f, "acme2/b", "north", tasks(8)), cli.ExitOK)
		f.applies(sized(f, "acme/b", "north", tasks(2), suspended), cli.ExitOK)
		f.applies(sized(f, "acme/b", "north", tasks(2)), cli.ExitConflict, "quota exceeded")
		f.applies(sized(f, "acme/big", "south", tasks(6)), cli.ExitConflict, "quota exceeded")

		f.applies(sized(f, "acme/big", "north", func(s *flink.Spec) { s.Jar.EntryClass = sim.Throws }), cli.ExitOK)
		f.rest()
		f.shows("get tenants", "2/3", "4Gi/6Gi") // the small version is refused, so the large one runs
		f.applies(sized(f, "acme/big", "north"), cli.ExitOK)
		f.rest()
		f.applies(sized(f, "acme/b", "north", tasks(2)), cli.ExitOK)
		f.refused("rollback big --to 1 --tenant acme", "quota exceeded")
		rules := `{"apiVersion":"waterwheel.dev/v1","kind":"HealingRules","rules":[{"name":"more","when":"true","set":{"parallelism":9}}]}`
		f.answers(rules, "tenant rules acme -f -", cli.ExitConflict, "20Gi")

		f.shows("tenant quota acme --memory 1Gi", "jobs: 2/3, memory: 5Gi/1Gi", "above its quota")
		f.applies(sized(f, "acme/big", "north", func(s *flink.Spec) { s.Jar.Args = []string{"fixed"} }), cli.ExitOK)
		f.applies(sized(f, "acme/b", "north", tasks(2), suspended), cli.ExitOK)

		f.shows("tenant quota acme --jobs 5 --memory 0", "no limit")
		var many []string
		for i := range 40 {
			many = append(many, sized(f, fmt.Sprint("acme/j", i), "north", suspended))
		}
		f.applies(strings.Join(many, "\n---\n"), cli.ExitConflict, "has 5 of 5 jobs")
		f.shows("get tenants", "5/5")
		f.answers("", "tenant quota acme --jobs -1", cli.ExitUsage, "must be positive")
	})
}

func TestTheAuditLogNamesWhoAskedForAMove(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.mayRunTwice()
		f.join("north", "acme")
		f.join("south", "acme")
		f.join("east", "acme2")
		f.applies(sized(f, "acme/clicks", "north"), cli.ExitOK)
		f.applies(sized(f, "acme2/orders", "east"), cli.ExitOK)
		f.rest()
		f.run("move clicks --to south --tenant acme")
		f.rest()
		f.run("drain south --to north --wait=false")
		f.rest()
		f.run("uncordon south")
		f.link("north").Cut()
		f.rest()
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		if out := f.shows("history clicks --tenant acme", "!hub"); strings.Count(out, "admin/test") != 4 {
			f.t.Errorf("not all four versions are by the admin:\n%s", out)
		}
		f.shows("audit --tenant acme --by hub", "!job.move")
		f.run("delete job clicks --tenant acme")
		f.rest()

		f.shows("audit clicks --tenant acme --limit 0", "job.apply", "job.failover", "job.gone", "!tenant.create")
		f.shows("audit --tenant acme --limit 0", "tenant.create", "cluster.drain", "!acme2", "!orders")
		f.shows("audit --all-tenants --by test --limit 0", "acme2/orders", "cluster.drain", "tenants [acme]", "!job.gone")
		f.shows("audit --all-tenants --since 5m", "job.delete", "!job.failover")
		f.shows("audit --all-tenants --until 5m --limit 0", "!job.delete", "job.failover")
		f.answers("", "audit --tenant acne", cli.ExitNotFound, "acme")
		f.answers("", "audit --since 1h --until 2h", cli.ExitUsage, "must be before until")
		f.answers("", "audit --page nonsense", cli.ExitUsage, "is not valid")

		whole, paged := f.run("audit --tenant acme --limit 0 -o json"), ""
		for page := ""; ; {
			lines, rest, more := strings.Cut(f.run("audit --tenant acme --limit 3 -o json"+page), "For older records, repeat the command with")
			if paged += lines; !more {
				break
			}
			page, _, _ = strings.Cut(rest, ",")
		}
		if paged != whole {
			f.t.Errorf("the pages are\n%s\nthe whole log is\n%s", paged, whole)
		}
		for line := range strings.Lines(whole) {
			var r struct{ At, Who, Verb, Tenant string }
			if err := json.Unmarshal([]byte(line), &r); err != nil || r.At == "" || r.Who == "" || r.Verb == "" || r.Tenant != "acme" {
				f.t.Errorf("line %s: %v", line, err)
			}
		}
	})
}
