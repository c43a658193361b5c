package render_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// sharing is the launch of a job that shares a Flink.
func sharing() flink.Launch {
	return launch(func(l *flink.Launch) {
		l.Spec.ShareWith = "small"
		l.Spec.Jar.Libraries = []flink.Library{{URI: "local:///opt/flink/opt/a b.jar"}}
		l.Spec.FlinkConfiguration = map[string]string{"pipeline.object-reuse": "true", "heartbeat.timeout": "60 s"}
	})
}

var sharedRun = flink.Run{UID: "shared-0123456789abcdef01234567", Term: 1, Run: 1}

func TestASeatHasWhatTheJobHasToItself(t *testing.T) {
	m, err := render.Seat(sharing(), sharedRun, place(nil))
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{
		"pipeline.classpaths":         "file:///opt/flink/usrlib/clicks.jar;file:///opt/flink/opt/a%20b.jar",
		"execution.checkpointing.dir": "s3://state/prefix/team-a/" + uid + "/t2/r3/checkpoints",
		"pipeline.object-reuse":       "true", "heartbeat.timeout": "", "s3.endpoint": "",
	} {
		if got := m.Seat.Settings[key]; got != want {
			t.Errorf("%s: %q, want %q", key, got, want)
		}
	}
	cm, err := render.SeatRecord(m, place(nil))
	if err != nil {
		t.Fatal(err)
	}
	back, is, err := render.SeatOf(cm)
	if !is || err != nil || back.Launch.Run != m.Launch.Run || back.Seat.Flink != sharedRun || back.Seat.Settings["pipeline.object-reuse"] != "true" {
		t.Errorf("read back: %+v, %v, %v", back, is, err)
	}
	if cm.Name = "other-seat"; true {
		if _, is, err := render.SeatOf(cm); !is || err == nil {
			t.Error("a record under another name is believed")
		}
	}
	delete(cm.Data, "seat.json")
	if _, is, _ := render.SeatOf(cm); is {
		t.Error("a ConfigMap without a seat is taken for one")
	}
}

func TestWhatASeatCannotHave(t *testing.T) {
	for want, change := range map[string]func(*flink.Spec){
		"spec.jar.entryClass: is required":       func(s *flink.Spec) { s.Jar.EntryClass = "" },
		"is a file on a host":                    func(s *flink.Spec) { s.Jar.Libraries[0].URI = "file:///a.jar" },
		"$(REGION) stands for a variable of the": func(s *flink.Spec) { s.FlinkConfiguration["pipeline.name"] = "$(REGION)" },
	} {
		l := sharing()
		change(&l.Spec)
		_, err := render.Seat(l, sharedRun, place(nil))
		if _, refused := errors.AsType[*flink.Refusal](err); !refused || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
