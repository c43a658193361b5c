package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestAMissingPluginIsNamedAndNeverBlamedOnTheProgram(t *testing.T) {
	for scheme, want := range map[string]string{
		"s3": "flink-s3-fs-hadoop", "s3p": "flink-s3-fs-presto", "gs": "flink-gs-fs-hadoop", "abfss": "flink-azure-fs-hadoop", "hdfs": "Hadoop",
	} {
		lack := failure.Link{
			Class:   "org.apache.flink.core.fs.UnsupportedFileSystemSchemeException",
			Message: "Could not find a file system implementation for scheme '" + scheme + "'.",
		}
		statement := failure.Link{Class: "dev.waterwheel.sql.StatementException", Message: "spec.sql: line 3: " + lack.Message}
		invalid := failure.Link{Class: "org.apache.flink.table.api.ValidationException", Message: "Unable to create a sink"}
		noHadoop := failure.Link{Class: lack.Class, Message: "Hadoop is not in the classpath/dependencies."}
		for _, chain := range [][]failure.Link{{lack}, {lack, noHadoop}, {statement}, {statement, invalid, lack}} {
			cause := failure.Telling(chain, failure.AtStart)
			for _, v := range []failure.Verdict{failure.Classify(chain, failure.AtStart), failure.ClassifyCause(&cause, failure.AtStart)} {
				if sentence := v.For(flink.Spec{SQL: "INSERT"}).Sentence; v.Kind != failure.Permanent || !strings.Contains(sentence, want) {
					t.Errorf("%v is told as %+v, want %s", chain, v, want)
				}
			}
		}
	}
}
