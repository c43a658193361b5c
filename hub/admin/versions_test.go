package admin_test

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

func TestVersionsTellWhoChangedWhat(t *testing.T) {
	d := newDesk(t, nil)
	for generation, parallelism := range []int32{1, 4} {
		d.write(func(txn *store.Txn) {
			txn.PutTenant(store.Tenant{Name: "default"})
			txn.PutJob(store.Job{
				UID: "u1", Tenant: "default", Name: "clicks", Generation: int32(generation + 1), Spec: flink.Spec{Parallelism: parallelism},
			})
		})
	}
	code, got := d.post(d.admin(), "JobService/ListJobVersions", `{"name":"clicks"}`)
	items, _ := got["items"].([]any)
	if code != 200 || len(items) != 2 {
		t.Fatalf("%d %v", code, got)
	}
	first, second := items[0].(map[string]any), items[1].(map[string]any)
	if first["changes"] != nil || first["generation"] != 1.0 || first["changedBy"] != "test" {
		t.Errorf("the first: %v", first)
	}
	if want := "[map[after:4 before:1 field:spec.parallelism]]"; fmt.Sprint(second["changes"]) != want || fmt.Sprint(second["spec"]) != "map[parallelism:4]" {
		t.Errorf("the second: %v, want %s", second, want)
	}
	for _, body := range []string{`{"name":"cliks"}`, `{"name":"clicks","tenant":"defualt"}`} {
		if _, got := d.post(d.admin(), "JobService/ListJobVersions", body); got["code"] != "not_found" {
			t.Errorf("%s: %v", body, got)
		}
	}
}
