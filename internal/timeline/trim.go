package timeline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Limits of a Log.
const (
	maxEpisodes = 100
	maxRefused  = 50  // as many as the hub keeps versions
	maxSteps    = 120 // of all episodes; the oldest episodes lose theirs
	firstSteps  = 6   // that a long episode keeps, beside its
	lastSteps   = 10
	maxStepText = 400 // bytes
)

func (e *Episode) addStep(t flink.Transition) {
	for _, text := range []*string{&t.Situation, (*string)(&t.State), &t.Message, &t.Headline, &t.Node} {
		*text = shortened(*text)
	}
	e.Steps = append(slices.Clip(e.Steps), t)
	if len(e.Steps) > firstSteps+lastSteps {
		e.Steps = slices.Delete(e.Steps, firstSteps, firstSteps+1)
		e.OmittedSteps++
	}
}

func shortened(text string) string {
	if len(text) <= maxStepText {
		return text
	}
	return strings.ToValidUTF8(text[:maxStepText], "") + "…"
}

func (l *Log) trim() {
	l.Refused = l.Refused[max(0, len(l.Refused)-maxRefused):]
	for len(l.Episodes) > maxEpisodes {
		if !l.joinOldestRepetition() {
			l.Episodes = l.Episodes[1:]
		}
	}
	steps := 0
	for i := range slices.Backward(l.Episodes) {
		e := &l.Episodes[i]
		if steps += len(e.Steps); steps > maxSteps {
			e.Steps, e.OmittedSteps = nil, e.OmittedSteps+int32(len(e.Steps))
		}
	}
}

// joinOldestRepetition makes one episode of two in a row that tell the same, so that a job which often fails keeps its edits.
func (l *Log) joinOldestRepetition() bool {
	for i := range len(l.Episodes) - 1 {
		first, second := &l.Episodes[i], l.Episodes[i+1]
		isRepetition := first.Kind == second.Kind && first.Outcome == Running && second.Outcome == Running
		if isRepetition && !first.isChange() {
			first.Ended, first.Cause = second.Ended, cmp.Or(second.Cause, first.Cause)
			if first.Node != second.Node {
				first.Node = ""
			}
			first.Relapses += second.Relapses + 1
			first.OmittedSteps += second.OmittedSteps + int32(len(second.Steps))
			l.Episodes = slices.Delete(l.Episodes, i+1, i+2)
			return true
		}
	}
	return false
}
