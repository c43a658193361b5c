package flinkrest

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// readVerdict reads the verdict in the answer of a check; nil: it has none, as with an older launcher.
func readVerdict(answer string) *flink.StateVerdict {
	var a struct {
		Verdict *flink.StateVerdict `json:"verdict"`
	}
	if json.Unmarshal([]byte(answer), &a) != nil {
		return nil
	}
	return a.Verdict.WithTexts(failure.OneLine)
}

// verdictOfStart is the line of a stack trace in which a refused start gives the answer that a check would have given.
var verdictOfStart = regexp.MustCompile(`(?m)^\s*Suppressed: [\w.$: ]*the verdict: (\{.*)$`)

// readVerdictOfStart reads the verdict in the errors of a refused start; nil: they have none.
func readVerdictOfStart(errors []string) *flink.StateVerdict {
	found := verdictOfStart.FindStringSubmatch(strings.Join(errors, "\n"))
	if found == nil {
		return nil
	}
	return readVerdict(found[1])
}
