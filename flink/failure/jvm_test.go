package failure_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// OpenJDK 17 has printed these texts.
func TestAJVMThatDoesNotStartIsExplained(t *testing.T) {
	const begins = "Error occurred during initialization of VM\n"
	for want, text := range map[string]string{
		"two-collectors": "Picked up JAVA_TOOL_OPTIONS: -XX:+UseG1GC\n" + begins + "Multiple garbage collectors selected",
		"heap-options":   "Picked up _JAVA_OPTIONS: -Xmx100m\n" + begins + "Initial heap size set to a larger value than the maximum heap size",
	} {
		if v := failure.ClassifyCause(&flink.Cause{Message: text}, failure.InLog); v.ID != want || v.Kind != failure.Permanent {
			t.Errorf("%q is %+v, want %s", text, v, want)
		}
	}
}
