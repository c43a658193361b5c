package flink

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/option"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Options that a script treats in a way of their own.
const (
	keyInterval    = "execution.checkpointing.interval"
	keyParallelism = "parallelism.default"
	keyBackend     = "state.backend.type"
	keyDialect     = "table.sql-dialect"
	keyJobName     = "pipeline.name"
)

// maxSets bounds the SETs and RESETs of a script.
const maxSets = 1000

// script is SQL for Flink's SQL client, made into one job. Its steps are those that the runner takes.
type script struct {
	sql.Script

	options map[string]sql.Step // the SET that counts for each option of the job
}

func readScript(text string) script {
	s := script{Script: sql.Parse(text), options: map[string]sql.Step{}}
	written := s.Steps
	s.Steps = nil
	inserted, sets := false, 0
	var late []sql.Step // SET and RESET since the last INSERT
	for _, step := range written {
		switch {
		case step.Do == sql.Insert:
			s.between(late)
			s.Steps, late, inserted = append(s.Steps, step), nil, true
		case step.Do == sql.Run:
			s.Steps = append(s.Steps, step)
		case sets == maxSets:
			s.Faults = append(s.Faults, sql.Fault{Position: step.Position, Remedy: fmt.Sprintf("a script can have at most %d SETs and RESETs", maxSets)})
			return s
		case inserted:
			sets++
			late = append(late, renamed(step))
		default:
			sets++
			s.set(renamed(step))
		}
	}
	for _, step := range late {
		s.note(step, "no INSERT follows")
	}
	return s
}

// renamed is a SET or RESET with the names that each supported Flink reads.
func renamed(step sql.Step) sql.Step {
	for d := option.Of(step.Key); d.Kind == option.Renamed; d = option.Of(step.Key) {
		step.Key = d.Why
	}
	if step.Key == keyBackend && slices.Contains([]string{"filesystem", "jobmanager"}, strings.ToLower(step.Text())) {
		step.Parts = []sql.Part{{Position: step.Position, Text: "hashmap"}}
	}
	return step
}

// set takes a SET or RESET before the first INSERT.
func (s *script) set(step sql.Step) {
	if s.skips(step) {
		return
	}
	_, hadDialect := s.options[keyDialect]
	setIn(s.options, step)
	if step.Do == sql.Set {
		if !isField(step.Key) { // the agent can run the job with another value
			s.Steps = append(s.Steps, step)
		}
		return
	}
	s.Steps = slices.DeleteFunc(s.Steps, func(earlier sql.Step) bool {
		_, stays := s.options[earlier.Key]
		return earlier.Do == sql.Set && !stays && earlier.Key != keyDialect
	})
	if _, has := s.options[keyDialect]; hadDialect && !has { // the statements so far are written in it
		s.Steps = append(s.Steps, sql.Step{Position: step.Position, Do: sql.Set, Key: keyDialect, Parts: []sql.Part{{Position: step.Position, Text: "default"}}})
	}
}

func setIn(options map[string]sql.Step, step sql.Step) {
	switch {
	case step.Do == sql.Set:
		options[step.Key] = step
	case step.Key == "":
		clear(options)
	default:
		delete(options, step.Key)
	}
}

// between refuses options that would give the next INSERT other values than the first one has.
func (s *script) between(steps []sql.Step) {
	if len(steps) == 0 {
		return
	}
	next := maps.Clone(s.options)
	for _, step := range steps {
		if step.Key == keyJobName {
			s.note(step, "all INSERTs run as one job, which has one name")
		} else if !s.skips(step) {
			setIn(next, step)
		}
	}
	for _, step := range steps {
		keys := []string{step.Key}
		if step.Key == "" {
			keys = slices.Collect(maps.Keys(s.options))
		}
		if slices.ContainsFunc(keys, func(key string) bool { return !sameSet(flinkVersions[len(flinkVersions)-1], s.options[key], next[key]) }) {
			s.Faults = append(s.Faults, sql.Fault{Position: step.Position, Remedy: "all INSERTs run as one job, which has each option once: write SET before the first INSERT"})
		}
	}
}

func sameSet(version string, a, b sql.Step) bool {
	return a.Key == b.Key && option.SameValue(version, a.Key, a.Text(), b.Text())
}

// skips reports whether an option is none of the job's, and says why. Scripts also set those of their client and their cluster.
func (s *script) skips(step sql.Step) bool {
	switch d := option.Of(step.Key); {
	case step.Do == sql.Reset, isField(step.Key):
		return false
	case (step.Key == "execution.savepoint.path" || step.Key == "execution.state-recovery.path") && step.Text() != "":
		// Without it the job would start empty.
		s.Faults = append(s.Faults, sql.Fault{Position: step.Position, Remedy: fmt.Sprintf("the option '%s' is reserved: %s", step.Key, d.Why)})
	case d.Kind == option.Ours, d.Kind == option.Idle:
		s.note(step, d.Why)
	case strings.HasPrefix(step.Key, "taskmanager."), strings.HasPrefix(step.Key, "jobmanager."):
		s.note(step, "write it into spec.flinkConfiguration")
	default:
		return false
	}
	return true
}

func (s *script) note(step sql.Step, why string) {
	what := strings.ToUpper(step.Do)
	if step.Key != "" {
		what += " '" + shortened(step.Key) + "'"
	}
	s.Notes = append(s.Notes, sql.Fault{Position: step.Position, Remedy: what + " has no effect: " + why})
}

// SQLSteps are the steps that the runner takes for a script.
func SQLSteps(text string) []sql.Step { return readScript(text).Steps }

// setting is the value that a job gives to an option of Flink; empty: none.
func (s Spec) setting(key string) string {
	return cmp.Or(readScript(s.SQL).options[key].Text(), s.FlinkConfiguration[key])
}
