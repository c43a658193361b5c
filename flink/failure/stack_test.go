package failure_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestShortStack(t *testing.T) {
	const at = "\tat com.example.Job.map(Job.java:12)\n"
	for name, c := range map[string]struct{ text, want string }{
		"a short one stays": {"a.Outer: x\n" + at + "Caused by: a.Inner: y\nz\n" + at, "a.Outer: x\n" + at + "Caused by: a.Inner: y\nz\n" + at},
		"without frames":    {"a.Outer: x", ""},
		"outer frames are counted": {
			"a.Outer\n" + strings.Repeat(at, 9) + "Caused by: a.Inner\n" + at,
			"a.Outer\n" + strings.Repeat(at, 4) + "\t... 5 more\nCaused by: a.Inner\n" + at,
		},
		"what main() printed": {"a.Outer: x\nClasspath: [job.jar]\nSystem.out: a customer\n" + at + "Caused by: a.Inner\n" + at, "a.Outer: x\nCaused by: a.Inner\n" + at},
		"a login":             {"a.Outer: to db://ann:pw@host with password=pw\n" + at, "a.Outer: to db://…host with password=…\n" + at},
	} {
		if got := failure.ShortStack(c.text); got != strings.TrimSuffix(c.want, "\n") {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestShortStackKeepsTheInnermostCauseWithinItsLimit(t *testing.T) {
	long := strings.Repeat("ü", 5000) + "\n" + strings.Repeat("\tat com.example.Job.map("+strings.Repeat("ü", 300)+")\n", 500)
	got := failure.ShortStack("a.Outer: " + long + strings.Repeat("Caused by: a.Between: "+long, 2) + "Caused by: a.Inner: " + long)
	if len(got) > flink.MaxStack || !utf8.ValidString(got) || !strings.Contains(got, "Caused by: a.Inner: ü") {
		t.Errorf("%d bytes: %s", len(got), got)
	}
}
