package flink

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Values of Failover.Mode. Empty means manual.
const (
	FailoverManual = "manual"
	FailoverAuto   = "auto"
)

// The default and the bounds of Failover.After.
const (
	DefaultFailoverAfter = 2 * time.Minute
	MinFailoverAfter     = 20 * time.Second
	MaxFailoverAfter     = time.Hour
)

// Failover says who starts a job elsewhere when its cluster is lost. That is the hub's matter, and in no order.
type Failover struct {
	Mode  string `json:",omitzero"`
	After string `json:",omitzero"`
}

// Auto reports whether the hub is asked to do it.
func (f Failover) Auto() bool { return f.Mode == FailoverAuto }

// Silence is the parsed After, or its default.
func (f Failover) Silence() time.Duration {
	if d, err := time.ParseDuration(f.After); err == nil && d > 0 {
		return d
	}
	return DefaultFailoverAfter
}

// EnvTerm is the variable with the job's term, and TermVariable is how SQL and arguments refer to it.
const (
	EnvTerm      = "WATERWHEEL_TERM"
	TermVariable = "$(" + EnvTerm + ")"
)

// InTerm is the program with a term in its arguments.
func (p Program) InTerm(term int32) Program {
	p.Args = slices.Clone(p.Args)
	for i, arg := range p.Args {
		p.Args[i] = strings.ReplaceAll(arg, TermVariable, fmt.Sprint(term))
	}
	return p
}

func (f *faults) failover(s Spec) {
	if s.Failover.Mode != "" {
		f.oneOf("spec.failover.mode", s.Failover.Mode, FailoverManual, FailoverAuto)
	}
	if s.Failover.After != "" {
		f.duration("spec.failover.after", s.Failover.After, MinFailoverAfter, MaxFailoverAfter)
	}
	if s.Failover.Auto() {
		for _, why := range s.FenceLimits() {
			f.list = append(f.list, RefuseAutoFailover(why))
		}
	}
}

// RefuseAutoFailover is the fault of a spec whose automatic failover could write twice.
func RefuseAutoFailover(why string) Fault {
	return Fault{Field: "spec.failover.mode", Value: FailoverAuto, Remedy: "must be manual for this job. " + why}
}

// FenceLimits are the limits of a failover that the spec alone shows, in sentences. A run knows more: see Fence.
func (s Spec) FenceLimits() (sentences []string) {
	script := readScript(s.SQL)
	is := func(key, value string) bool {
		return strings.EqualFold(strings.TrimSpace(cmp.Or(script.options[key].Text(), s.FlinkConfiguration[key])), value)
	}
	for _, l := range []struct {
		applies bool
		limit   Limit
	}{
		{!s.Stateful(), LimitStateless},
		{is("execution.runtime-mode", "batch"), LimitNoCheckpoints},
		{is("execution.checkpointing.file-merging.enabled", "true"), LimitFileMerging},
		{is("state.changelog.enabled", "true") || is("state.backend.changelog.enabled", "true"), LimitChangelog},
		{is("execution.checkpointing.mode", "AT_LEAST_ONCE"), LimitAtLeastOnce},
		{is(keyFinalCheckpoint, "false") || is(keyFinalCheckpoint+".enabled", "false"), LimitNoFinalCheckpoint},
		{slices.Contains(s.JavaOptions, "-Dwaterwheel.fence=off"), LimitSwitchedOff},
	} {
		if l.applies {
			sentences = append(sentences, l.limit.Sentence())
		}
	}
	for _, l := range script.Literals {
		if l.Name == keyTransactionPrefix && !strings.Contains(l.Text, TermVariable) && len(sentences) < maxStatementFaults {
			sentences = append(sentences, fmt.Sprintf("In spec.sql, line %d, the option '%s' is the same in each term, so the lost cluster could abort "+
				"the transactions of the next one: write 'NAME-%s-tx'.", l.Line, keyTransactionPrefix, TermVariable))
		}
	}
	if names := repeatingTables(script.Script); len(names) > 0 {
		sentences = append(sentences, repeatingSentence(names))
	}
	return sentences
}

const (
	keyFinalCheckpoint   = "execution.checkpointing.checkpoints-after-tasks-finish"
	keyTransactionPrefix = "sink.transactional-id-prefix"
)

// repeatingTables names the tables that a script writes to, and whose options show that they have no transactions.
func repeatingTables(script sql.Script) (names []string) {
	for _, t := range script.Sinks() {
		switch guarantee := t.Options["sink.delivery-guarantee"]; strings.ToLower(t.Options["connector"]) {
		case "print", "jdbc":
			names = append(names, shortened(t.Name))
		case "kafka", "upsert-kafka":
			if !strings.EqualFold(cmp.Or(guarantee, t.Options["sink.semantic"]), "exactly-once") && !strings.Contains(guarantee, "$(") {
				names = append(names, shortened(t.Name))
			}
		}
	}
	return names[:min(len(names), MaxRepeating)]
}
