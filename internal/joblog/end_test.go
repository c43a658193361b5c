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
