package confine

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

const home = "s3://state/default/uid"

func order() flink.Order {
	return flink.Order{UID: "uid", Tenant: "default", Name: "clicks", Spec: flink.Spec{StateStorage: flink.StateStorage{Root: "s3://state"}}}
}

func TestOnlyPathsOfTheAgentAndTheHubLeave(t *testing.T) {
	o, jobID := order(), flink.Run{UID: "uid", Term: 2, Run: 3}.JobID()
	o.RestartFrom, o.Requests = "s3://import/from-elsewhere/", []flink.Request{{Below: "s3://lost/default/uid"}}
	for path, leaves := range map[string]bool{
		"": true, "file:/dev/null": true, "s3://import/from-elsewhere": true,
		home + "/t2/r3/checkpoints/" + jobID + "/chk-17":                               true,
		"s3://lost/default/uid/t2/r3/checkpoints/" + jobID + "/chk-17":                 true,
		home + "/savepoints/t2-r3-0/savepoint-0a1b2c-0123456789ab":                     true,
		home + "/savepoints/t2-r3-asked-20260102t030405/savepoint-0a1b2c-0123456789ab": true,
		home + "/savepoints/t2-r3-timed-20260102t030405/savepoint-0a1b2c-0123456789ab": true,

		home + "/t2/r4/checkpoints/" + jobID + "/chk-17": false,
		home + "/savepoints/t2-r3-0/savepoint-text":      false,
		"s3://state/default/other/savepoints/t2-r3-0":    false,
		"s3://import/from-elsewhere/text":                false,
		"text":                                           false,
	} {
		want := withheldPath
		if leaves {
			want = path
		}
		if got := New().Paths(o, flink.Status{Snapshot: flink.Snapshot{Path: path}}).Snapshot.Path; got != want {
			t.Errorf("%q leaves as %q", path, got)
		}
	}
}

func TestOnlyJarsThatTheHubHasNamedAreReported(t *testing.T) {
	f, o, earlier := New(), order(), strings.Repeat("a", 64)
	o.Spec.Jar = flink.Jar{URI: "upload://clicks.jar", SHA256: earlier}
	f.Paths(o, flink.Status{})
	found := flink.UploadsFound{Directory: home + "/jars/uploads", Complete: []string{"text", "b"}, Listed: []string{"b", "text", earlier}}
	got, ok := f.Jars("uid", found, []string{"b", "c"})
	if !ok || got.Directory != found.Directory || !slices.Equal(got.Complete, []string{"b"}) || !slices.Equal(got.Listed, []string{earlier, "b"}) {
		t.Errorf("got %+v, %t", got, ok)
	}
	found.Directory = home + "/text"
	if got, ok := f.Jars("uid", found, nil); ok {
		t.Errorf("got %+v", got)
	}
}

type refusing struct{}

func (refusing) CheckSpec(flink.Spec) error     { return errors.New("the image is not allowed") }
func (refusing) CheckPath(_, path string) error { return errors.New(path + " is not allowed") }

func TestATextKeepsOneKnownSentenceAtMost(t *testing.T) {
	const first, second = "the state storage does not answer; retrying", "the JobManager no longer runs the job"
	f := New()
	p := f.Heeding("uid", refusing{})
	for text, want := range map[string]string{
		"refused: " + p.CheckSpec(flink.Spec{}).Error() + ": text": "the image is not allowed",
		p.CheckPath("from", "s3://text").Error():                   withheld,
		second + " text " + first:                                  first,
		"java.lang.OutOfMemoryError":                               "java.lang.OutOfMemoryError",
		"java.lang.TextException":                                  withheld,
		"":                                                         "",
	} {
		if got := f.Text("uid", text); got != want {
			t.Errorf("%q leaves as %q, want %q", text, got, want)
		}
	}
}

func TestOnlyTheOutcomeOfAVerdictLeaves(t *testing.T) {
	verdict := &flink.StateVerdict{Outcome: "text", Notes: []string{"text"}, Parts: []flink.PartVerdict{
		{Name: "text", Lines: []int32{7}, Outcome: flink.OutcomeRefused},
	}}
	got := New().Status("uid", flink.Status{Verdict: verdict, Check: flink.Check{Verdict: verdict}})
	if want := (&flink.StateVerdict{Outcome: flink.OutcomeRefused}); !got.Verdict.Equal(want) || !got.Check.Verdict.Equal(want) {
		t.Errorf("%+v and %+v leave", got.Verdict, got.Check.Verdict)
	}
}
