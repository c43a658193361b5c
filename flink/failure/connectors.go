package failure

import (
	"path"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// otherFactories are the artifacts of usual connectors that spec.connectors has no name for.
var otherFactories = [][2]string{
	{"elasticsearch-6", "elasticsearch6"},
	{"opensearch", "opensearch"},
	{"opensearch-2", "opensearch2"},
	{"hbase-2.2", "hbase-2.2"},
	{"pulsar", "pulsar"},
	{"kinesis", "aws-kinesis-streams"},
	{"firehose", "aws-kinesis-firehose"},
	{"dynamodb", "dynamodb"},
	{"oracle-cdc", "oracle-cdc"},
	{"sqlserver-cdc", "sqlserver-cdc"},
	{"mongodb-cdc", "mongodb-cdc"},
	{"hive", "hive-3.1.3_2.12"},
}

// otherDrivers are the same for JDBC: the name in a URL, the class, and the artifact.
var otherDrivers = [][3]string{
	{"sqlserver", "com.microsoft.sqlserver.jdbc.SQLServerDriver", "com.microsoft.sqlserver:mssql-jdbc"},
	{"oracle", "oracle.jdbc.OracleDriver", "com.oracle.database.jdbc:ojdbc11"},
	{"db2", "com.ibm.db2.jcc.DB2Driver", "com.ibm.db2:jcc"},
	{"trino", "io.trino.jdbc.TrinoDriver", "io.trino:trino-jdbc"},
}

const (
	noFactory = "Could not find any factory for identifier '"
	noFormat  = "Could not find any format factory for identifier '" // of the connector for files
	noDriver  = "No suitable driver found for jdbc:"
	noDialect = "factory that can handle url 'jdbc:"
)

// newerDriverRow is a fault of Flink CDC 3.5: it does not find a table for which PostgreSQL's driver names the database. Its
// checkpoints then have that name too, so another driver alone does not help.
var newerDriverRow = Row{
	ID: "postgres-driver", Classes: []string{"NullPointerException"}, Texts: []string{"Read split SnapshotSplit{"}, Kind: Permanent,
	Sentence: "the incremental snapshot cannot read its table; on Flink 1.20, postgres-cdc needs an older driver than jdbc brings, " +
		"so add to the spec `jar: {libraries: [{uri: \"org.postgresql:postgresql:42.7.3\"}]}` and restart the job with --empty, which gives up all its state",
}

// noDecoderRow is for a server that lacks a library. The check of a new job finds that first, unless the server was away.
func noDecoderRow(decoder string) Row {
	return Row{
		ID: "postgres-decoder", Texts: []string{`could not access file "` + decoder + `"`}, Kind: Permanent,
		Sentence: "PostgreSQL lacks the decoder " + decoder + "; set 'decoding.plugin.name' = 'pgoutput', which each server has",
	}
}

// withConnectors puts rows for missing connectors, formats, catalogs and drivers, and for badly packed jars, before those of a table.
func withConnectors(table []Row) []Row {
	out := []Row{misfitRow, newerDriverRow, tokenURLRow, noDecoderRow("decoderbufs"), noDecoderRow("wal2json")}
	for _, c := range connector.All() {
		for _, name := range c.Factories {
			out = append(out, missing(addConnector(c.Name), noFactory+name+"'", noFormat+name+"'"))
		}
		for _, class := range c.Classes {
			out = append(out, missingClass(addConnector(c.Name), class)...)
		}
	}
	for _, f := range otherFactories {
		out = append(out, missing(addLibrary("org.apache.flink:flink-sql-connector-"+f[1]), noFactory+f[0]+"'"))
	}
	for _, d := range otherDrivers {
		out = append(out, missing(addLibrary(d[2]), noDriver+d[0]), missing(addLibrary("org.apache.flink:flink-connector-jdbc-"+d[0]), noDialect+d[0]))
		out = append(out, missingClass(addLibrary(d[2]), d[1])...)
	}
	return slices.Concat(out, []Row{
		missing(addConnector("jdbc"), noDriver+"postgresql", noDialect+"postgresql", noDialect+"mysql"),
		missing(addConnector("mysql-driver"), noDriver+"mysql"),
		missing(addConnector("kafka"), "Could not found the Java class 'org.apache.flink.connector.kafka."), // PyFlink
		missing("no jar has this connector, format, catalog or driver; correct its name, or add "+libraryLine("GROUP:ARTIFACT"),
			noFactory, noFormat, noDriver, noDialect),
		missing("no jar has this login class; with `connectors: [kafka]` write org.apache.kafka.common.security.plain.PlainLoginModule "+
			"or ….scram.ScramLoginModule, or add the jar of another class to spec.jar.libraries", "No LoginModule found for"),
	}, packingRows(), table)
}

func missing(sentence string, texts ...string) Row {
	return Row{ID: "connector-missing", Texts: texts, Kind: Permanent, Sentence: sentence}
}

// missingClass matches a class that is not found, or another one of its package. A class whose initializer failed exists:
// Java names it with dots in a NoClassDefFoundError.
func missingClass(sentence, class string) []Row {
	slashed := path.Dir(strings.ReplaceAll(class, ".", "/")) + "/"
	dotted := strings.ReplaceAll(slashed, "/", ".")
	direct, linked := missing(sentence, dotted), missing(sentence, slashed)
	direct.Classes, linked.Classes = []string{"ClassNotFoundException"}, []string{"NoClassDefFoundError"}
	quoted := missing(sentence, "ClassNotFoundException: "+dotted, "NoClassDefFoundError: "+slashed) // by the runners of SQL and Python
	return []Row{direct, linked, quoted}
}

func addConnector(name string) string {
	sentence := "a jar is missing; add to the spec `connectors: [" + name + "]`"
	if c, _ := connector.Find(name); len(c.Versions()) < len(flink.FlinkVersions()) {
		sentence += " (for Flink " + strings.Join(c.Versions(), ", ") + "), or else " + libraryLine("GROUP:ARTIFACT")
	}
	return sentence
}

func addLibrary(artifact string) string {
	return "a jar is missing; add to the spec " + libraryLine(artifact)
}

func libraryLine(artifact string) string {
	return "`jar: {libraries: [{uri: \"" + artifact + ":VERSION\"}]}`"
}
