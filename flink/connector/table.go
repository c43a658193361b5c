package connector

import "slices"

const apacheFlink = "org.apache.flink:flink-"

// Connectors are released for few versions of Flink. Another version has the jars of the nearest one, if they run on it.
var (
	flink120  = []string{"1.20"}
	flink20   = []string{"2.0"}
	flink21   = []string{"2.1"}
	since22   = []string{"2.2", "2.3"}
	since21   = slices.Concat(flink21, since22)
	since20   = slices.Concat(flink20, since21)
	eachFlink = slices.Concat(flink120, since20)
)

// table must keep each released name with its versions of Flink: an agent refuses a job that it has no jars for.
//
// The order is that of the class path. Drivers come before jars that contain an older copy of them. Change capture comes
// before Kafka, since Debezium does not run with version 4 of Kafka's client, and Kafka's connector does with version 3.
var table = []Connector{
	{
		Name: "jdbc", Factories: []string{"jdbc"}, Classes: []string{"org.postgresql.Driver", "org.apache.flink.connector.jdbc.JdbcConnectionOptions"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "connector-jdbc:3.3.0-1.20", postgres}},
			{flink: flink20, jars: jdbc("4.0.0-2.0")},
			{flink: since21, jars: append(jdbc("4.1.0-2.2"), family("io.openlineage:openlineage-", "1.32.0", "java", "sql-java")...)},
		},
	},
	{
		// Its licence is the GPL, so jdbc does not bring it.
		Name: "mysql-driver", Classes: []string{"com.mysql.cj.jdbc.Driver", "com.mysql.jdbc.Driver"},
		releases: []release{{flink: eachFlink, jars: []string{"mysql:mysql-connector-java:8.0.28"}}}, // the one that Debezium was built with
	},
	{
		Name: "postgres-cdc", Factories: []string{"postgres-cdc"},
		Classes: []string{"org.apache.flink.cdc.connectors.postgres.source.PostgresSourceBuilder"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "sql-connector-postgres-cdc:3.5.0"}},
			// The default decoder needs protobuf, in the version that the format has.
			{flink: flink20, jars: changeCapture("postgres", postgres, protobuf3)},
			{flink: since21, jars: changeCapture("postgres", postgres, protobuf4)},
		},
	},
	{
		Name: "mysql-cdc", Factories: []string{"mysql-cdc"}, Classes: []string{"org.apache.flink.cdc.connectors.mysql.source.MySqlSource"},
		needs: []string{"mysql-driver"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "sql-connector-mysql-cdc:3.5.0"}},
			{flink: since20, jars: changeCapture("mysql", "io.debezium:debezium-ddl-parser:"+debezium, "org.antlr:antlr4-runtime:4.8",
				"com.zendesk:mysql-binlog-connector-java:0.27.2", "com.esri.geometry:esri-geometry-api:2.2.0", zstd)},
		},
	},
	{
		Name: "kafka", Factories: []string{"kafka", "upsert-kafka"},
		Classes: []string{"org.apache.flink.connector.kafka.source.KafkaSource", "org.apache.flink.connector.kafka.sink.KafkaSink"},
		releases: []release{
			{flink: flink120, jars: append(kafka("3.4.0-1.20", kafkaClient3), guava...)},
			{flink: flink20, jars: shadedKafka("4.0.1-2.0"), unshaded: kafka("4.0.1-2.0", kafkaClient3)},
			{flink: since21, jars: append(shadedKafka("5.0.0-2.2"), jose), unshaded: append(kafka("5.0.0-2.2", "4.2.0"), jose)},
		},
	},
	{
		Name: "elasticsearch", Factories: []string{"elasticsearch-7"},
		releases: []release{{flink: flink120, jars: []string{apacheFlink + "sql-connector-elasticsearch7:3.0.1-1.17"}}},
	},
	{
		Name: "mongodb", Factories: []string{"mongodb"},
		releases: []release{{
			flink: flink120,
			jars:  append(family("org.mongodb:", "4.7.2", "bson", "mongodb-driver-core", "mongodb-driver-sync"), apacheFlink+"connector-mongodb:1.1.0-1.18"),
		}},
	},
	{
		Name: "paimon", Factories: []string{"paimon"}, needs: []string{hadoop},
		releases: []release{
			{flink: flink120, jars: []string{"org.apache.paimon:paimon-flink-1.20:1.3.1"}},
			{flink: flink20, jars: []string{"org.apache.paimon:paimon-flink-2.0:1.4.2"}},
			{flink: flink21, jars: []string{"org.apache.paimon:paimon-flink-2.1:1.3.0"}},
			{flink: since22, jars: []string{"org.apache.paimon:paimon-flink-2.2:2.1.0"}},
		},
	},
	{
		Name: "paimon-s3", Classes: []string{"org.apache.paimon.s3.S3Loader"}, needs: []string{"paimon"},
		releases: []release{
			{flink: flink120, jars: []string{"org.apache.paimon:paimon-s3:1.3.1"}},
			{flink: flink20, jars: []string{"org.apache.paimon:paimon-s3:1.4.2"}},
			{flink: flink21, jars: []string{"org.apache.paimon:paimon-s3:1.3.1"}},
		},
	},
	{
		Name: "iceberg", Factories: []string{"iceberg"}, needs: []string{hadoop},
		releases: []release{
			{flink: flink120, jars: []string{"org.apache.iceberg:iceberg-flink-runtime-1.20:1.10.1"}},
			{flink: flink20, jars: []string{"org.apache.iceberg:iceberg-flink-runtime-2.0:1.10.1"}},
			{flink: since21, jars: []string{"org.apache.iceberg:iceberg-flink-runtime-2.1:1.12.0"}},
		},
	},
	{
		Name: "iceberg-aws", Classes: []string{"software.amazon.awssdk.services.s3.S3Client"}, needs: []string{"iceberg"},
		releases: []release{
			{flink: slices.Concat(flink120, flink20), jars: []string{"org.apache.iceberg:iceberg-aws-bundle:1.10.1"}},
			{flink: since21, jars: []string{"org.apache.iceberg:iceberg-aws-bundle:1.12.0"}},
		},
	},
	{
		Name: "parquet", Factories: []string{"parquet"}, needs: []string{hadoop},
		releases: []release{
			{flink: flink120, jars: parquet("1.20.3")},
			{flink: flink20, jars: parquet("2.0.0")},
			{flink: since21, jars: []string{apacheFlink + "sql-parquet:2.3.0", zstd}},
		},
	},
	{
		Name: "orc", Factories: []string{"orc"}, needs: []string{hadoop},
		releases: []release{{flink: eachFlink, jars: []string{apacheFlink + "sql-orc:2.3.0"}}},
	},
	{
		Name: "avro", Factories: []string{"avro"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "sql-avro:1.20.0"}},
			{flink: since20, jars: []string{apacheFlink + "sql-avro:2.3.0"}},
		},
	},
	{
		Name: "avro-confluent", Factories: []string{"avro-confluent", "debezium-avro-confluent"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "sql-avro-confluent-registry:1.20.0"}},
			{flink: since20, jars: []string{apacheFlink + "sql-avro-confluent-registry:2.3.0"}},
		},
	},
	{
		// Not shaded: the classes that protoc generates use the original names.
		Name: "protobuf", Factories: []string{"protobuf"},
		releases: []release{
			{flink: flink120, jars: []string{apacheFlink + "protobuf:1.20.0", protobuf3}},
			{flink: flink20, jars: []string{apacheFlink + "protobuf:2.0.0", protobuf3}},
			{flink: since21, jars: []string{apacheFlink + "protobuf:2.3.0", protobuf4}},
		},
	},
	{
		Name: hadoop, Classes: []string{"org.apache.hadoop.conf.Configuration"},
		releases: []release{{
			flink: eachFlink,
			jars:  append(family("org.apache.hadoop:hadoop-client-", "3.4.3", "api", "runtime"), "commons-logging:commons-logging:1.2"),
		}},
	},
}

const (
	hadoop    = "hadoop"
	debezium  = "1.9.8.Final"
	postgres  = "org.postgresql:postgresql:42.7.15"
	protobuf3 = "com.google.protobuf:protobuf-java:3.25.5"
	protobuf4 = "com.google.protobuf:protobuf-java:4.32.1"
	// kafkaClient3 is the first of version 3 that cannot send a batch to the wrong topic after a timeout (KAFKA-19012).
	kafkaClient3 = "3.9.2"
	// zstd is the one usual codec that Flink does not bring.
	zstd = "com.github.luben:zstd-jni:1.5.6-10"
	// jose is loaded by each OAuth login of Kafka's client 4.2.0, which does not bring it.
	jose = "org.bitbucket.b_c:jose4j:0.9.6"
)

var (
	guava    = []string{"com.google.guava:guava:32.1.2-jre", "com.google.guava:failureaccess:1.0.1"}
	databind = family("com.fasterxml.jackson.core:jackson-", "2.18.2", "annotations", "core", "databind")
	jackson  = slices.Concat(databind, family("com.fasterxml.jackson.datatype:jackson-datatype-", "2.18.2", "jdk8", "jsr310"))
)

// family is artifacts of one version whose coordinates begin alike.
func family(prefix, version string, names ...string) []string {
	jars := make([]string, len(names))
	for i, name := range names {
		jars[i] = prefix + name + ":" + version
	}
	return jars
}

func kafka(version, client string) []string {
	return append([]string{apacheFlink + "connector-kafka:" + version, "org.apache.kafka:kafka-clients:" + client, zstd}, jackson...)
}

// shadedKafka adds Jackson, with which Kafka's client reads an OAuth token. The shaded jar uses it under its plain name.
func shadedKafka(version string) []string {
	return append([]string{apacheFlink + "sql-connector-kafka:" + version, zstd}, databind...)
}

func jdbc(version string) []string {
	return append(family(apacheFlink+"connector-jdbc-", version, "core", "postgres", "mysql"), postgres)
}

// changeCapture is Flink CDC for Flink 2. Its own jars replace some classes of Debezium, so they come first.
func changeCapture(database string, more ...string) []string {
	return slices.Concat(
		family(apacheFlink, "3.6.0-2.2", "connector-"+database+"-cdc", "connector-debezium", "cdc-base", "cdc-common", "cdc-runtime", "cdc-flink2-compat"),
		family("io.debezium:debezium-", debezium, "connector-"+database, "api", "core", "embedded"),
		family("org.apache.kafka:connect-", "3.2.0", "api", "json", "runtime", "transforms"),
		[]string{"org.apache.kafka:kafka-clients:" + kafkaClient3, apacheFlink + "shaded-guava:31.1-jre-17.0", "com.zaxxer:HikariCP:4.0.3", "commons-codec:commons-codec:1.15"},
		jackson, guava, more,
	)
}

func parquet(version string) []string {
	return append(family("org.apache.parquet:parquet-", "1.15.2", "column", "common", "encoding", "format-structures", "hadoop", "jackson"),
		apacheFlink+"parquet:"+version, "commons-pool:commons-pool:1.6", zstd)
}
