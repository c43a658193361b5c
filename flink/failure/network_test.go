package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// stackOf makes a stack text of links that " < " separates.
func stackOf(links string) string { return strings.ReplaceAll(links, " < ", "\nCaused by: ") }

func TestANetworkErrorAnywhereInTheChainWins(t *testing.T) {
	const serializer = "org.apache.kafka.common.errors.SerializationException: Error registering schema < "
	for _, c := range [][2]string{
		{"service-unknown-host", serializer + "java.net.UnknownHostException: registry"},
		{"service-unavailable", serializer + "io.confluent.RestClientException: Unexpected character ('<' (code 60)); error code: 50005"},
		{"record-unreadable", serializer + "io.confluent.RestClientException: incompatible; error code: 409"},
		{"service-unavailable", "java.util.NoSuchElementException: Timeout waiting for idle object"},
		{"service-unavailable", "a.JedisException: Could not get a resource from the pool < java.util.NoSuchElementException"},
		{"connection-refused", "java.nio.file.AccessDeniedException: s3://b < a.NoAuthWithAWSException: none < java.net.SocketTimeoutException: x"},
		{"service-kafka", "org.apache.flink.kafka.shaded.org.apache.kafka.common.errors.TimeoutException: expired"},
		{"service-kafka", "a.KafkaException: no client < a.ConfigException: No resolvable bootstrap urls given in bootstrap.servers"},
		{"service-no-topic", "org.apache.kafka.common.errors.TimeoutException: Topic out not present in metadata after 60000 ms. < a.UnknownTopicOrPartitionException: no"},
		{"service-unavailable", "org.postgresql.util.PSQLException: FATAL: the database system is starting up"},
		{"service-unavailable", "a.AmazonS3Exception: Slow Down (Service: Amazon S3; Status Code: 503)"},
		{"connection-refused", "org.apache.flink.table.api.ValidationException: no catalog < java.net.ConnectException: x < a.Native: 111"},
		{"initializer-failed", "java.lang.NoClassDefFoundError: Could not initialize class a.B"},
		{"initializer-failed", `java.lang.NoClassDefFoundError: Could not initialize class a.B < java.lang.ExceptionInInitializerError: Exception a.C: Connection refused [in thread "x"]`},
		{"bad-artifact", "java.lang.NoClassDefFoundError: a/B < java.lang.ClassNotFoundException: a.B"},
		{"record-unreadable", "java.io.IOException: Failed to deserialize JSON 'Connection refused'. < a.JsonParseException: no"},
		{"", "java.util.concurrent.TimeoutException: slow"},
	} {
		cause := failure.OfJob(stackOf(c[1]), "")
		whole, kept := failure.Classify(failure.Parse(stackOf(c[1])), failure.AtRunning), failure.ClassifyCause(&cause, failure.AtRunning)
		if whole.ID != c[0] || kept.ID != c[0] {
			t.Errorf("%s is %q, and its cause %q; want %q", c[1], whole.ID, kept.ID, c[0])
		}
	}
}

func TestAPodThatEndsWithoutItsBucketNamesTheStateStorage(t *testing.T) {
	const words = "it exited with code 239: org.apache.hadoop.fs.s3a.AWSClientIOException: Unable to execute HTTP request"
	for by, want := range map[string]string{"": "storage-unreachable", flink.ByJob: "connection-refused"} {
		if got := failure.ClassifyCause(&flink.Cause{Message: words, By: by}, failure.AtRunning); got.ID != want {
			t.Errorf("by %q: got %+v, want %s", by, got, want)
		}
	}
}
