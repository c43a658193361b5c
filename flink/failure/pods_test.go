package failure_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestABlockedMetadataAddressIsNamedAndNotTheNetwork(t *testing.T) {
	const text = "java.io.IOException: Error getting access token from metadata server at: http://169.254.169.254/computeMetadata/v1/instance\n" +
		"\tat a.B.c(D.java:1)\nCaused by: java.net.SocketTimeoutException: Connect timed out"
	cause := failure.Telling(failure.Parse(text), failure.AtRunning)
	if v := failure.ClassifyCause(&cause, failure.AtRunning); v.ID != "service-cloud-metadata" || !v.Away() {
		t.Errorf("%+v is %+v", cause, v)
	}
}
