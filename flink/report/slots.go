package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// slotName is what PostgreSQL allows. Any other text is a withheld name, or is not fit for a statement that a person pastes.
var slotName = regexp.MustCompile(`^[a-z0-9_]+$`)

// DropSlot says how to drop a slot.
func DropSlot(s flink.Slot) string {
	if s.Shared {
		return "ask first: another job has a slot of that name, and may need it"
	}
	statement := fmt.Sprintf("SELECT pg_drop_replication_slot('%s');", s.Name)
	if !slotName.MatchString(s.Name) {
		statement = "pg_drop_replication_slot with the slot's name"
	}
	if s.Database == "" {
		return "run " + statement + " in its database"
	}
	return fmt.Sprintf("run %s in database %s", statement, s.Database)
}

// LeftSlotWords tell of a slot that no source of its job reads any more.
func LeftSlotWords(s flink.Slot) string {
	return fmt.Sprintf("Replication slot %s is left behind since %s. If no job needs it, %s", s.Name, moment(s.LeftAt), DropSlot(s))
}

// SlotAtRiskWords tell of a slot that a new version may not read.
func SlotAtRiskWords(s flink.Slot) string {
	return fmt.Sprintf("If the new version does not read replication slot %s, the slot stays, and PostgreSQL keeps its log for it. "+
		"To drop it then, %s", s.Name, DropSlot(s))
}

func restingSlotWords(s flink.Slot) string {
	return fmt.Sprintf("Replication slot %s rests until the job runs again. If you drop it, the job misses changes. To drop it, %s", s.Name, DropSlot(s))
}

func eachSlot(all flink.Slots, words func(flink.Slot) string) (lines []string) {
	for _, slot := range all {
		lines = append(lines, words(slot))
	}
	return lines
}

func (f *Facts) shown(kind flink.FindingKind) (flink.Finding, bool) {
	i := slices.IndexFunc(f.Status.Findings, func(one flink.Finding) bool { return one.Kind == kind && !one.Silenced })
	if i < 0 {
		return flink.Finding{}, false
	}
	return f.Status.Findings[i], true
}

// restsTooLong reports whether the job's slots have kept the log for so long that a person must know.
func (f *Facts) restsTooLong() bool {
	rest, rests := f.shown(flink.SlotRests)
	return rests && f.Now.Sub(rest.Since) >= flink.SlotMayRest
}

// slotsHoldLog names the slots that the job does not read.
func slotsHoldLog(f *Facts, _ *flink.Explanation) (finding, bool) {
	found := finding{remedies: flink.Remedies(flink.RemedyAcknowledge), addsToQuote: true}
	var lines []string
	if left, has := f.shown(flink.SlotLeft); has {
		found.reason, found.since = string(flink.SlotLeft), left.Since
		found.says = "The job has left a replication slot behind, for which PostgreSQL keeps its write-ahead log until the disk is full"
		lines = eachSlot(slices.DeleteFunc(slices.Clone(f.Status.Slots), func(s flink.Slot) bool { return !s.IsLeft() }), LeftSlotWords)
	}
	if rest, has := f.shown(flink.SlotRests); has && (!f.Move.isUnderWay() || f.restsTooLong()) {
		if found.reason == "" && f.restsTooLong() {
			found.reason, found.since = string(flink.SlotRests), rest.Since.Add(flink.SlotMayRest)
		}
		found.says = sentences(found.says, "Since "+moment(rest.Since)+" the job has not read its replication slot, so PostgreSQL's disk can fill up")
		lines = append(lines, eachSlot(f.Status.Slots.Used(), restingSlotWords)...)
	}
	if len(lines) > 0 && len(f.Status.Slots) == flink.MaxReplicationSlots {
		lines = append(lines, "The status has no room for further slots. See pg_replication_slots")
	}
	found.quote.Text = strings.Join(lines, "\n")
	found.detail = sentences(found.says, withoutCommands(sentences(lines...)))
	return found, len(lines) > 0
}

// dueSlots are the words for a webhook, and a key that changes when there is something new to tell. Both are empty if no slot
// needs a person.
func dueSlots(f *Facts) (words, key string) {
	left, hasLeft := f.shown(flink.SlotLeft)
	if !hasLeft && !f.restsTooLong() {
		return "", ""
	}
	found, _ := slotsHoldLog(f, nil)
	return found.detail, fmt.Sprint(left.Since.Unix(), f.restsTooLong())
}

// changeLeavesSlots adds to a refused change the slots that it would leave.
func changeLeavesSlots(f *Facts, _ *flink.Explanation) (finding, bool) {
	lines := eachSlot(f.SlotsAtRisk, SlotAtRiskWords)
	found := finding{detail: withoutCommands(sentences(lines...)), quote: flink.Quote{Text: strings.Join(lines, "\n")}, addsToQuote: true}
	return found, len(lines) > 0 && f.Status.RefusedChange.ID != ""
}

// aboutSlots adds to an advice what it means for the job's slots.
func (f *Facts) aboutSlots(a Advice) Advice {
	_, rests := f.shown(flink.SlotRests)
	_, hasLeft := f.shown(flink.SlotLeft)
	lacksRows := holds(f.Status, flink.ConditionPossibleLoss) ||
		slices.ContainsFunc(f.Status.Findings, func(one flink.Finding) bool {
			return one.Kind == flink.RowsSkipped || one.Kind == flink.RowsMayBeSkipped
		})
	const staysUntold = "This drops no replication slot. PostgreSQL keeps its write-ahead log for each one that stays, and you get no further warning."
	switch {
	case a.Kind == flink.RemedyAllowChange && len(f.SlotsAtRisk) > 0:
		a.Warning = sentences(a.Warning, sentences(eachSlot(f.SlotsAtRisk, SlotAtRiskWords)...)) + "."
	case a.Kind != flink.RemedyAcknowledge || !rests && !hasLeft:
	case lacksRows:
		a.Warning = sentences(a.Warning, staysUntold)
	default:
		a.Title, a.Warning = "Acknowledge the replication slots", staysUntold
	}
	return a
}
