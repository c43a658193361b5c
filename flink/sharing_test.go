package flink_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestWhoMayShareAFlink(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*flink.Spec)
		remedy string
	}{
		"a program":           {func(*flink.Spec) {}, ""},
		"a name with a blank": {func(s *flink.Spec) { s.ShareWith = "my jobs" }, "must be 1 to 45 of a-z"},
		"Python":              {func(s *flink.Spec) { s.Jar, s.Python = flink.Jar{}, "print(1)" }, "is a program in Python"},
		"a download": {func(s *flink.Spec) {
			s.Jar.URI, s.Jar.SHA256 = "https://repo.example.org/a.jar", strings.Repeat("0", 64)
		}, ""},
		"Python by its class": {func(s *flink.Spec) { s.Jar.EntryClass = "org.apache.flink.client.python.PythonDriver" }, "is a program in Python"},
	} {
		s := flink.Spec{Cluster: "c", FlinkVersion: "2.3", Jar: flink.Jar{URI: "file:///a.jar"}, ShareWith: "small"}
		c.change(&s)
		faults := flink.Validate("default", "job", nil, s)
		if c.remedy == "" && len(faults) == 0 {
			continue
		}
		if len(faults) != 1 || faults[0].Field != "spec.shareWith" || !strings.Contains(faults[0].Remedy, c.remedy) || c.remedy == "" {
			t.Errorf("%s: %v", name, faults)
		}
	}
}
