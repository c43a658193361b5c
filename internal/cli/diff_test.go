package cli

import (
	"strings"
	"testing"

	"connectrpc.com/connect/v2"
)

func TestDiffShowsWhatApplyWouldDo(t *testing.T) {
	f := &fakeHub{}
	for _, args := range []string{"diff -f -", "apply --dry-run -f -"} {
		got := f.do(t.Context(), goodManifest, strings.Fields(args)...)
		if want := "job/fresh would be created\n  Cluster eu-1 starts the job.\n"; got.code != ExitError || got.out != want || got.err != "" {
			t.Errorf("%s: exit %d\n%s%s", args, got.code, got.out, got.err)
		}
	}
	if len(f.applied) > 0 {
		t.Fatalf("applied %v", f.applied)
	}
	if got := f.do(t.Context(), goodManifest, "apply", "-f", "-"); got.code != ExitOK {
		t.Fatal(got.err)
	}
	if got := f.do(t.Context(), goodManifest, "diff", "-f", "-"); got.code != ExitOK || got.out != "job/fresh would not change\n" {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	got := f.do(t.Context(), strings.Replace(goodManifest, "parallelism: 2", "parallelism: 3", 1), "diff", "-f", "-")
	if want := "job/fresh would change\n  spec.image: (none) -> new\\x1b[31m\n  The job restarts.\n"; got.code != ExitError || got.out != want {
		t.Errorf("exit %d\n%q%s", got.code, got.out, got.err)
	}
}

func TestDiffOfAnOlderHubSaysSo(t *testing.T) {
	f := &fakeHub{fail: func(string) error { return connect.NewError(connect.CodeUnimplemented, "no such method") }}
	if got := f.do(t.Context(), goodManifest, "diff", "-f", "-"); got.code != ExitError || !strings.Contains(got.err, "too old") || len(f.applied) > 0 {
		t.Errorf("exit %d: %s%s", got.code, got.out, got.err)
	}
}
