//go:build e2e

package jobs

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// table has the gaps of each event in each setting.
type table struct {
	settings []string
	gaps     map[[2]string][]time.Duration
}

func (t *table) add(setting, event string, gap time.Duration) {
	if !slices.Contains(t.settings, setting) {
		t.settings = append(t.settings, setting)
	}
	key := [2]string{setting, event}
	t.gaps[key] = append(t.gaps[key], gap)
	slices.Sort(t.gaps[key])
}

func median(sorted []time.Duration) float64 {
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]).Seconds() / 2
}

func (t *table) cell(setting string, e event) string {
	gaps := t.gaps[[2]string{setting, e.name}]
	if len(gaps) == 0 {
		return ""
	}
	text := fmt.Sprintf("%.1f s", median(gaps))
	if len(gaps) > 1 {
		text += fmt.Sprintf(" (%.1f–%.1f)", gaps[0].Seconds(), gaps[len(gaps)-1].Seconds())
	}
	if base := t.gaps[[2]string{setting, e.baseline}]; len(base) > 0 {
		text += fmt.Sprintf(", %.2f ×", median(gaps)/median(base))
	}
	return text
}

func (t *table) markdown(events []event) string {
	lines := []string{"| longest gap | compared with | " + strings.Join(t.settings, " | ") + " |", strings.Repeat("|---", len(t.settings)+2) + "|"}
	for _, e := range events {
		cells := []string{e.name, e.baseline}
		for _, setting := range t.settings {
			cells = append(cells, t.cell(setting, e))
		}
		lines = append(lines, "| "+strings.Join(cells, " | ")+" |")
	}
	return strings.Join(lines, "\n")
}
