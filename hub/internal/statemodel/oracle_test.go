package statemodel

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The rules that a sequence can break.
const (
	losesState = "state is lost unasked"
	runsTwice  = "output is committed twice"
	isStuck    = "the job does not come to run"
)

// oracle knows what runs have committed and what the user has asked for. It reads nothing of hub and agents.
type oracle struct {
	newest string
	asked  []string // states that restarts have named, and that no run has committed on top of since
	broken string
	last   *line
}

// line is one thing that has happened. Sequences share the lines of their common beginning.
type line struct {
	before *line
	format string
	args   []any
}

func (o *oracle) log(format string, args ...any) { o.last = &line{o.last, format, args} }

func (l *line) String() string {
	if l == nil {
		return ""
	}
	return l.before.String() + strings.ReplaceAll(fmt.Sprintf(l.format, l.args...), jobDirectory, "") + "\n"
}

func (o *oracle) ask(from string) { o.asked = append(slices.Clip(o.asked), from) }

func (o *oracle) breaks(rule, format string, args ...any) {
	o.broken = cmp.Or(o.broken, rule+": "+fmt.Sprintf(format, args...))
}

func (o *oracle) seeStart(r *run) {
	from := cmp.Or(r.from, flink.FromNothing)
	o.log("    %s (%s) starts from %s", r.Run, r.version.Spec.Jar.EntryClass, from)
	isEmptyByMode := r.from == "" && !r.version.Spec.Stateful()
	if r.from != o.newest && !isEmptyByMode && !slices.Contains(o.asked, from) {
		o.breaks(losesState, "run %s starts from %s, and the newest state is %s", r.Run, from, o.newest)
	}
	r.follows = o.newest
}

func (o *oracle) seeCommit(r *run, path string) {
	o.log("    %s commits %s", r.Run, path)
	if r.follows != o.newest {
		o.breaks(runsTwice, "run %s commits, and another one has committed %s meanwhile", r.Run, o.newest)
	}
	if used := slices.Index(o.asked, cmp.Or(r.from, flink.FromNothing)); used >= 0 && !r.hasSaved && r.version.Spec.Stateful() {
		o.asked = slices.Delete(slices.Clone(o.asked), used, used+1)
	}
	o.newest = path
	r.follows = path
}
