package figures

import "testing"

func TestTableComparesWithinARound(t *testing.T) {
	s := new(Set)
	for _, round := range []struct{ old, now, etcd, nats float64 }{{8, 4, 8, 20}, {4, 2, 2, 30}, {12, 6, 12, 40}} {
		s.NextRound()
		s.Add("old", "change p50", round.old)
		s.Add("now", "change p50", round.now)
		s.Add(Etcd, "change p50", round.etcd)
		s.Add(NATS, "change p50", round.nats)
		s.Add("now", "writers rate", 100_000)
	}
	want := `|  | old | now | now / old | best peer | ratio |
|---|---|---|---|---|---|
| one change → received by its agent, p50 | 8 (4–12) ms | 4 (2–6) ms | 0.5 × | etcd 8 (2–12) ms | 0.5 (0.5–1) × |
| changes per second, 256 writers |  | 100,000 /s |  |  |  |

Medians of 3 rounds, with the least and the greatest in brackets.`
	if got := Table(s, Rows(1000, nil), []string{"old", "now"}); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestNumbersHaveThreeDigitsThatCount(t *testing.T) {
	for v, want := range map[float64]string{0.12345: "0.123", 2.9461: "2.95", 99.96: "100", 265.4: "265", 14021.7: "14,022", 1234567: "1,234,567", 0: "0"} {
		if got := number(v); got != want {
			t.Errorf("%v: %s, want %s", v, got, want)
		}
	}
}
