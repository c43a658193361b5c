package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Healing and failovers decide by the table, so they decide the same by the essence of a text.
func TestTheEssenceOfAFailureHasItsRowAndNoData(t *testing.T) {
	for _, r := range failure.Rows() {
		for _, phrase := range r.Texts {
			whole := flink.Cause{Message: "row (Ada, 4711) " + phrase + " Lovelace", By: r.By}
			if len(r.Classes) > 0 {
				whole.Class = r.Classes[0]
			}
			short := whole
			short.Message = failure.Essence(whole.Message)
			if strings.Contains(short.Message, "4711") || strings.Contains(short.Message, "Lovelace") {
				t.Errorf("%q has data", short.Message)
			}
			for _, where := range []failure.Where{failure.AtStart, failure.AtRestore, failure.AtRunning, failure.InLog} {
				if got, want := failure.ClassifyCause(&short, where).ID, failure.ClassifyCause(&whole, where).ID; got != want {
					t.Errorf("%q is %q at %s, and %q is %q", short.Message, got, where, whole.Message, want)
				}
			}
		}
	}
}
