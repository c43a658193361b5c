package fleet

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// hub is a waterwheel that invites c1 until it has joined.
const hub = `#!/bin/sh
cd "$(dirname "$0")"
if [ -e once ]; then cat once >&2; rm once; exit 1; fi
if [ -e joined ]; then echo 'cluster "c1" has already joined on 2026-11-24; if its agent is lost, invite it with --replace' >&2; exit 1; fi
if [ -e away ]; then echo 'the hub does not answer' >&2; exit 1; fi
echo x >> times
printf 'cluster/c1 invited.\n\n  helm upgrade --install a \\\n    --set-string join.token=t%d\n\nMore.\n' "$(wc -l < times)"
`

func fleetWithHub(t *testing.T) *Fleet {
	t.Helper()
	f := &Fleet{home: t.TempDir()}
	bin := filepath.Join(f.home, "bin")
	f.Client.Bin = bin
	if err := errors.Join(os.Mkdir(bin, 0o755), os.WriteFile(filepath.Join(bin, "waterwheel"), []byte(hub), 0o755)); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestAClusterIsInvitedUntilItHasJoined(t *testing.T) {
	f := fleetWithHub(t)
	for _, step := range []struct{ there, want string }{
		{"", "helm upgrade --install a  --set-string join.token=t1"},
		{"", "helm upgrade --install a  --set-string join.token=t2"}, // its installation had failed
		{"away", ""},
		{"joined", "helm upgrade --install a  --set-string join.token=t2 --set-string join.token="},
	} {
		if step.there != "" {
			if err := os.WriteFile(filepath.Join(f.Client.Bin, step.there), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := f.invitation(t.Context(), "c1"); got != step.want || (err != nil) != (step.want == "") {
			t.Errorf("%q: got %q, %v", step.there, got, err)
		}
	}
}

func TestAReplacementWaitsOnlyWhileTheOldAgentMayLive(t *testing.T) {
	const invited = "helm upgrade --install a  --set-string join.token=t1"
	for refusal, want := range map[string]string{
		"cluster c1 is still expected to reconnect, not known to be down: the hub started 2s ago":            invited,
		`cluster "c1" has already joined, and its agent is connected: stop that agent before you replace it`: invited,
		"the hub does not answer": "",
	} {
		f := fleetWithHub(t)
		if err := os.WriteFile(filepath.Join(f.Client.Bin, "once"), []byte(refusal), 0o644); err != nil {
			t.Fatal(err)
		}
		if got, err := f.replacement(t.Context(), "c1"); got != want || (err != nil) != (want == "") {
			t.Errorf("after %q: got %q, %v", refusal, got, err)
		}
	}
}
