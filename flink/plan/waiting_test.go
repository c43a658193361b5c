package plan

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestWhatAProcessWaitsForHasAReason(t *testing.T) {
	for words, want := range map[string]string{
		"ImagePull: flink:x cannot be pulled":                                         "ImagePull",
		"image flink:x cannot be pulled: not found":                                   "ImagePull",
		"no node can run it: 0/1 nodes are available: 1 Insufficient memory.":         "Unschedulable",
		"its pod cannot be created: pods \"a\" is forbidden: exceeded quota: compute": "Quota",
		"its pod cannot be created: violates PodSecurity":                             "PodRefused",
		"container jobmanager cannot be created: secret \"s3\" not found":             "ContainerConfig",
		"container jobmanager keeps crashing, 4 times so far: it ended with 1":        "CrashLoop",
		"its node n1 has not answered since 12:00:00Z":                                "NodeLost",
		"its pod has been terminating on node n1 since 12:00:00Z":                     "Ending",
		"no pod yet":                           "Waiting",
		"two words: and more":                  "Waiting",
		"lower: and more":                      "Waiting",
		strings.Repeat("A", 41) + ": too long": "Waiting",
	} {
		if got := (flink.Process{Waiting: words}).WhyWaiting(); got != want {
			t.Errorf("%q: %s, want %s", words, got, want)
		}
	}
}

func TestARunThatWaitsForNothingWantsNoRoom(t *testing.T) {
	up := flink.ProcessRunning
	room, other := flink.Process{State: up, Waiting: "Insufficient cpu", WantsRoom: true}, flink.Process{State: up, Waiting: "a taint"}
	for name, c := range map[string]struct {
		all  []flink.Process
		want bool
	}{
		"nobody waits":             {[]flink.Process{{State: up}}, false},
		"one waits for room":       {[]flink.Process{{State: up}, room}, true},
		"another has other reason": {[]flink.Process{room, other}, false},
	} {
		if got := wantsRoom(flink.RunObserved{JobManager: flink.Process{State: up, Restarts: 4, Reason: "ended"}, TaskManagers: c.all}); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
