package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// newFleet has six running jobs in a connected cluster. Job n is n seconds behind, and the odd ones have the label odd.
func newFleet(t *testing.T, change func(*admin.Config)) *desk {
	t.Helper()
	d := newDesk(t, func(_ *desk, c *admin.Config) {
		c.Now = func(uid string) (flink.Figures, bool) { return flink.Figures{LagSeconds: float64(uid[3] - '0')}, true }
		c.Past = func(string) (hour, day []flink.Figures) {
			return []flink.Figures{{At: time.Now().Add(-7 * time.Minute), LagSeconds: 4}, {At: time.Now(), LagSeconds: 2}}, nil
		}
		if change != nil {
			change(c)
		}
	})
	d.fill(6)
	d.connected(true)
	for n := range 6 {
		d.reports(n, flink.Running)
		if n%2 == 1 {
			d.change(n, func(j *store.Job) { j.Labels = map[string]string{"odd": "Yes"} })
		}
	}

	return d
}

func (d *desk) connected(up bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sessions["c1"] = admin.Session{Up: up, LastSeen: time.Now().Add(time.Hour)}
	if !up {
		d.sessions["c1"] = admin.Session{LastSeen: time.Now()}
	}
}

func (d *desk) reports(n int, state flink.JobState) {
	d.t.Helper()
	status := flink.Status{State: state, Message: string(state), Term: 1, ObservedGeneration: 1, RecordedGeneration: 1}
	if state == flink.Running {
		status.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.True}}
	}
	status.Transitions = []flink.Transition{{State: state}}
	if err := d.store.PutStatuses(d.t.Context(), "c1", []store.StatusRow{{JobUID: fmt.Sprintf("u%03d", n), Status: status}}, false); err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) change(n int, edit func(*store.Job)) {
	d.t.Helper()
	d.write(func(txn *store.Txn) {
		j, _ := txn.Job(fmt.Sprintf("u%03d", n))
		edit(&j)
		txn.PutJob(j)
	})
}

func (d *desk) connect() *connect.Client {
	return connect.NewClient(connecthttp.NewTransport(d.client(d.admin()), d.base))
}

func parsed[M proto.Message](t testing.TB, m M, text string) M {
	t.Helper()
	if err := protojson.Unmarshal([]byte("{"+text+"}"), m); err != nil {
		t.Fatal(err)
	}

	return m
}

func (d *desk) list(request string) *adminv1.ListJobsResponse {
	d.t.Helper()
	resp, err := adminv1connect.NewJobServiceClient(d.connect()).ListJobs(d.t.Context(), parsed(d.t, new(adminv1.ListJobsRequest), request))
	if err != nil {
		d.t.Fatalf("%s: %v", request, err)
	}

	return resp
}

// numbers are the last digits of the names.
func numbers[M interface{ GetName() string }](named ...M) (out string) {
	for _, m := range named {
		out += m.GetName()[len(m.GetName())-1:]
	}

	return out
}

func numbersOf(jobs []*flinkv1.Job) (out string) {
	for _, j := range jobs {
		out += numbers(j.GetMetadata())
	}

	return out
}

func TestListsAreFilteredSortedCountedAndPaged(t *testing.T) {
	d := newFleet(t, nil)
	d.reports(4, flink.Failed)
	d.reports(1, flink.Starting)
	d.change(2, func(j *store.Job) { j.Spec.Autoscale = flink.Autoscale{MaxLag: "1s"} })
	for request, want := range map[string]string{
		`"orderBy": "name"`:                             "012345",
		`"orderBy": "-name"`:                            "543210",
		`"orderBy": "-lag"`:                             "543210",
		`"orderBy": "state"`:                            "402351",
		`"orderBy": "-state"`:                           "102354",
		`"orderBy": "severity"`:                         "421035",
		`"filter": {"labelSelector": "odd"}`:            "135",
		`"filter": {"labelSelector": "odd!=Yes"}`:       "024",
		`"filter": {"states": ["Failed", "Starting"]}`:  "14",
		`"filter": {"text": "odd=yES runn EU-1"}`:       "35",
		`"filter": {"moving": true}`:                    "",
		`"filter": {"needsPerson": true}`:               "24",
		`"filter": {"name": "job-003"}`:                 "3",
		`"filter": {"name": "job-00"}`:                  "",
		`"filter": {"allTenants": true}, "light": true`: "012345",
		`"cluster": "eu-2"`:                             "",
	} {
		got := ""
		for token := ""; ; {
			resp := d.list(fmt.Sprintf(`%s, "pageSize": 2, "pageToken": %q`, request, token))
			if n := resp.GetCounts().GetTotal(); int(n) != len(want) || !resp.HasCounts() {
				t.Errorf("%s: total %d, want %d", request, n, len(want))
			}
			if got, token = got+numbersOf(resp.GetItems()), resp.GetNextPageToken(); token == "" {
				break
			}
		}
		if got != want {
			t.Errorf("%s: got jobs %s, want %s", request, got, want)
		}
	}
	got := d.list(`"filter": {"states": ["Failed"]}`).GetCounts()
	want := parsed(t, new(adminv1.JobCounts), `"total": 1, "needsPerson": 1, "critical": 1, "byState": {"Running": 4, "Failed": 1, "Starting": 1}`)
	if !proto.Equal(got, want) {
		t.Errorf("counts %v, want %v", got, want)
	}
	if got := numbersOf(d.list(`"pageToken": "MTpqb2ItMDAz"`).GetItems()); got != "45" {
		t.Errorf("after an older hub's token for job-003: %s", got)
	}
}

func TestAWrongListNamesTheField(t *testing.T) {
	d := newFleet(t, nil)
	for request, want := range map[string]string{
		`"orderBy": "size"`:                                                                   `orderBy: "size": must be name,`,
		`"filter": {"labelSelector": "a=(b"}`:                                                 "filter.labelSelector",
		`"filter": {"states": ["failed"]}`:                                                    `filter.states: "failed": must be one of`,
		`"filter": {"text": "` + strings.Repeat("x", 201) + `"}`:                              "at most 200 bytes",
		`"tenant": "default", "filter": {"allTenants": true}`:                                 "must not be set together",
		`"orderBy": "lag", "pageToken": "` + d.list(`"pageSize": 1`).GetNextPageToken() + `"`: "page_token is not valid",
	} {
		if code, got := d.post(d.admin(), "JobService/ListJobs", "{"+request+"}"); code != 400 || !strings.Contains(fmt.Sprint(got["message"]), want) {
			t.Errorf("%s: %d %v, want %s", request, code, got, want)
		}
	}
}

func TestTheLightViewHasTheSameSummaryAndTheLag(t *testing.T) {
	d := newFleet(t, nil)
	d.change(0, func(j *store.Job) { j.Spec.State = flink.StateSuspended })
	full, light := d.list("").GetItems()[0].GetStatus(), d.list(`"light": true`).GetItems()[0]
	s := light.GetStatus().GetSummary()
	if light.HasSpec() || len(light.GetStatus().GetTransitions()) > 0 || !slices.Equal(s.GetLagHistory(), []float32{4, -1, 2}) || s.GetLagUnit() != "seconds" {
		t.Errorf("light: %v", light)
	}
	s.SetLagHistory(nil)
	s.SetLagUnit("")
	if m := d.list("").GetItems()[0].GetMetadata(); !proto.Equal(m, light.GetMetadata()) {
		t.Errorf("light %v, full %v", light.GetMetadata(), m)
	}
	if !proto.Equal(s, full.GetSummary()) || !s.GetSuspended() || len(full.GetTransitions()) != 1 {
		t.Errorf("light %v, full %v", s, full)
	}
}

func TestAnEditedJobIsNotReadyUntilItsAgentSaysSo(t *testing.T) {
	d := newFleet(t, nil)
	for _, want := range []string{"True true 6", "False false 5"} {
		resp := d.list(`"light": true`)
		s := resp.GetItems()[0].GetStatus()
		if got := fmt.Sprint(s.GetConditions()[0].GetStatus(), " ", s.GetSummary().GetReady(), resp.GetCounts().GetReady()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		d.change(0, func(j *store.Job) { j.Generation++ })
	}
}

func TestTheOverviewHasTheWorstFirst(t *testing.T) {
	d := newFleet(t, nil)
	d.reports(4, flink.Failed)
	d.change(2, func(j *store.Job) { j.Generation++ })
	d.write(func(txn *store.Txn) {
		txn.PutCluster(store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterJoined, CertNotAfter: time.Now().Add(time.Hour)})
	})
	d.connected(false)
	resp, err := adminv1connect.NewFleetServiceClient(d.connect()).GetOverview(t.Context(), new(adminv1.GetOverviewRequest))
	if err != nil {
		t.Fatal(err)
	}
	jobs, clusters := resp.GetJobCounts(), resp.GetClusterCounts()
	got := fmt.Sprintln(numbersOf(resp.GetJobs()), numbers(resp.GetClusters()...), jobs.GetTotal(), jobs.GetStale(), jobs.GetCritical(),
		clusters.GetTotal(), clusters.GetConnected(), clusters.GetInvited(), resp.GetTenants())
	if want := "42 1 6 6 1 2 0 1 1\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
