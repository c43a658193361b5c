package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// e2e/storage/logins checks the rows with real JobManagers. These are the same errors in a task of a running job.
func TestALoginThatFailsInATaskFindsItsRow(t *testing.T) {
	const (
		ofState = "org.apache.flink.runtime.state.filesystem.FsCheckpointStreamFactory"
		ofSink  = "org.apache.flink.connector.file.sink.writer.FileWriter"
		noKeys  = "com.amazonaws.SdkClientException: Unable to load AWS credentials from any provider in the chain: [WebIdentityTokenCredentialsProvider: " +
			"You must specify a value for roleArn and roleSessionName, EC2ContainerCredentialsProviderWrapper@1: Failed to connect to service endpoint: ]"
		s3 = "com.amazonaws.services.s3.model.AmazonS3Exception: The provided token has expired. " +
			"(Service: Amazon S3; Status Code: 400; Error Code: ExpiredToken; Request ID: null)"
		gcs = "com.google.api.client.googleapis.json.GoogleJsonResponseException: 403 Forbidden\n" +
			`{"message" : "Caller does not have storage.objects.get access to the Google Cloud Storage object."}`
		azure = "org.apache.hadoop.fs.azurebfs.contracts.exceptions.AbfsRestOperationException: Operation failed: " +
			`"This request is not authorized to perform this operation using this permission.", 403, HEAD, https://a.dfs.core.windows.net/state`
	)
	for _, c := range []struct{ thrown, by, id, advice string }{
		{noKeys, ofState, "service-no-login", "Pod Identity"},
		{noKeys, ofSink, "service-no-login", "Pod Identity"},
		{s3, ofState, "storage-denied", "eks.md"},
		{gcs, ofState, "storage-denied", "gke.md"},
		{azure, ofState, "storage-denied", "aks.md"},
		{s3, ofSink, "service-denied", "reads or writes"},
		{gcs, ofSink, "service-denied", "reads or writes"},
		{azure, ofSink, "service-denied", "reads or writes"},
	} {
		cause := failure.Telling(failure.Parse("java.io.IOException: x\nCaused by: "+c.thrown+"\n\tat "+c.by+".write(A.java:1)"), failure.AtRunning)
		if v := failure.ClassifyCause(&cause, failure.AtRunning); v.ID != c.id || !strings.Contains(v.Sentence, c.advice) {
			t.Errorf("%s in %s is %+v, want %s with %q", c.thrown, c.by, v, c.id, c.advice)
		}
	}
}
