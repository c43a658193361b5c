package jobs_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

func TestAPreviewSaysWhatApplyWouldDoAndDoesNothing(t *testing.T) {
	w := newWorld(t)
	before := w.store.View().Head()
	p, err := w.Preview(t.Context(), "admin/ann", wanted("clicks"), nil)
	if err != nil || p.Result != jobs.Created || p.Outcome.Check.State != preview.NotChecked {
		t.Errorf("of a new job: %+v, %v", p, err)
	}
	if head := w.store.View().Head(); head != before {
		t.Errorf("a preview took revision %d", head)
	}
	w.apply(t, wanted("clicks"), jobs.Created)

	if p, err := w.Preview(t.Context(), "admin/ann", wanted("clicks"), nil); err != nil || p.Result != jobs.Unchanged || len(p.Changes)+len(p.Effects) > 0 {
		t.Errorf("of the same job: %+v, %v", p, err)
	}
	wider := wanted("clicks")
	wider.Spec.Parallelism = 4
	p, err = w.Preview(t.Context(), "admin/ann", wider, nil)
	want := []flink.Change{{Field: "spec.parallelism", Before: "2", After: "4"}}
	if diff := cmp.Diff(want, p.Changes); err != nil || p.Result != jobs.Configured || diff != "" {
		t.Errorf("of an edit: %+v, %v\n%s", p, err, diff)
	}
	if j, _ := w.store.View().JobByName("default", "clicks"); j.Generation != 1 || j.Spec.Parallelism != 2 {
		t.Errorf("a preview changed the job: %+v", j)
	}
}

func TestAPreviewIsRefusedAsApplyIs(t *testing.T) {
	w := newWorld(t)
	wrong := wanted("clicks")
	wrong.Spec.Cluster, wrong.Spec.Parallelism = "nowhere", -1
	_, err := w.Preview(t.Context(), "admin/ann", wrong, nil)
	invalid, ok := errors.AsType[*jobs.Invalid](err)
	if !ok || len(invalid.Faults) != 2 {
		t.Errorf("got %v", err)
	}
	w.apply(t, wanted("clicks"), jobs.Created)
	wider, old := wanted("clicks"), int32(7)
	wider.Spec.Parallelism = 4
	if _, err := w.Preview(t.Context(), "admin/ann", wider, &old); err == nil {
		t.Error("an unexpected generation was taken")
	}
}

func TestASeparateCheckIsRefusedWithItsReason(t *testing.T) {
	w := newWorld(t)
	unjoined, never := wanted("clicks"), wanted("clicks")
	unjoined.Spec.Cluster, never.Spec.Check = "us-west", flink.CheckNever
	w.Features = func(string) (uint64, bool) { return feed.Fences, true }
	before := w.store.View().Head()
	for why, want := range map[string]flink.Job{
		"the agent of eu-1 can check only a job that runs: upgrade it": wanted("clicks"),
		"cluster us-west is not connected: try again when it is":       unjoined,
		"spec.check is never, so no check may run the program":         never,
	} {
		_, err := w.StartCheck(t.Context(), "admin/ann", want, time.Time{})
		p, _ := w.Preview(t.Context(), "admin/ann", want, nil)
		if !errors.Is(err, jobs.CannotCheck(why)) || p.Outcome.Check.Unavailable != why {
			t.Errorf("got %v and %q, want %s", err, p.Outcome.Check.Unavailable, why)
		}
	}
	if head := w.store.View().Head(); head != before {
		t.Errorf("a refused check took revision %d", head)
	}
}

func TestAPreviewQuotesNoEntryOfAnotherTenant(t *testing.T) {
	w := newWorld(t)
	if _, err := w.CreateTenant(t.Context(), "admin/ann", "shop"); err != nil {
		t.Fatal(err)
	}
	w.Presence = func(string) jobs.Presence {
		return jobs.Presence{Policy: &policy.Owner{Jars: []string{"s3://jars/shop", "s3://jars/all"}}}
	}
	want := wanted("clicks")
	want.Spec.Jar.URI, want.Spec.Jar.SHA256 = "s3://elsewhere/job.jar", strings.Repeat("0", 64)
	p, err := w.Preview(t.Context(), "admin/ann", want, nil)
	if err != nil || p.Outcome.Action != preview.Refuse || !strings.HasSuffix(p.Outcome.Forbidden, "has only [s3://jars/all]") {
		t.Errorf("%+v, %v", p.Outcome, err)
	}
}
