package failure_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestABadlyPackedJarFailsForGoodWithItsRemedy(t *testing.T) {
	const (
		scala     = "`classloader.parent-first-patterns.default: \"java.;org.apache.flink.;"
		newMethod = "java.lang.NoSuchMethodError: 'scala.collection.immutable.ArraySeq scala.runtime.ScalaRunTime$.wrapRefArray(java.lang.Object[])'"
	)
	for text, want := range map[string]string{
		newMethod: scala,
		"java.lang.NoClassDefFoundError: scala/$less$colon$less":                                                     scala,
		"java.lang.ExceptionInInitializerError: Exception " + newMethod + " [in thread \"Map\"]":                     scala,
		"dev.waterwheel.sql.StatementException: spec.sql: line 1, column 1: " + newMethod:                            scala,
		"java.lang.NoClassDefFoundError: org/apache/flink/streaming/api/scala/DataStream":                            "API for Scala",
		"java.lang.NoSuchMethodError: 'void com.example.Scalar.add()'":                                               "rebuild it",
		"java.lang.NoClassDefFoundError: com/example/scala/Job":                                                      "rebuild it",
		"org.apache.flink.table.api.ValidationException: Multiple factories for identifier 'default' that implement": "two planners",
		"org.apache.kafka.common.KafkaException: class vendor.Handler is not an instance of " +
			"org.apache.flink.kafka.shaded.org.apache.kafka.common.security.auth.AuthenticateCallbackHandler": "spec.jar.libraries",
		"java.lang.NoClassDefFoundError: org/apache/kafka/common/security/auth/AuthenticateCallbackHandler": "Kafka login",
		"dev.waterwheel.launcher.VariableMissing: a.yaml, line 4: the variable A is not set":                "spec.env",
	} {
		cause := failure.Telling(failure.Parse(text), failure.AtStart)
		if got := failure.ClassifyCause(&cause, failure.AtStart); got.Kind != failure.Permanent || !strings.Contains(got.Sentence, want) {
			t.Errorf("%s:\ngot %+v, want %q", text, got, want)
		}
	}
}

func TestAJobWithoutAJarIsNotToldToChangeOne(t *testing.T) {
	// Only a job with a jar or a main() of its own can fail so.
	ofJars := []string{"wrong-class", "no-entry-class", "no-main", "scala-api"}
	ofPrograms := []string{"many-executes", "needs-result", "python-program", "python-failed", "program-port-taken", "no-such-program"}
	for _, c := range []struct {
		spec       flink.Spec
		impossible []string
		wrong      *regexp.Regexp
	}{
		{flink.Spec{SQL: "INSERT"}, slices.Concat(ofJars, ofPrograms), regexp.MustCompile(`rebuild|spec\.jar\.(uri|entryClass)|main\(\)|uid|(in|have) the program`)},
		{flink.Spec{Python: "pass"}, ofJars, regexp.MustCompile(`rebuild|spec\.jar\.(uri|entryClass)`)},
	} {
		for _, row := range failure.Rows() {
			said := failure.Verdict{ID: row.ID, Sentence: row.Sentence}.For(c.spec).Sentence
			if !slices.Contains(c.impossible, row.ID) && c.wrong.MatchString(said) {
				t.Errorf("%s tells %+v: %s", row.ID, c.spec.MainClass(), said)
			}
		}
	}
}
