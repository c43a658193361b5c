package flink

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/option"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// isField reports whether a SET of an option counts as a field of the spec.
func isField(key string) bool { return key == keyInterval || key == keyParallelism }

// scriptFields are the fields of a spec that its SQL sets. A value is zero if it is not set, or not valid.
type scriptFields struct {
	options     map[string]sql.Step
	interval    time.Duration
	parallelism int32
}

func fieldsOfScript(s Spec) (set scriptFields) {
	if len(s.SQL) > MaxSpecBytes || !strings.Contains(s.SQL, keyInterval) && !strings.Contains(s.SQL, keyParallelism) {
		return set
	}
	set.options = readScript(s.SQL).options
	value := func(key string) string {
		text := set.options[key].Text()
		for _, v := range s.Env {
			text = strings.ReplaceAll(text, "$("+v.Name+")", v.Text())
		}
		return strings.TrimSpace(text)
	}
	d, ok := option.ParseDuration(value(keyInterval))
	if !ok { // Flink 2 also reads PT30S
		d, _ = time.ParseDuration(plainDuration(strings.TrimPrefix(value(keyInterval), "PT")))
	}
	if d >= MinCheckpointing && d <= MaxCheckpointing {
		set.interval = d
	}
	if n, err := strconv.ParseInt(value(keyParallelism), 10, 32); err == nil && n >= 1 && n <= MaxParallelism {
		set.parallelism = int32(n)
	}
	return set
}

// fillFromScript gives open fields the values that the SQL sets.
func fillFromScript(s *Spec) {
	if s.Parallelism != 0 && s.Checkpointing.Interval != "" {
		return
	}
	set := fieldsOfScript(*s)
	fill(&s.Parallelism, set.parallelism)
	if set.interval != 0 {
		fill(&s.Checkpointing.Interval, set.interval.String())
	}
}

// scriptFields refuses a SET that contradicts its field. That is for what people apply: an agent's decisions change the field alone.
func (f *faults) scriptFields(s Spec) {
	set := fieldsOfScript(s)
	check := func(key, field, own, valid string, isValid, agrees bool) {
		step, is := set.options[key]
		says := fmt.Sprintf("the option '%s' is '%s'", key, shortened(step.Text()))
		switch {
		case is && !isValid:
			f.idleAt(step.Position, fmt.Sprintf("%s: must be %s, or a variable with such a value in spec.env", says, valid))
		case is && own != "" && !agrees:
			f.idleAt(step.Position, fmt.Sprintf("%s, but %s is %s: remove one of them, or make them equal", says, field, shortened(own)))
		}
	}
	if len(set.options) > 0 {
		s = plain(s)
		check(keyInterval, "spec.checkpointing.interval", s.Checkpointing.Interval, "100 ms to 24 h", set.interval != 0, set.interval == s.CheckpointInterval())
		check(keyParallelism, FieldParallelism, fieldText(s.Parallelism), fmt.Sprint("1 to ", MaxParallelism), set.parallelism != 0, set.parallelism == s.Parallelism)
	}
}
