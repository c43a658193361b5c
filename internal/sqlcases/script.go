package sqlcases

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// placeholder is the value of a variable that only a cluster knows. It is a number, so that it also fits outside of quotes.
const placeholder = "0"

const keyTTL = "table.exec.state.ttl"

// fixed are the options that no job changes in a test: a result must not depend on the clock, and SerialRun.java runs each operator alone.
var fixed = map[string]string{
	keyTTL:                               "0",
	"table.exec.mini-batch.enabled":      "false",
	"table.exec.source.idle-timeout":     "0",
	"table.exec.emit.early-fire.enabled": "false",
	"table.exec.async-state.enabled":     "false",

	"parallelism.default":                               "1",
	"table.exec.resource.default-parallelism":           "1",
	"table.exec.operator-fusion-codegen.enabled":        "false",
	"table.optimizer.multiple-input-enabled":            "false",
	"table.optimizer.runtime-filter.enabled":            "false",
	"table.optimizer.adaptive-broadcast-join.strategy":  "none",
	"table.optimizer.skewed-join-optimization.strategy": "none",
}

var (
	// affectsResults leaves out the options of the cluster.
	affectsResults = regexp.MustCompile(`^(table\..*|execution\.runtime-mode|pipeline\.(global-job-parameters|operator-chaining).*)$`)
	// leavesTraces matches the options with which Flink's planner writes files or calls other systems.
	leavesTraces = regexp.MustCompile(`^table\.(catalog-store|catalog-modification|resources|secret-store)\.`)
	ttlHint      = regexp.MustCompile(`(?is)/\*\+.*?\*/`)
	ttlInHint    = regexp.MustCompile(`(?i)STATE_TTL\s*\([^)]*\)`)
	ttlValue     = regexp.MustCompile(`=\s*'\d+`)
	digit        = regexp.MustCompile(`\d`)
	noTTL        = regexp.MustCompile(`^\s*0+\s*[a-zA-Z]*\s*$`)
)

// script is the first request to Cases.java.
type script struct {
	Steps     []sql.Step        `json:"steps"`
	Variables map[string]string `json:"variables"`
	Config    map[string]string `json:"config"`
	Unknown   []string          `json:"unknown"` // variables that have the placeholder
	Clock     clock             `json:"clock"`

	hasTTL, hasDelay bool
}

// scriptOf takes a spec with valid SQL.
func scriptOf(spec flink.Spec) (script, error) {
	s := script{Variables: map[string]string{flink.EnvTerm: "1"}, Config: map[string]string{"table.local-time-zone": "UTC"}}
	s.hasDelay = spec.Delay() > 0
	var steps []sql.Step
	if err := json.Unmarshal([]byte(flink.ProgramOf(spec).Args[0]), &steps); err != nil {
		return s, err
	}
	for _, v := range spec.Env {
		if v == (flink.Variable{Name: v.Name, Value: v.Value}) {
			s.Variables[v.Name] = v.Value
		}
	}
	for key, value := range spec.FlinkConfiguration {
		if s.takes(key, value) {
			s.Config[key] = s.resolved(value)
		}
	}
	maps.Copy(s.Config, fixed)
	for _, step := range steps {
		if step.Do == sql.Set && !s.takes(step.Key, step.Text()) {
			continue
		}
		for i, part := range step.Parts {
			step.Parts[i].Text = ttlHint.ReplaceAllStringFunc(part.Text, s.withoutTTL)
			if _, known := s.Variables[part.Variable]; !known && part.Variable != "" {
				s.Variables[part.Variable], s.Unknown = placeholder, append(s.Unknown, part.Variable)
			}
		}
		s.Steps = append(s.Steps, step)
	}
	return s, nil
}

// takes reports whether a test uses an option of the job.
func (s *script) takes(key, value string) bool {
	s.hasTTL = s.hasTTL || key == keyTTL && !noTTL.MatchString(value)
	return affectsResults.MatchString(key) && !leavesTraces.MatchString(key) && fixed[key] == ""
}

func (s *script) resolved(value string) string {
	for name, known := range s.Variables {
		value = strings.ReplaceAll(value, "$("+name+")", known)
	}
	return value
}

// withoutTTL keeps the length of a hint, and so the places of later errors.
func (s *script) withoutTTL(hint string) string {
	return ttlInHint.ReplaceAllStringFunc(hint, func(ttls string) string {
		s.hasTTL = true
		return ttlValue.ReplaceAllStringFunc(ttls, func(value string) string { return digit.ReplaceAllString(value, "0") })
	})
}

// notes say how the test differs from the job.
func (s *script) notes() (notes []string) {
	if s.hasTTL {
		notes = append(notes, "the job sets a TTL for its state, but in a test no state expires")
	}
	if s.hasDelay {
		notes = append(notes, "the job sets a delay, but a test runs without spec.maxDelay, so its totals write each update")
	}
	if s.Clock.isDefault && slices.ContainsFunc(s.Steps, readsClock) {
		notes = append(notes, "the clock of the test stands at "+defaultTime+". To set it, write a time into "+s.Clock.File)
	}
	for _, name := range s.Unknown {
		inQuery := func(step sql.Step) bool {
			text := strings.ToUpper(step.Text())
			mayBeAnOption := step.Do == sql.Run && !strings.Contains(text, "SELECT")
			return !mayBeAnOption && slices.ContainsFunc(step.Parts, func(p sql.Part) bool { return p.Variable == name })
		}
		if slices.ContainsFunc(s.Steps, inQuery) {
			notes = append(notes, "$("+name+") has no plain value in spec.env, so it is "+placeholder+" in a test")
		}
	}
	return notes
}

var declaresCode = regexp.MustCompile(`(?i)\b(FUNCTION|MODULE)\b`)

// needsLibraries reports whether the script can use code of its own. Other libraries are connectors and formats.
func (s *script) needsLibraries() bool {
	return slices.ContainsFunc(s.Steps, func(step sql.Step) bool { return step.Do == sql.Run && declaresCode.MatchString(step.Text()) })
}
