package plan

import (
	"maps"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// SQLWriter is the SQL that wrote the snapshot from which other SQL starts. Runs of older agents saved no plan beside their
// state, or one that lacks facts, so the runner makes one from this.
type SQLWriter struct {
	Snapshot string
	SQL      string
	// WriterSetup is behind a pointer so that == can compare writers. nil: an older agent saved this one.
	*WriterSetup
}

// WriterSetup is what the plan of an SQLWriter depends on besides its SQL.
type WriterSetup struct {
	Settings map[string]string `json:",omitzero"`  // see flink.Spec.PlannerSettings; nil: not known
	Env      map[string]string `json:",omitempty"` // see flink.Spec.SQLVariables
}

func newSQLWriter(snapshot string, s flink.Spec) *SQLWriter {
	w := &SQLWriter{Snapshot: snapshot, SQL: s.SQL, WriterSetup: &WriterSetup{Settings: s.PlannerSettings()}}
	if env := s.SQLVariables(); len(env) > 0 {
		w.Env = env
	}
	return w
}

// otherSettings are all of the writer's settings if a spec has others; nil: it has not.
func (w *SQLWriter) otherSettings(s flink.Spec) map[string]string {
	if w.WriterSetup == nil || maps.Equal(w.Settings, s.PlannerSettings()) {
		return nil
	}
	return w.Settings
}

// otherEnv are those of the writer's variables that a spec does not give the same value.
func (w *SQLWriter) otherEnv(s flink.Spec) map[string]string {
	if w.WriterSetup == nil {
		return nil
	}
	other, now := maps.Clone(w.Env), s.PlainVariables()
	maps.DeleteFunc(other, func(name, was string) bool {
		is, set := now[name]
		return set && is == was
	})
	return other
}

// plansAs reports whether the runner plans the same for the writer and for a spec.
func (w *SQLWriter) plansAs(s flink.Spec) bool {
	return w.SQL == s.SQL && w.otherSettings(s) == nil && len(w.otherEnv(s)) == 0
}

// writerOf is the SQL that wrote a snapshot; nil: it is the run's own, or not known.
func (p *facts) writerOf(snapshot string, r *RunRecord) *SQLWriter {
	w := p.m.Writer
	if c := p.m.Current; c != nil && c.Run == p.m.Snapshot.Run {
		w = newSQLWriter(p.m.Snapshot.Path, c.Spec)
	} else if uid, _, _ := flink.PartOf(snapshot); c == nil && p.m.Stable != nil && uid == p.order.UID {
		w = newSQLWriter(snapshot, p.m.Stable.Spec) // the job comes from another cluster, with an edit
	}
	if w == nil || !flink.SamePath(w.Snapshot, snapshot) || w.SQL == "" || w.plansAs(r.Spec) {
		return nil
	}
	return w
}

// unsavedWriter is the run of SQL whose state a successor will take, if that run has no snapshot of its own yet; else nil. The
// newest snapshot is then of other SQL, or there is none. A shared Flink can have an older runner, which refuses the question.
func (p *facts) unsavedWriter(n *RunRecord) *RunRecord {
	c := p.m.Current
	if !live(c) || c.Run == n.Run || p.m.Snapshot.Run == c.Run {
		return nil
	}
	bothAreSQL := c.Spec.SQL != "" && n.Spec.SQL != ""
	takesItsState := c.Spec.StateStorage.Root != "" && !p.fresh() && !p.namesStart()
	if !bothAreSQL || !takesItsState || n.Spec.ShareWith != "" {
		return nil
	}
	return c
}

// programOf is the program of a run that takes the state of a snapshot.
func (p *facts) programOf(r *RunRecord, snapshot string) flink.Program {
	program := p.withSeek(flink.ProgramOf(p.consenting(r.Spec)), snapshot)
	program.Files = filesOf(r)
	if r.Spec.SQL == "" {
		return program.InTerm(r.Run.Term)
	}
	start := flink.SQLStart{Snapshot: snapshot, AllowLoss: r.Spec.AllowNonRestoredState, Again: !r.AfterJob.IsZero()}
	texts, w := r.Spec.SQL, p.writerOf(snapshot, r)
	if c := p.unsavedWriter(r); c != nil {
		start.Running, w = c.checkpointsDir(p.order.Tenant), newSQLWriter(snapshot, c.Spec)
	}
	if w != nil && !w.plansAs(r.Spec) {
		start.Writer, texts = flink.SQLSteps(w.SQL), texts+w.SQL
		start.WriterSettings, start.WriterEnv = w.otherSettings(r.Spec), w.otherEnv(r.Spec)
	}
	if strings.Contains(texts, flink.TermVariable) {
		start.Term = r.Run.Term
	}
	return program.WithStart(start)
}
