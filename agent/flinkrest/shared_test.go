package flinkrest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAProgramInASharedFlinkHasItsOwnJarAndSettings(t *testing.T) {
	const planOwn, runOwn = "POST /jars/u1-t1-r1.jar/plan", "POST /jars/u1-t1-r1.jar/run"
	w := newWorld(t, "2.3.0").recorded("jars-plan", planOwn).says(runOwn, 200, `{"jobid":"`+job1+`"}`)
	p := flink.Program{EntryClass: "M", Args: []string{"--rules", flink.FilesDir + "/a.json"}, Parallelism: 2, Seat: &flink.Seat{
		Jar: "u1-t1-r1.jar", Settings: map[string]string{"pipeline.name": "x"}, Files: "/runs/files",
	}}
	if _, err := client().Plan(t.Context(), w.URL, p, ""); err != nil {
		t.Fatal(err)
	}
	if err := client().Submit(t.Context(), w.URL, flink.Submission{Program: p, JobID: job1}); err != nil {
		t.Fatal(err)
	}
	settings := map[string]any{"pipeline.name": "x"}
	want := map[string]any{
		"entryClass": "dev.waterwheel.launcher.Check", "programArgsList": []any{"M", "--rules", "/runs/files/a.json"}, "parallelism": 2.0, "flinkConfiguration": settings,
	}
	if diff := cmp.Diff(want, w.body(planOwn)); diff != "" {
		t.Errorf("the check (-want +got)\n%s", diff)
	}
	want = map[string]any{
		"entryClass": "dev.waterwheel.launcher.Shared", "programArgsList": []any{"M", "--rules", "/runs/files/a.json"}, "parallelism": 2.0, "flinkConfiguration": settings, "jobId": job1,
	}
	if diff := cmp.Diff(want, w.body(runOwn)); diff != "" || len(w.asked) != 2 {
		t.Errorf("asked %v, the start (-want +got)\n%s", w.asked, diff)
	}
}

func TestAnIDIsUsedUpByAJobOfOurs(t *testing.T) {
	for _, version := range versions {
		w := newWorld(t, version).recorded("jars-run-known-id", run)
		if err := client().UseUp(t.Context(), w.URL, job1); err != nil || w.body(run)["jobId"] != job1 || w.body(run)["entryClass"] != "dev.waterwheel.launcher.WarmUp" {
			t.Errorf("%s: %v, asked with %v", version, err, w.body(run))
		}
	}
}
