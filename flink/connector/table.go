package connector

import "slices"

const apacheFlink = "org.apache.flink:flink-"

// Connectors are released some months after Flink, so the newest Flink has the jars of the one before it.
var (
	flink120  = []string{"1.20"}
	flink20   = []string{"2.0"}
	flink21   = []string{"2.1"}
	since22   = []string{"2.2", "2.3"}
	since21   = slices.Concat(flink21, since22)
	eachFlink = slices.Concat(flink120, flink20, since21)
)

// table must keep each released name with its versions of Flink: an agent refuses a job that it has no jars for.
var table = []Connector{
	{
		Name: "kafka", Factories: []string{"kafka", "upsert-kafka"},
		Classes: []string{"org.apache.flink.connector.kafka.source.KafkaSource", "org.apache.flink.connector.kafka.sink.KafkaSink"},
		releases: []release{
			{flink: flink120, jars: append(kafka("3.4.0-1.20", "3.4.0"), "com.google.guava:guava:32.1.2-jre")},
			{flink: flink20, jars: []string{apacheFlink + "sql-connector-kafka:4.0.1-2.0", zstd}, unshaded: kafka("4.0.1-2.0", "3.9.1")},
			{flink: since21, jars: []string{apacheFlink + "sql-connector-kafka:5.0.0-2.2", zstd}, unshaded: kafka("5.0.0-2.2", "4.2.0")},
		},
	},
	{
		Name: "jdbc", Factories: []string{"jdbc"}, Classes: []string{"org.postgresql.Driver"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "connector-jdbc:3.3.0-1.20", postgres}},
			{flink: flink20, jars: jdbc("4.0.0-2.0")},
			{flink: since21, jars: append(jdbc("4.1.0-2.2"), "io.openlineage:openlineage-java:1.32.0", "io.openlineage:openlineage-sql-java:1.32.0")},
		},
	},
	{
		Name: "postgres-cdc", Factories: []string{"postgres-cdc"},
		releases: []release{{flink: flink120, jars: []string{apacheFlink + "sql-connector-postgres-cdc:3.5.0"}}},
	},
	{
		Name: "paimon", Factories: []string{"paimon"}, needs: []string{"hadoop"},
		releases: []release{
			{flink: flink120, jars: []string{"org.apache.paimon:paimon-flink-1.20:1.3.1"}},
			{flink: flink20, jars: []string{"org.apache.paimon:paimon-flink-2.0:2.0.0"}},
			{flink: flink21, jars: []string{"org.apache.paimon:paimon-flink-2.1:1.3.0"}},
			{flink: since22, jars: []string{"org.apache.paimon:paimon-flink-2.2:2.1.0"}},
		},
	},
	{
		Name: "hadoop", Classes: []string{"org.apache.hadoop.conf.Configuration"},
		releases: []release{{flink: eachFlink, jars: []string{"org.apache.hadoop:hadoop-client-api:3.4.3", "org.apache.hadoop:hadoop-client-runtime:3.4.3"}}},
	},
}

const (
	// zstd is the one codec of Kafka that neither Flink nor the connector brings.
	zstd     = "com.github.luben:zstd-jni:1.5.6-10"
	postgres = "org.postgresql:postgresql:42.7.15"
)

var jackson = []string{
	"com.fasterxml.jackson.core:jackson-annotations:2.18.2",
	"com.fasterxml.jackson.core:jackson-core:2.18.2",
	"com.fasterxml.jackson.core:jackson-databind:2.18.2",
	"com.fasterxml.jackson.datatype:jackson-datatype-jdk8:2.18.2",
	"com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.18.2",
}

func kafka(version, client string) []string {
	return append([]string{apacheFlink + "connector-kafka:" + version, "org.apache.kafka:kafka-clients:" + client, zstd}, jackson...)
}

func jdbc(version string) []string {
	return []string{apacheFlink + "connector-jdbc-core:" + version, apacheFlink + "connector-jdbc-postgres:" + version, postgres}
}
