package flinkrest

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// captureAnswer is what the watch of a database adds to the answer about a source.
type captureAnswer struct {
	Captures  bool     `json:"captures"`
	Database  string   `json:"database"`
	Slots     []string `json:"slots"` // nil: not known
	FirstRead *struct {
		Rows       float64 `json:"rows"`
		InOnePiece bool    `json:"inOnePiece"`
	} `json:"firstRead"`
	Waits *struct {
		Cause   string  `json:"cause"`
		Origin  string  `json:"origin"`
		Session float64 `json:"session"`
	} `json:"waits"`
	Publication *struct {
		Name    string  `json:"name"`
		Lacks   float64 `json:"lacks"`
		Example string  `json:"example"`
	} `json:"publication"`

	Attempts       int      `json:"attempts"`
	RepeatingSinks []string `json:"repeatingSinks"`
	Retracts       bool     `json:"retracts"`
	LeftOldRows    bool     `json:"leftOldRows"`
}

func (a captureAnswer) isStarting() bool { return a.FirstRead != nil || a.Waits != nil }

// database is whole or empty: the host can be a secret's value, and a part of that would not be redacted.
func (a captureAnswer) database() string {
	const longest = 200
	if len(a.Database) > longest {
		return ""
	}
	return a.Database
}

func (a captureAnswer) addTo(s *flink.SourceObserved) {
	s.Captures, s.Database = a.Captures, a.database()
	s.Reads = flink.Reads{
		Attempts: a.Attempts, Retracts: a.Retracts && !a.LeftOldRows, LeftOldRows: a.LeftOldRows,
		Sinks: flink.FindingText(failure.OneLine(strings.Join(a.RepeatingSinks, ", "))),
	}
	if read := a.FirstRead; read != nil {
		s.FirstRead = flink.Finding{Kind: flink.FirstRead, Of: read.Rows}
		if read.InOnePiece {
			s.FirstRead.Cause = flink.CauseInOnePiece
		}
	}
	if w := a.Waits; w != nil {
		s.Waits = flink.Finding{Kind: flink.SourceWaits, Cause: flink.FindingText(w.Cause), Origin: flink.FindingText(w.Origin), Count: w.Session}
	}
	switch p := a.Publication; {
	case p == nil:
	case p.Lacks == 0:
		s.IsPublished = true
	default:
		s.Unpublished = flink.Finding{
			Kind: flink.TableNotPublished, Origin: flink.FindingText(p.Example), Publication: flink.FindingText(p.Name), Count: p.Lacks,
		}
	}
}

func (a captureAnswer) addSlotsTo(all *flink.SourcesObserved) {
	if a.Slots == nil || a.database() == "" {
		return
	}
	if all.SlotsIn == nil {
		all.SlotsIn = map[string][]string{}
	}
	all.SlotsIn[a.database()] = a.Slots
}
