package failure

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// KafkaUnreachable is the row of a Kafka client that has waited for its brokers in vain.
const KafkaUnreachable = "service-kafka"

// NoBroker is the message of a cause that the metrics of a Kafka source show, without an exception.
const NoBroker = "the source reaches no broker"

const (
	noTopic         = "service-no-topic"
	kafkaSentence   = "Kafka does not answer; check the brokers and bootstrap.servers"
	addressSentence = "an address the job needs does not answer; retrying"
	// s3IsSilent is the class of that error where only a text is kept, as of a pod's end.
	s3IsSilent = "s3a.AWSClientIOException"
)

// networkRows end the table. They win over a permanent row: clients wrap a network error in whatever they were doing.
var networkRows = []Row{
	{
		ID:       KafkaUnreachable,
		Texts:    []string{"not present in metadata after"},
		Kind:     Transient,
		Sentence: "Kafka does not answer, or a topic that the job writes does not exist; check the brokers and the topic",
	},
	{
		ID: KafkaUnreachable,
		Classes: []string{
			"kafka.common.errors.TimeoutException", "kafka.common.errors.DisconnectException", "kafka.common.errors.NetworkException",
			"BrokerNotAvailableException", "CoordinatorNotAvailableException", "LeaderNotAvailableException", "NotLeaderOrFollowerException",
			"NotEnoughReplicasException", "NotEnoughReplicasAfterAppendException",
		},
		Kind:     Transient,
		Sentence: kafkaSentence,
	},
	{
		ID:       KafkaUnreachable,
		Texts:    []string{NoBroker, "No resolvable bootstrap urls", "kafka.common.errors.TimeoutException"},
		Kind:     Transient,
		Sentence: kafkaSentence,
	},
	{
		ID:       "service-unknown-host",
		Classes:  []string{"UnknownHostException", "UnresolvedAddressException"},
		Kind:     Transient,
		Sentence: "the name of a host does not resolve; check the name and the DNS where the job runs",
	},
	{
		ID: "connection-refused",
		Classes: []string{
			"java.net.ConnectException", "java.net.SocketException", "AnnotatedConnectException", "NoRouteToHostException", "SocketTimeoutException",
			"ConnectTimeoutException", "ReadTimeoutException", "HttpTimeoutException", "HttpConnectTimeoutException", "NoHttpResponseException",
			"ConnectionClosedException", "SQLTransientConnectionException", "SQLRecoverableException", "CommunicationsException",
			"JedisConnectionException", "RedisConnectionException", "MongoTimeoutException", "NoNodeAvailableException",
		},
		Kind:     Transient,
		Sentence: addressSentence,
	},
	{ID: "connection-refused", Texts: []string{s3IsSilent}, By: flink.ByJob, Kind: Transient, Sentence: addressSentence},
	{ID: "storage-unreachable", Texts: []string{s3IsSilent}, Kind: Transient, Sentence: "the state storage does not answer; retrying"},
	{
		ID: "connection-refused",
		Texts: []string{
			"Connection refused", "Connection reset", "Connection timed out", "onnect timed out", "Read timed out", "No route to host",
			"Network is unreachable", "Name or service not known", "failure in name resolution", "Unable to execute HTTP request",
			"Failed to connect to service endpoint", "The connection attempt failed", "An I/O error occurred while sending to the backend",
			"java.net.UnknownHostException", "java.net.ConnectException", "ConnectionError: ",
			"does not answer", "host does not resolve", // our own sentences, where only the text of an error is kept
		},
		Kind:     Transient,
		Sentence: addressSentence,
	},
	{
		ID: "service-unavailable",
		Texts: []string{
			"Status Code: 50", "; error code: 50", "; error code: 429", "HTTP response code: 50", "Service Unavailable", "Bad Gateway",
			"Gateway Timeout", "Too Many Requests", "UNAVAILABLE: ", "Please reduce your request rate",
			"the database system is ", "terminating connection due to administrator command", "too many clients already",
			"Could not get a resource from the pool", "Timeout waiting for idle object", "Pool exhausted", "Unable to validate object",
		},
		Kind:     Transient,
		Sentence: "a service that the job uses is starting or overloaded, and does not answer; retrying",
	},
}

// network finds a network error anywhere in a chain: its row, and its link as text. Both are zero if there is none.
func network(chain []Link) (Row, string) {
	chain = slices.Clone(chain)
	for i := range chain {
		chain[i].Message = unquoted(chain[i].Message)
	}
	for _, r := range networkRows {
		if i := r.find(chain, ""); i >= 0 {
			return r, strings.TrimPrefix(chain[i].Class+": "+chain[i].Message, ": ")
		}
	}
	return Row{}, ""
}

// unquoted is a message without the record that it may quote: a log line can say "Connection refused" too.
func unquoted(message string) string {
	first, last := strings.IndexAny(message, `'"{`), strings.LastIndexAny(message, `'"}`)
	if first == last {
		return message
	}
	return message[:max(first, 0)] + message[max(first, last)+1:]
}
