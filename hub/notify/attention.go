package notify

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// attentionRests is for how long a reason is not told again. A lag can cross its limit each minute.
const attentionRests = time.Hour

// attentionEvents tells of each reason for a person that no other event has told of. So a new reason needs no event of its own.
func attentionEvents(told *store.Notice, j jobFacts, at moment) []store.Event {
	awaitsAgents := !j.Live && at.now.Sub(at.hubStart) < presence.ReconnectsWithin
	switch {
	case j.Reason == "" && j.Live && at.now.Sub(time.Unix(told.AttentionAt, 0)) >= attentionRests:
		told.Attention, told.AttentionAt = "", 0
	case j.Reason == "", j.Reason == told.Attention, j.MayPass, awaitsAgents, isToldOtherwise(*told, j):
	default:
		told.Attention, told.AttentionAt = j.Reason, at.now.Unix()

		return []store.Event{{Type: jobAttention, At: at.now, Reason: j.Reason, Message: j.Message}}
	}

	return nil
}

// isToldOtherwise takes the notice after all other events of the job.
func isToldOtherwise(told store.Notice, j jobFacts) bool {
	isStop := slices.Contains(stopReasons, j.Reason) || j.Reason == report.NoAPIServer
	isOfLostCluster := j.Stale && j.Reason != report.NoAPIServer && j.Reason != flink.ConditionAgentRefused // cluster.lost tells of it
	isOfSlots := j.Reason == string(flink.SlotLeft) || j.Reason == string(flink.SlotRests)

	return isStop && (j.Critical && told.Stopped > 0 || told.RolledBack != "") || isOfLostCluster ||
		j.Reason == told.Finding || isOfSlots && told.Slots != "" ||
		j.Reason == flink.ConditionFailoverWaits || j.Reason == report.MoveBlocked && j.AwaitsTarget()
}

var advisedCommand = regexp.MustCompile("`waterwheel [^`]+`")

// inTenant makes the commands in a message work for a reader whose context has another tenant.
func inTenant(message, tenant string) string {
	return advisedCommand.ReplaceAllStringFunc(message, func(command string) string {
		if strings.Contains(command, " --tenant ") {
			return command
		}

		return strings.TrimSuffix(command, "`") + " --tenant " + flink.ShellWord(tenant) + "`"
	})
}
