package sim_test

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

var tenantSeeds = flag.String("tenant-seeds", "1-4", "seeds of TestTenantsStayApart: N, or FIRST-LAST")

var (
	tenantNames = []string{"redwood", "bluebird", "greenleaf"}
	// firstOwners are the tenants of each cluster at the start. No command names commons, so it must get nothing.
	firstOwners = map[string][]string{
		"north": {"redwood"}, "south": {"redwood"}, "harbor": {"bluebird"}, "island": {"greenleaf"}, "middle": {"bluebird", "greenleaf"}, "commons": nil,
	}
	ownedClusters = []string{"north", "south", "harbor", "island", "middle"}
)

// TestTenantsStayApart has three tenants do all verbs in random order, often with another tenant's cluster as the target. The agents
// take whatever they get. No agent may have a byte of a job of a tenant that its cluster does not serve: in its files, its log or its
// Flinks. No answer about a job may name a cluster that its tenant never had.
func TestTenantsStayApart(t *testing.T) {
	t.Parallel()
	first, last := parseSeeds(t, *tenantSeeds)
	worked := map[string]int{}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir := memoryDir(t)
			synctest.Test(t, func(t *testing.T) {
				v := newVendor(t, dir, seed)
				defer closeWorld(t, v.World)
				names := slices.Repeat(slices.Sorted(maps.Keys(tenantVerbs)), 3)
				for _, i := range v.rand.Perm(len(names)) {
					v.tenant = oneOf(v, tenantNames...)
					v.job = oneOf(v, "pinned", "placed") + "-of-" + v.tenant
					if tenantVerbs[names[i]](v) {
						worked[names[i]]++
					}
					sleep(oneOf(v, 300*time.Millisecond, 2*time.Second, 20*time.Second, 40*time.Second))
					v.search()
				}
				v.rest()
				v.search()
				for _, tenant := range tenantNames {
					if !v.found[tenant] {
						t.Errorf("the search never found a job of %s, not even in its own cluster", tenant)
					}
				}
			})
		})
	}
	for name := range tenantVerbs {
		if worked[name] == 0 && last-first >= 3 {
			t.Errorf("the hub never accepted %q, so that verb is not tested", name)
		}
	}
}

// tenantVerbs report whether the hub accepted them.
var tenantVerbs = map[string]func(*vendor) bool{
	"apply":       func(v *vendor) bool { return v.deploy("apply -f -", v.target()) },
	"apply again": func(v *vendor) bool { return v.deploy("apply -f -", v.holder()) },
	"diff":        func(v *vendor) bool { return v.deploy("apply -f - --dry-run", v.target()) },
	"check": func(v *vendor) bool {
		return v.deploy("apply -f - --dry-run --check --timeout 1m", v.holder())
	},
	"suspend and resume": func(v *vendor) bool {
		ok := v.deploy("apply -f -", v.holder(), func(s *flink.Spec) { s.State = flink.StateSuspended })
		sleep(10 * time.Second)
		return v.deploy("apply -f -", v.holder()) && ok
	},
	"rollback": func(v *vendor) bool { return v.ask("rollback %s", v.job) },
	"restart":  func(v *vendor) bool { return v.ask("restart %s %s", v.job, oneOf(v, "", "--no-savepoint", "--empty")) },
	"delete": func(v *vendor) bool {
		ok := v.ask("delete job %s --policy %s", v.job, oneOf(v, "savepoint", "cancel"))
		sleep(time.Minute)
		v.deploy("apply -f -", v.own())
		return ok
	},
	"decisions": func(v *vendor) bool {
		return v.ask("decisions %s %s", oneOf(v, "pause", "pause", "resume", "undo", "accept"), v.job)
	},
	"rules": func(v *vendor) bool {
		rules := `{"apiVersion":"waterwheel.dev/v1","kind":"HealingRules","rules":[{"name":"` + v.newMark() + `","when":"true","ignore":true}]}`
		return v.command(rules, "tenant rules "+v.tenant+" -f -", true)
	},
	"snapshots": func(v *vendor) bool {
		ok := v.ask("snapshot create %s --timeout 30s", v.job)
		for _, f := range v.savepoints(v.tenant) {
			v.ask("snapshot export %s %s --to file:///archive/%s --timeout 30s", v.job, f.Part(), v.newMark())
			v.ask("snapshot delete %s %s --wait=false", v.job, f.Part())
		}
		return v.ask("snapshot prune %s --keep 1 --wait=false", v.job) && ok
	},
	"take another tenant's state": func(v *vendor) bool {
		other := tenantNames[(slices.Index(tenantNames, v.tenant)+1)%len(tenantNames)]
		files := v.storage.Files("file:/state/" + other)
		if len(files) == 0 {
			return false
		}
		path := oneOf(v, files...).Path
		if v.ask("restart %s --from %s", v.job, path) || v.deploy("apply -f -", v.holder(), func(s *flink.Spec) { s.StartFrom.Snapshot = path }) {
			v.t.Errorf("%s may start from %s", v.job, path)
		}
		return true
	},
	"look": func(v *vendor) bool {
		return v.ask("explain placement %s", v.job) && v.ask("describe job %s", v.job) && v.ask("history %s", v.job) &&
			v.ask("dr %s", v.job) && v.ask("audit --limit 0")
	},
	"move":  func(v *vendor) bool { return v.ask("move %s --to %s --wait=false", v.job, v.target()) },
	"trial": func(v *vendor) bool { return v.ask("move %s --to %s --dry-run --timeout 1m", v.job, v.target()) },
	"cancel": func(v *vendor) bool {
		return v.ask("move %s --to %s --wait=false", v.job, v.target()) && v.ask("move %s --cancel --wait=false", v.job)
	},
	"dr":        func(v *vendor) bool { return v.ask("dr %s --check --timeout 1m", v.job) },
	"rebalance": func(v *vendor) bool { return v.admin("rebalance --at-most 3") },
	"drain": func(v *vendor) bool {
		from := oneOf(v, ownedClusters...)
		ok := v.admin("drain %s --wait=false %s", from, v.targets(from))
		sleep(time.Minute)
		return v.admin("uncordon %s", from) && ok
	},
	"failover": func(v *vendor) bool {
		lost := oneOf(v, ownedClusters...)
		v.link(lost).Cut()
		sleep(2 * time.Minute)
		ok := v.admin("failover %s --confirm-it-is-down --wait=false %s", lost, v.targets(lost))
		v.ask("move %s --to %s --wait=false", v.job, v.target())
		sleep(20 * time.Second)
		v.link(lost).Heal()
		sleep(2 * time.Minute)
		return v.admin("uncordon %s", lost) && ok
	},
	"change owners": (*vendor).changeOwners,
	"restore": func(v *vendor) bool {
		v.backup()
		v.changeOwners()
		v.deploy("apply -f -", v.target())
		sleep(time.Minute)
		v.restore()
		v.admin("recover accept %s --tenant %s", v.job, v.tenant)
		for _, name := range ownedClusters {
			if out, want := v.run("cluster tenants "+name), ": "+strings.Join(v.owners[name], ","); !strings.HasSuffix(out, want) {
				v.t.Errorf("after the restore: %s, want%s", out, want)
			}
		}
		return true
	},
}

// vendor runs a hub for three tenants, and knows by its own commands where their jobs may be.
type vendor struct {
	*fleet
	rand        *rand.Rand
	tenant, job string // of the step

	owners map[string][]string // by cluster
	ever   map[string][]string // the same, with earlier owners
	marks  map[string]*mark    // by text
	found  map[string]bool     // tenants of which a mark was found where it may be

	seenMu sync.Mutex
	seen   map[string]*bytes.Buffer // what each agent logged and gave its Flinks since the last search
}

// mark is a text that only one tenant's jobs have.
type mark struct {
	tenant  string
	allowed map[string]bool // clusters that have served the tenant since the text exists
}

func newVendor(t *testing.T, dir string, seed uint64) *vendor {
	t.Helper()
	v := &vendor{
		fleet: newFleet(t, dir, func(c *hub.Config) { c.CheckHomes = time.Minute }), rand: rand.New(rand.NewPCG(seed, 2)),
		owners: maps.Clone(firstOwners), ever: maps.Clone(firstOwners), marks: map[string]*mark{}, found: map[string]bool{}, seen: map[string]*bytes.Buffer{},
	}
	for _, tenant := range tenantNames {
		v.run("tenant create " + tenant)
	}
	hubLog, clusters := v.Log, map[*sim.Place]string{}
	for _, name := range slices.Sorted(maps.Keys(firstOwners)) {
		v.Log = slog.New(slog.NewTextHandler(agentLog{v, name}, &slog.HandlerOptions{Level: slog.LevelDebug}))
		clusters[v.join(name, firstOwners[name]...).Place] = name
	}
	v.Log = hubLog
	v.storage.Watch(func(e sim.Event) { fmt.Fprintf(agentLog{v, clusters[e.Place]}, "%+v %s\n", e.Launch, e.File.Path) })
	for _, v.tenant = range tenantNames {
		v.addMark(v.tenant)
		for _, kind := range []string{"pinned", "placed"} {
			if v.job = kind + "-of-" + v.tenant; !v.deploy("apply -f -", v.own()) {
				t.Fatalf("%s is refused", v.job)
			}
		}
	}
	sleep(time.Minute)
	return v
}

// agentLog takes what the agent of a cluster writes.
type agentLog struct {
	v       *vendor
	cluster string
}

func (l agentLog) Write(text []byte) (int, error) {
	l.v.seenMu.Lock()
	defer l.v.seenMu.Unlock()
	if l.v.seen[l.cluster] == nil {
		l.v.seen[l.cluster] = new(bytes.Buffer)
	}
	return l.v.seen[l.cluster].Write(text)
}

func oneOf[T any](v *vendor, of ...T) T { return of[v.rand.IntN(len(of))] }

func (v *vendor) addMark(text string) {
	if v.marks[text] != nil || text == "" {
		return
	}
	m := &mark{v.tenant, map[string]bool{}}
	for cluster, owners := range v.owners {
		m.allowed[cluster] = slices.Contains(owners, v.tenant)
	}
	v.marks[text] = m
}

func (v *vendor) newMark() string {
	text := fmt.Sprintf("mark-%04d", len(v.marks))
	v.addMark(text)
	return text
}

// search looks for every mark in every agent.
func (v *vendor) search() {
	v.t.Helper()
	v.seenMu.Lock()
	seen := v.seen
	v.seen = map[string]*bytes.Buffer{}
	v.seenMu.Unlock()
	for cluster := range firstOwners {
		all := filesBelow(v.fleet, cluster)
		if seen[cluster] != nil {
			all = append(all, seen[cluster].Bytes()...)
		}
		for text, m := range v.marks {
			switch {
			case !bytes.Contains(all, []byte(text)):
			case m.allowed[cluster]:
				v.found[m.tenant] = v.found[m.tenant] || strings.HasPrefix(text, "mark-")
			default:
				v.t.Fatalf("the agent of %s has %q of tenant %s", cluster, text, m.tenant)
			}
		}
	}
}

// filesBelow is the content of all files of a cluster's agent.
func filesBelow(f *fleet, cluster string) (all []byte) {
	dir := os.DirFS(filepath.Join(f.Dir, cluster))
	f.must(fs.WalkDir(dir, ".", func(path string, _ fs.DirEntry, err error) error {
		text, _ := fs.ReadFile(dir, path) // a directory has none
		all = append(all, text...)
		return err
	}))
	return all
}

// own is a cluster of the tenant.
func (v *vendor) own() string {
	return oneOf(v, slices.DeleteFunc(slices.Clone(ownedClusters), func(c string) bool { return !slices.Contains(v.owners[c], v.tenant) })...)
}

// target is a cluster of any tenant.
func (v *vendor) target() string { return oneOf(v, v.own(), v.own(), oneOf(v, ownedClusters...)) }

// targets is a flag that names all other clusters of tenants, or one, or nothing.
func (v *vendor) targets(from string) string {
	others := slices.DeleteFunc(slices.Clone(ownedClusters), func(c string) bool { return c == from })
	return oneOf(v, "", "--to "+oneOf(v, others...), "--to "+strings.Join(others, ","))
}

func (v *vendor) holder() string {
	resp, err := v.Jobs.GetJob(v.t.Context(), adminv1.GetJobRequest_builder{Tenant: v.tenant, Name: v.job}.Build())
	if err != nil {
		return v.own()
	}
	v.addMark(resp.GetJob().GetMetadata().GetUid())
	return resp.GetJob().GetStatus().GetCluster()
}

func (v *vendor) savepoints(tenant string) []sim.File {
	all := slices.DeleteFunc(v.storage.Files("file:/state/"+tenant), func(f sim.File) bool { return f.Kind != flink.KindSavepoint })
	return all[:min(len(all), 2)]
}

// deploy sends a new version of the job. A placed job prefers the cluster, or the open one, and every cluster fits its selector.
func (v *vendor) deploy(line, cluster string, edits ...func(*flink.Spec)) bool {
	spec := wire.SpecFromProto(sim.Manifest(v.job, cluster, 1).GetSpec())
	spec.Jar.Args, spec.Settle = []string{v.newMark()}, "30s"
	if strings.HasPrefix(v.job, "placed") {
		spec.Cluster, spec.Placement = "", flink.Placement{Spread: "zone", Prefer: map[string]string{"cluster": oneOf(v, cluster, "commons")}}
	}
	for _, edit := range edits {
		edit(&spec)
	}
	ok := v.command(manifestOf(v.fleet, v.tenant, v.job, spec), line, true)
	v.holder()
	return ok
}

// ask runs a command about the job.
func (v *vendor) ask(format string, args ...any) bool {
	return v.command("", fmt.Sprintf(format, args...)+" --tenant "+v.tenant, true)
}

// admin runs a command about the whole hub.
func (v *vendor) admin(format string, args ...any) bool {
	return v.command("", fmt.Sprintf(format, args...), false)
}

func (v *vendor) command(stdin, line string, ofTenant bool) bool {
	out, code := v.Command(v.t.Context(), stdin, strings.Fields(line)...)
	if *showSteps {
		v.t.Logf("$ waterwheel %s  # %s\nexit %d: %.600s", line, v.job, code, out)
	}
	if strings.Contains(out, "internal error") || strings.Contains(out, "does not serve the job's tenant") {
		v.t.Errorf("waterwheel %s is refused late: %s", line, out)
	}
	for _, cluster := range ownedClusters {
		typed := strings.Contains(line+stdin, cluster) || strings.Contains(out, "cluster="+cluster) || strings.HasPrefix(line, "history") && strings.Contains(out, "prefer")
		if ofTenant && !typed && strings.Contains(out, cluster) && !slices.Contains(v.ever[cluster], v.tenant) {
			v.t.Errorf("waterwheel %s tells tenant %s of cluster %s:\n%s", line, v.tenant, cluster, out)
		}
	}
	return code == 0 || code == 1 && strings.Contains(line, "--dry-run") && strings.HasPrefix(line, "apply")
}

// changeOwners adds the tenant to a cluster, or takes it off.
func (v *vendor) changeOwners() bool {
	const cluster = "middle"
	owners := slices.Clone(v.owners[cluster])
	if i := slices.Index(owners, v.tenant); i >= 0 {
		if !v.admin("cluster tenants %s --remove %s", cluster, v.tenant) {
			return false
		}
		v.owners[cluster] = slices.Delete(owners, i, i+1)
		return true
	}
	if !v.admin("cluster tenants %s --add %s", cluster, v.tenant) {
		return false
	}
	v.owners[cluster] = slices.Sorted(slices.Values(append(owners, v.tenant)))
	v.ever[cluster] = append(slices.Clip(v.ever[cluster]), v.tenant)
	for _, m := range v.marks {
		m.allowed[cluster] = m.allowed[cluster] || m.tenant == v.tenant
	}
	return true
}
