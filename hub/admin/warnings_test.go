package admin_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// warning is the one that comes with a list of jobs.
func (d *desk) warning() string {
	d.t.Helper()
	req, err := http.NewRequestWithContext(d.t.Context(), http.MethodPost, d.base+"/waterwheel.admin.v1.JobService/ListJobs", strings.NewReader(`{"tenant":"default"}`))
	if err != nil {
		d.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := d.client(d.admin()).Do(req)
	if err != nil {
		d.t.Fatal(err)
	}
	defer resp.Body.Close()

	return resp.Header.Get(access.WarningHeader)
}

func TestAnswersWarnOfLostChangesAndAdviseOnlyAdminsOfTheHub(t *testing.T) {
	for name, c := range map[string]struct {
		callers       admin.Callers
		lost, awaited string
	}{
		"hub":    {nil, "`waterwheel recover` lists what to repeat.", "confirmed their jobs. Run `waterwheel recover`."},
		"tenant": {tenantAdmin{new(revocable)}, "", "confirmed their jobs. An admin of the hub can see which have not."},
	} {
		d := newDesk(t, func(_ *desk, cfg *admin.Config) { cfg.Callers = c.callers })
		want := func(suffix string) {
			t.Helper()
			if got := d.warning(); !strings.HasSuffix(got, suffix) || (got == "") != (suffix == "") {
				t.Errorf("admin of the %s: got %q, want the end %q", name, got, suffix)
			}
		}
		want("")
		d.write(func(txn *store.Txn) { txn.RecordLoss(recovery.Restored, nil) })
		want(c.lost)
		d.write(func(txn *store.Txn) {
			cluster := store.Cluster{UID: "c1", Name: "north", State: store.ClusterJoined}
			cluster.Recovery.Unconfirmed = true
			txn.PutCluster(cluster)
		})
		want(c.awaited)
	}
}

func TestAnswersWarnOfAFullDisk(t *testing.T) {
	full, err := store.Open(t.Context(), store.Options{Dir: t.TempDir(), Init: true, MinFreeBytes: 1 << 60})
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	for remedy, callers := range map[string]admin.Callers{"Enlarge the hub's volume": nil, "An admin of the hub": tenantAdmin{new(revocable)}} {
		got := newDesk(t, func(_ *desk, cfg *admin.Config) { cfg.Store, cfg.Callers = full, callers }).warning()
		if !strings.HasPrefix(got, "The hub's disk is full") || !strings.Contains(got, remedy) {
			t.Errorf("got %q, want the remedy %q", got, remedy)
		}
	}
}

func TestAHubWithoutItsDatabaseTellsBrowsersWhy(t *testing.T) {
	page, answer := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/jobs", nil), httptest.NewRecorder()
	page.Header.Set("Accept", "text/html,*/*")
	admin.Unavailable("read-only").ServeHTTP(answer, page)
	if answer.Code != http.StatusServiceUnavailable || answer.Body.String() != "read-only\n" || answer.Header().Get(access.UnavailableHeader) != "read-only" {
		t.Errorf("got %d %v %q", answer.Code, answer.Header(), answer.Body)
	}
}
