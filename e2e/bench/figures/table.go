package figures

import (
	"fmt"
	"math"
	"strings"
)

// Table is the figures as Markdown, with the number of rounds below it. The last of the hubs is compared with the peers, and each with the first.
func Table(s *Set, rows []Row, hubs []string) string {
	head := []string{""}
	for _, h := range hubs {
		head = append(head, h)
		if h != hubs[0] {
			head = append(head, h+" / "+hubs[0])
		}
	}
	last := hubs[len(hubs)-1]
	head = append(head, "best peer", "ratio")
	lines := [][]string{head}
	for _, r := range rows {
		if len(s.values(last, r.Metric)) > 0 {
			lines = append(lines, s.line(r, hubs))
		}
	}
	rounds := fmt.Sprintf("Medians of %d rounds, with the least and the greatest in brackets.", len(s.rounds))
	if len(s.rounds) == 1 {
		rounds = "One round."
	}
	return markdown(withoutEmpty(lines)) + "\n" + rounds
}

func (s *Set) line(r Row, hubs []string) []string {
	line, last := []string{r.Title}, hubs[len(hubs)-1]
	for _, h := range hubs {
		line = append(line, spread(s.values(h, r.Metric), r.Unit))
		if h != hubs[0] {
			line = append(line, spread(s.against(r.Metric, h, hubs[0]), "×"))
		}
	}
	peer, ratio := "", ""
	if p := s.bestPeer(r); p != "" {
		peer = p + " " + spread(s.values(p, r.Metric), r.Unit)
		ratio = spread(s.against(r.Metric, last, p), "×")
	}
	return append(line, peer, ratio)
}

// bestPeer is the peer with the best median; "": none was measured.
func (s *Set) bestPeer(r Row) (best string) {
	at := math.Inf(1)
	for _, p := range Peers {
		v := s.values(p, r.Metric)
		if len(v) == 0 {
			continue
		}
		m := median(v)
		if r.Rate {
			m = -m
		}
		if m < at {
			best, at = p, m
		}
	}
	return best
}

// spread is the median, with the least and the greatest if they differ.
func spread(v []float64, unit string) string {
	if len(v) == 0 {
		return ""
	}
	text := number(median(v))
	if low, high := number(v[0]), number(v[len(v)-1]); low != high {
		text += " (" + low + "–" + high + ")"
	}
	return strings.TrimSpace(text + " " + unit)
}

// number has three digits that count, and commas.
func number(v float64) string {
	if math.Abs(v) >= 100 {
		v = math.Round(v)
	}
	digits := fmt.Sprintf("%.3g", v)
	if math.Abs(v) < 1000 {
		return digits
	}
	digits = fmt.Sprintf("%.0f", v)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// withoutEmpty drops columns that have no more than a head.
func withoutEmpty(lines [][]string) [][]string {
	out := make([][]string, len(lines))
	for column := range lines[0] {
		filled := column == 0
		for _, line := range lines[1:] {
			filled = filled || line[column] != ""
		}
		for i, line := range lines {
			if filled {
				out[i] = append(out[i], line[column])
			}
		}
	}
	return out
}

func markdown(lines [][]string) string {
	var b strings.Builder
	for i, line := range lines {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(line, " | "))
		if i == 0 {
			fmt.Fprintln(&b, "|"+strings.Repeat("---|", len(line)))
		}
	}
	return b.String()
}
