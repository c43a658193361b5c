package flinkrest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAJobManagerReadsTheStateStorage(t *testing.T) {
	for said, want := range map[string]flink.Snapshot{
		`{\"path\":\"s3://b/c/chk-12\",\"savepoint\":false}`:    {Path: "s3://b/c/chk-12", Kind: flink.KindCheckpoint, ID: 12},
		`{\"path\":\"file:/s/savepoint-1\",\"savepoint\":true}`: {Path: "file:/s/savepoint-1", Kind: flink.KindSavepoint},
		`{\"path\":\"\",\"savepoint\":false}`:                   {},
	} {
		w := newWorld(t, "2.3.0").says(plan, 200, `{"plan":{"name":"`+said+`"}}`)
		got, err := client().ReadNewest(t.Context(), w.URL, "s3://b/c", "")
		if err != nil || got != want {
			t.Errorf("%s: got %+v, %v", said, got, err)
		}
		asked := map[string]any{"entryClass": "dev.waterwheel.launcher.Newest", "programArgsList": []any{"s3://b/c", ""}, "parallelism": 1.0}
		if diff := cmp.Diff(asked, w.body(plan)); diff != "" {
			t.Errorf("asked (-want +got)\n%s", diff)
		}
	}
	w := newWorld(t, "2.3.0").says(plan, 500, `{"errors":["java.nio.file.AccessDeniedException: s3://b/c: Forbidden\n"]}`)
	const cause = "java.nio.file.AccessDeniedException: s3://b/c: Forbidden"
	if got, err := client().ReadNewest(t.Context(), w.URL, "s3://b/c", ""); err == nil || err.Error() != cause || !got.IsZero() {
		t.Errorf("what cannot be read is not known: got %+v, %v", got, err)
	}
}
