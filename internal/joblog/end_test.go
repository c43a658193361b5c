package joblog_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

const deniedByS3 = `java.util.concurrent.CompletionException: org.apache.flink.util.FlinkRuntimeException: Could not retrieve JobResults
	... suppressed 6 lines
Caused by: java.nio.file.AccessDeniedException: s3://b/ha/job-result-store: getFileStatus on s3://b/ha/job-result-store: ` +
	`com.amazonaws.services.s3.model.AmazonS3Exception: Access Denied (Service: Amazon S3; Status Code: 403; Error Code: AccessDenied)
	... 6 more
`

func TestTheCauseOfAnEndBeginsAtTheWordsOfAFailedLogin(t *testing.T) {
	if got, want := joblog.CauseOfEnd(deniedByS3), "… Service: Amazon S3; Status Code: 403; Error Code: AccessDenied)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnEarlierFailedLoginIsNotTheCauseOfAnEnd(t *testing.T) {
	const cause = "java.lang.OutOfMemoryError: Metaspace"
	if got := joblog.CauseOfEnd(strings.ReplaceAll(deniedByS3, "s3://", "") + cause + "\n"); got != cause {
		t.Errorf("got %q, want %q", got, cause)
	}
}

func TestAClassThatAnEndingRPCMissesIsNotTheCauseOfAnEnd(t *testing.T) {
	const cause, missing = "java.util.concurrent.TimeoutException: late", "java.lang.NoClassDefFoundError: scala/A"
	record := func(message, exception string) string {
		return joblog.JSONStart + `2030-01-31T09:05:00.001Z","level":"ERROR","logger":"x","thread":"t","message":"` + message +
			`","exception":"` + exception + `"}` + "\n"
	}
	ending := record("Could not start", cause) + record("Thread 'flink-shutdown-hook-1' produced an uncaught exception.", missing)
	for log, want := range map[string]string{ending: cause, ending + record("Could not run the program", missing): missing} {
		if got := joblog.CauseOfEnd(log); got != want {
			t.Errorf("%s: got %q, want %q", log, got, want)
		}
	}
}
