package failure

import (
	"cmp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// withoutScala is Flink's default for the option, without "scala.".
const withoutScala = "classloader.parent-first-patterns.default: \"java.;org.apache.flink.;com.esotericsoftware.kryo;org.apache.hadoop.;" +
	"javax.annotation.;org.xml;javax.xml;org.apache.xerces;org.w3c;org.rocksdb.;org.slf4j;org.apache.log4j;org.apache.logging;" +
	"org.apache.commons.logging;ch.qos.logback\""

var linkageErrors = []string{
	"NoSuchMethodError", "NoSuchFieldError", "NoClassDefFoundError", "ClassNotFoundException", "IncompatibleClassChangeError",
	"AbstractMethodError", "IllegalAccessError", "VerifyError",
}

// packingRows are failures that follow from what a jar contains, and from where it is.
func packingRows() []Row {
	scala := Row{
		ID: "scala-version", Classes: linkageErrors, Texts: []string{"'scala.", " scala.", "(scala.", "'scala/", " scala/"},
		Kind: Permanent, Tells: true,
		Sentence: "a jar needs another Scala than Flink's 2.12; pack scala-library into it, and add to spec.flinkConfiguration `" + withoutScala + "`",
	}
	absent := scala
	absent.Texts, absent.begins = []string{"scala.", "scala/"}, true
	quoted := scala // by the runners of SQL and Python, and by Java after a static initializer failed
	quoted.Classes, quoted.Texts, quoted.Tells = nil, nil, false
	for _, class := range linkageErrors {
		quoted.Texts = append(quoted.Texts, class+": scala.", class+": scala/", class+": 'scala.", class+": 'void scala.")
	}
	// Flink has no API for Scala in its lib since version 2, and no option brings it.
	api := missing("the jar lacks Flink's API for Scala; pack it into the jar, or use the API for Java",
		"org/apache/flink/api/scala/", "org/apache/flink/streaming/api/scala/", "org/apache/flink/table/api/bridge/scala/",
		"org.apache.flink.api.scala.", "org.apache.flink.streaming.api.scala.", "org.apache.flink.table.api.bridge.scala.")
	api.ID, api.Classes = "scala-api", []string{"NoClassDefFoundError", "ClassNotFoundException"}
	const login = "a class of the Kafka login does not fit the connector; name its jar in spec.jar.libraries, and no jar there that contains kafka-clients"
	rows := append(missingClass(login, "org.apache.kafka.common.security.auth.AuthenticateCallbackHandler"),
		missing(login, "is not an instance of org.apache.flink.kafka.shaded.org.apache.kafka.common.security."))
	return append(rows, []Row{api, scala, absent, quoted, {
		ID: "two-planners", Texts: []string{"Multiple factories for identifier 'default'"}, Kind: Permanent,
		Sentence: "Flink finds two planners; keep only one of flink-table-planner and flink-table-planner-loader in its lib, and no planner in a lib directory inside a jar",
	}, {
		ID: "variable-missing", Classes: []string{"VariableMissing"}, Kind: Permanent, Tells: true,
		Sentence: "a file of the job refers to a variable that is not set; add it to spec.env, or on a host to the agent's environment",
	}}...)
}

// otherwise has the sentences for jobs without a jar of their own, where that of the row would speak of one.
var otherwise = map[string]struct{ sql, python string }{
	"bad-artifact": {
		sql: "a class is missing or of another version; check that spec.connectors and spec.jar.libraries fit spec.flinkVersion. " +
			"After a change of that version, Flink may be unable to read the job's state: set it back",
		python: "a Java class is missing or of another version; check that spec.connectors and spec.jar.libraries fit spec.flinkVersion",
	},
	"jar-missing": {sql: libraryMissing, python: libraryMissing},
	"jar-damaged": {sql: libraryDamaged, python: libraryDamaged},
	"main-failed": {
		sql:    "the statements could not be started; correct the SQL or its settings",
		python: "the Python program failed; correct it or its arguments",
	},
	"no-execute":      {sql: "the SQL has no INSERT that runs, so there is no job; add one"},
	"max-parallelism": {sql: "pipeline.max-parallelism differs from that of the job's state; set it back to the old value"},
	"parallelism-above-program": {
		sql: "the parallelism is above pipeline.max-parallelism; set spec.parallelism back, or raise that option",
	},
	"state-mismatch": {
		sql: "the snapshot has state that the new statements lack; undo the edit, or leave that state behind with spec.allowNonRestoredState",
	},
	"state-type": {
		sql: "the saved state no longer fits the statements; undo the last change of the SQL, its settings or spec.flinkVersion",
	},
	"record-unreadable": {
		sql: "a record cannot be read in the format of its table; correct the table's columns, which `waterwheel discover` can write, or skip the record. " +
			"The format's option ignore-parse-errors skips only some such records: in others, each value that it cannot read becomes NULL",
	},
}

const (
	libraryMissing = "a jar of spec.jar.libraries does not exist; copy it there or correct the address"
	libraryDamaged = "a file of spec.jar.libraries or of usrlib is not a jar, or is damaged; replace it"
)

// For is the verdict in words that fit the kind of a job: SQL, Python or a jar.
func (v Verdict) For(s flink.Spec) Verdict {
	switch other := otherwise[v.ID]; {
	case s.SQL != "":
		v.Sentence = cmp.Or(other.sql, strings.ReplaceAll(v.Sentence, "its name in the program", "its name in the SQL"))
	case s.Python != "":
		v.Sentence = cmp.Or(other.python, v.Sentence)
	}
	return v
}
