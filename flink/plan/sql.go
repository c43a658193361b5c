package plan

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// SQLWriter is the SQL that wrote the snapshot from which other SQL starts. Runs of older agents saved no plan beside their
// state, so the runner makes one from this.
type SQLWriter struct {
	Snapshot string
	SQL      string
}

// writerOf is the SQL that wrote a snapshot; nil: it is the run's own, or not known.
func (p *facts) writerOf(snapshot string, r *RunRecord) *SQLWriter {
	w := p.m.Writer
	if c := p.m.Current; c != nil && c.Run == p.m.Snapshot.Run {
		w = &SQLWriter{Snapshot: p.m.Snapshot.Path, SQL: c.Spec.SQL}
	} else if uid, _, _ := flink.PartOf(snapshot); c == nil && p.m.Stable != nil && uid == p.order.UID {
		w = &SQLWriter{Snapshot: snapshot, SQL: p.m.Stable.Spec.SQL} // the job comes from another cluster, with an edit
	}
	if w == nil || w.Snapshot != snapshot || w.SQL == "" || w.SQL == r.Spec.SQL {
		return nil
	}
	return w
}

// programOf is the program of a run that takes the state of a snapshot.
func (p *facts) programOf(r *RunRecord, snapshot string) flink.Program {
	program := flink.ProgramOf(r.Spec)
	if r.Spec.SQL == "" {
		return program.InTerm(r.Run.Term)
	}
	start := flink.SQLStart{Snapshot: snapshot, AllowLoss: r.Spec.AllowNonRestoredState, Again: !r.AfterJob.IsZero()}
	texts := r.Spec.SQL
	if w := p.writerOf(snapshot, r); w != nil {
		start.Writer, texts = flink.SQLSteps(w.SQL), texts+w.SQL
	}
	if strings.Contains(texts, flink.TermVariable) {
		start.Term = r.Run.Term
	}
	return program.WithStart(start)
}
