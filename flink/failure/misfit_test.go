package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestALinkageErrorBlamesTheClassThatHasTheLink(t *testing.T) {
	const (
		ours      = "\n\tat dev.waterwheel.launcher.SnapshotView.write(SnapshotView.java:46)"
		runner    = "\n\tat app//dev.waterwheel.sql.Session.run(Session.java:9)"
		users     = "\n\tat com.example.Job.main(Job.java:7)"
		loader    = "\n\tat java.base/java.lang.ClassLoader.defineClass1(Native Method)"
		noMethod  = "java.lang.NoSuchMethodError: 'void org.apache.flink.runtime.checkpoint.Checkpoints.storeCheckpointMetadata()'"
		noClass   = "java.lang.NoClassDefFoundError: org/apache/flink/Gone"
		notFound  = "\nCaused by: java.lang.ClassNotFoundException: org.apache.flink.Gone" + loader
		statement = "dev.waterwheel.sql.StatementException: spec.sql: line 1, column 1: it failed" + runner + "\nCaused by: "
	)
	for _, c := range []struct {
		stack  string
		isOurs bool
	}{
		{noMethod + ours + users, true},
		{"org.apache.flink.util.SerializedThrowable: " + noMethod + ours, true},
		{statement + "java.lang.NoSuchFieldError: UNKNOWN" + runner, true},
		{noClass + loader + ours + notFound, true},
		{"java.lang.AbstractMethodError: Receiver class dev.waterwheel.launcher.Submitter does not define it" + users, true},
		{"java.lang.VerifyError: Bad type\nException Details:\n  Location:\n    dev/waterwheel/launcher/Jobs.name()V" + users, true},
		{statement + "dev.waterwheel.sql.internals.Misfit: Waterwheel's launcher cannot link to A.b on Flink 2.3.9" + runner, true},

		{noMethod + users + ours, false},
		{noClass + loader + users + ours + notFound, false},
		{noClass + "\n\tat java.base/java.lang.Class.getDeclaredMethods0(Native Method)" + ours, false},
		{noClass + loader + "\n\tat dev.waterwheel.internals.Classes.instantiate(Classes.java:3)" + ours, false},
		{"java.lang.AbstractMethodError: Receiver class com.example.Sink does not define it" + ours, false},
	} {
		chain := failure.Parse("java.lang.RuntimeException: no start" + users + "\nCaused by: " + c.stack)
		telling, innermost := failure.Telling(chain, failure.AtStart), failure.Innermost(chain)
		for _, cause := range []flink.Cause{telling, innermost, {Message: telling.String()}} {
			v := failure.ClassifyCause(&cause, failure.AtStart)
			if v.OfLauncher() != c.isOurs || c.isOurs && strings.Contains(v.Sentence, "jar") {
				t.Errorf("%s\nas %+v: got %+v", c.stack, cause, v)
			}
		}
	}
}
