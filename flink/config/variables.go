package config

import (
	"fmt"
	"regexp"
	"strings"
)

// variable is a reference to an environment variable of the place where a process runs. Flink itself replaces none. A
// second $ before it makes it text.
var variable = regexp.MustCompile(`\$?\$\([A-Za-z_][A-Za-z0-9_]*\)`)

// references are settings that refer to variables of the pods, such as a key that a Secret holds. They are arguments, in
// which the kubelet puts the values.
func (s *settings) references() []string {
	var args []string
	for _, e := range s.entries {
		if variable.MatchString(e.Value) {
			args = append(args, "-D", e.Key+"="+forKubelet(e.Value))
		}
	}
	return args
}

// forKubelet doubles each $ that belongs to no reference: of two, the kubelet keeps one.
func forKubelet(value string) string {
	var b strings.Builder
	for {
		at := variable.FindStringIndex(value)
		if at == nil {
			return b.String() + strings.ReplaceAll(value, "$", "$$")
		}
		b.WriteString(strings.ReplaceAll(value[:at[0]], "$", "$$") + value[at[0]:at[1]])
		value = value[at[1]:]
	}
}

// replaceVariables puts the values of a host's variables in.
func (s *settings) replaceVariables(values map[string]string) error {
	for i, e := range s.entries {
		missing := ""
		s.entries[i].Value = variable.ReplaceAllStringFunc(e.Value, func(found string) string {
			if text, ok := strings.CutPrefix(found, "$$"); ok {
				return "$" + text
			}
			name := strings.Trim(found, "$()")
			value, ok := values[name]
			if !ok {
				missing = name
			}
			return value
		})
		if missing != "" {
			return fmt.Errorf("spec.flinkConfiguration[%q]: %q: the agent has no environment variable %s: add it to spec.env, or set it where the agent is started and restart the agent", e.Key, e.Value, missing)
		}
	}
	return nil
}
