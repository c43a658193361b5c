package access

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/grpcreflect/v2"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// newShop has the customers acme and globex, each with one job.
func newShop(t *testing.T) *vendor {
	t.Helper()
	v := newVendor(t)
	for _, tenant := range []string{"acme", "globex"} {
		v.customer(tenant)
		v.must(v.root, fmt.Sprintf("apply --tenant %s -f %s", tenant, v.manifest(tenant+"-job", "cluster: "+tenant+"-1")))
	}

	return v
}

// client calls with a token, or without one as root.
func (v *vendor) client(token string) *client.Client {
	v.t.Helper()
	cfg := client.Config{Hub: v.addr, CA: []byte(read(v.t, v.caFile())), Token: token}
	if dir := filepath.Dir(v.caFile()); token == "" {
		cfg.Certificate, cfg.Key = []byte(read(v.t, filepath.Join(dir, "cert.pem"))), []byte(read(v.t, filepath.Join(dir, "key.pem")))
	}
	c, err := client.New(cfg)
	check(v.t, err)
	v.t.Cleanup(c.Close)

	return c
}

func (v *vendor) acme(role string) *client.Client {
	v.t.Helper()

	return v.client(v.secretOf(v.token(v.root, role, "--tenant acme --role "+role)))
}

var allTenants = adminv1.JobFilter_builder{AllTenants: true}.Build()

func TestAllTenantsAreThoseOfTheCaller(t *testing.T) {
	v := newShop(t)
	acme := v.acme("viewer")
	for c, want := range map[*client.Client]string{v.client(""): "[acme-job globex-job] 2 2 3", acme: "[acme-job] 1 1 1"} {
		var names []string
		for j, err := range c.List(t.Context(), adminv1.ListJobsRequest_builder{Filter: allTenants, PageSize: 1}.Build()) {
			check(t, err)
			names = append(names, j.GetMetadata().GetName())
		}
		o, err := c.Fleet.GetOverview(t.Context(), new(adminv1.GetOverviewRequest))
		check(t, err)
		if got := fmt.Sprint(names, o.GetJobCounts().GetTotal(), o.GetClusterCounts().GetTotal(), o.GetTenants()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for _, err := range acme.Watch(t.Context(), adminv1.WatchJobsRequest_builder{Filter: allTenants, Cluster: "globex-1"}.Build()) {
		if connect.CodeOf(err) != connect.CodeNotFound {
			t.Fatalf("a watch of another tenant's cluster: %v", err)
		}
	}
}

func TestAWatchOutlastsTheHubButNotItsToken(t *testing.T) {
	v := newShop(t)
	steps := []func(){
		func() {
			v.must(v.root, "suspend globex-job --tenant globex")
			v.must(v.root, "suspend acme-job --tenant acme")
		},
		func() { v.stop(); v.start() },
		func() { v.must(v.root, "token revoke viewer --tenant acme") },
	}
	var got []string
	var last error
	for news, err := range v.acme("viewer").Watch(t.Context(), adminv1.WatchJobsRequest_builder{Filter: allTenants}.Build()) {
		if last = err; len(news.GetRemoved()) > 0 || strings.Contains(news.String(), "globex") {
			t.Errorf("unexpected: %v", news)
		}
		for _, j := range news.GetJobs() {
			got = append(got, fmt.Sprint(news.GetSnapshot(), j.GetMetadata().GetGeneration()))
			steps[0]()
			steps = steps[1:]
		}
	}
	if want := "[true 1 false 2 true 2]"; fmt.Sprint(got) != want || connect.CodeOf(last) != connect.CodeUnauthenticated {
		t.Errorf("got %v and then %v, want %s and a refusal", got, last, want)
	}
}

func TestReflectionNeedsACredential(t *testing.T) {
	v := newVendor(t)
	for files, allowed := range map[string]bool{"": false, filepath.Dir(v.caFile()): true} {
		c := connect.NewClient(connecthttp.NewTransport(v.caller("", files).client, "https://"+v.addr, connecthttp.WithGRPC()))
		stream := grpcreflect.NewClient(c).NewStream(t.Context())
		services, err := stream.ListServices()
		if allowed {
			check(t, err)
			_, err = stream.FileContainingSymbol("waterwheel.admin.v1.FleetService")
			check(t, err)
		} else if connect.CodeOf(err) != connect.CodeUnauthenticated {
			t.Errorf("without a credential: %v", err)
		}
		if slices.Contains(services, "waterwheel.admin.v1.JobService") != allowed {
			t.Errorf("allowed %t: %v", allowed, services)
		}
		_ = stream.Close()
	}
}

const sqlJob = `apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: report
spec:
  cluster: acme-1
  flinkVersion: "2.3"
`

const statements = `CREATE TABLE a (n INT) WITH ('connector' = 'datagen');
CREATE TABLE b (n INT) WITH ('connector' = 'print');
INSERT INTO b SELECT n FROM a;
`

func TestFaultsOfATextHaveTheirPlaces(t *testing.T) {
	v := newShop(t)
	c := v.acme("operator")
	for _, test := range []struct{ yaml, sql, want string }{
		{"", "", "[yaml:0:0]"},
		{"a: [", "", "[yaml:1:4]"},
		{strings.Repeat("#", 256<<10+1), "", "[yaml:0:0]"},
		{sqlJob + strings.Repeat("\n", 10_000), statements, "[yaml:0:0]"},
		{sqlJob + "---\n" + sqlJob, statements, "[yaml:9:1]"},
		{sqlJob + "  paralelism: 2\n  upgradeMode: none\n", statements, "[yaml:8:3 yaml:9:3]"},
		{sqlJob + "  parallelism: 2000\n", statements + "  SELECT 'x", "[yaml:8:3 sql:4:10]"},
		{sqlJob + "  sql: |\n    SET 'a' = 'b';\n    SELECT 'x\n", "", "[yaml:10:12]"},
		{sqlJob + "  sql: x\n", statements, "[yaml:8:3]"},
		{strings.Replace(sqlJob, "acme-1", "globex-1", 1), statements, "[yaml:6:3]"},
	} {
		resp, err := c.Manifests.ApplyManifest(t.Context(), adminv1.ApplyManifestRequest_builder{
			Tenant: "acme", Manifest: adminv1.Manifest_builder{Yaml: test.yaml, Sql: test.sql}.Build(),
		}.Build())
		check(t, err)
		var got []string
		for _, f := range resp.GetFaults() {
			got = append(got, fmt.Sprintf("%s:%d:%d", f.GetSource(), f.GetLine(), f.GetColumn()))
		}
		if fmt.Sprint(got) != test.want || resp.HasApplied() {
			t.Errorf("%.300s\nwant %s, got %v", test.yaml, test.want, resp)
		}
	}
	v.refused(v.root, "get job report --tenant acme", "no job")
	_, err := c.Manifests.ApplyManifest(t.Context(), adminv1.ApplyManifestRequest_builder{
		Tenant: "acme", Manifest: adminv1.Manifest_builder{Yaml: strings.Replace(sqlJob, "report", "report\n  tenant: globex", 1), Sql: statements}.Build(),
	}.Build())
	if connect.CodeOf(err) != connect.CodePermissionDenied {
		t.Errorf("a text that names another tenant: %v", err)
	}
}

func TestATextComesBackAsItWasApplied(t *testing.T) {
	v := newShop(t)
	c := v.acme("operator")
	apply := func(m *adminv1.Manifest) string {
		resp, err := c.Manifests.ApplyManifest(t.Context(), adminv1.ApplyManifestRequest_builder{Tenant: "acme", Manifest: m}.Build())
		if err != nil {
			return connect.CodeOf(err).String()
		}

		return fmt.Sprint(resp.GetApplied().GetResult(), resp.GetFaults())
	}
	got := []string{apply(adminv1.Manifest_builder{Yaml: sqlJob, Sql: statements}.Build())}
	var m *adminv1.Manifest
	for _, separate := range []bool{false, true} {
		resp, err := c.Manifests.GetManifest(t.Context(), adminv1.GetManifestRequest_builder{Tenant: "acme", Name: "report", SeparateSql: separate}.Build())
		check(t, err)
		if m = resp.GetManifest(); strings.Contains(m.GetYaml(), "INSERT") == separate || strings.Contains(m.GetYaml(), "status") {
			t.Errorf("separate %t: %v", separate, m)
		}
		got = append(got, apply(m))
	}
	m.SetSql(strings.Replace(statements, "SELECT n", "SELECT n + 1", 1))
	preview, err := c.Manifests.PreviewManifest(t.Context(), adminv1.PreviewManifestRequest_builder{Manifest: m}.Build())
	check(t, err)
	got = append(got, preview.GetPreview().GetChanges()[0].GetField(), apply(m), apply(adminv1.Manifest_builder{Yaml: sqlJob, Sql: statements, Generation: new(int32(1))}.Build()))
	if want := "[created[] unchanged[] unchanged[] spec.sql configured[] aborted]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestTheHubChoosesTheVersionOfARollback(t *testing.T) {
	v := newShop(t)
	v.refused(v.root, "rollback acme-job --tenant acme", "job acme-job has no earlier version")
	v.must(v.root, "apply --tenant acme -f "+v.manifest("acme-job", "cluster: acme-1, parallelism: 2"))
	v.must(v.root, "suspend acme-job --tenant acme")
	v.refused(v.root, "rollback acme-job --tenant acme --to 7", "has no generation 7")
	v.refused(v.root, "rollback acme-job --tenant acme --dry-run", "spec.parallelism: 2 -> 1")
	v.says(v.root, "rollback acme-job --tenant acme", "goes back to the spec of generation 1")
	v.says(v.root, "get job acme-job --tenant acme -o yaml", "state: suspended")

	v.must(v.root, "cluster tenants acme-1 --open")
	operator := v.token(v.root, "ci", "--tenant acme --role operator")
	for _, line := range []string{"rollback acme-job --to 2", "resume acme-job"} {
		v.refused(operator, line, "only an admin of the hub")
	}
}

func TestRemediesAreThoseOfTheCallerInEveryView(t *testing.T) {
	v := newShop(t)
	v.must(v.root, "suspend acme-job --tenant acme")
	for c, want := range map[*client.Client]int{v.client(""): 1, v.acme("operator"): 1, v.acme("viewer"): 0} {
		one, err := c.Jobs.GetJob(t.Context(), adminv1.GetJobRequest_builder{Tenant: "acme", Name: "acme-job"}.Build())
		check(t, err)
		list, err := c.Jobs.ListJobs(t.Context(), adminv1.ListJobsRequest_builder{Tenant: "acme", Light: true}.Build())
		check(t, err)
		overview, err := c.Fleet.GetOverview(t.Context(), adminv1.GetOverviewRequest_builder{Tenant: "acme"}.Build())
		check(t, err)
		views := append(append(list.GetItems(), overview.GetJobs()...), one.GetJob())
		if len(views) != 3 {
			t.Fatalf("%d views of the job, want 3", len(views))
		}
		for _, j := range views {
			if got := j.GetStatus().GetSummary().GetRemedies(); len(got) != want {
				t.Errorf("remedies %v, want %d", got, want)
			}
		}
	}
}
