package failure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// recordFailed is the link that the launcher's RecordWatch puts into a chain.
const recordFailed = "dev.waterwheel.launcher.RecordFailed"

// seekRefused has a message for people.
const seekRefused = "dev.waterwheel.launcher.SeekRefused"

var recordInText = regexp.MustCompile(`^record (\S+:\d+:\d+)(?: in lines (\d+(?:,\d+){0,49})[\d,]*?)?(?:, proven by (format|step|sink))?$`)

// In a stack, these are the calls that hand an operator a row or a watermark, and those among them of SQL's expressions.
var (
	operatorCall   = regexp.MustCompile(`\.(?:processElement[12]?|emitWatermark)\(`)
	expressionCall = regexp.MustCompile(`StreamExecCalc\$\d+\.processElement\(`)
)

// proveByStack is for the launcher of 1.0, which names each record that it was reading. It accepts only the plainest stacks.
func proveByStack(stack string) string {
	operators := len(operatorCall.FindAllString(stack, -1))
	switch {
	case operators != len(expressionCall.FindAllString(stack, -1)):
		return ""
	case operators == 0 && !strings.Contains(stack, "ExceptionInChainedOperatorException"):
		return flink.ProvenByFormat
	case operators == 0:
		return ""
	}
	return flink.ProvenByStep
}

// withoutRecord is the chain of a stack without that link, so a failure looks the same with and without it.
func withoutRecord(stack string) ([]Link, flink.FailedRecord) {
	chain := Parse(stack)
	i := slices.IndexFunc(chain, func(l Link) bool { return l.Class == recordFailed })
	if i < 0 {
		return chain, flink.FailedRecord{}
	}
	var record flink.FailedRecord
	if m := recordInText.FindStringSubmatch(chain[i].Message); m != nil && flink.IsPlace(m[1]) {
		record = flink.FailedRecord{Place: m[1], Lines: m[2], By: cmp.Or(m[3], proveByStack(stack))}
	}
	return slices.Concat(chain[:i], chain[i+1:]), record
}
