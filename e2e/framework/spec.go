package framework

import (
	"encoding/json"
	"fmt"
)

// Spec has the fields of a manifest that most tests vary.
type Spec struct {
	Cluster, FlinkVersion string
	State, Settle         string
	Jar, SHA256, Class    string
	Args, JavaOptions     []string
	SQL                   string // runs instead of the jar
	Parallelism           int
	UpgradeMode, Switch   string
	Rescaling             string // spec.rescale; empty: its default
	Sizing                string // YAML: resources and the interval of checkpoints
	Extra                 string // YAML: further fields of spec, indented by two spaces
}

// Manifest is the job as a user would write it.
func (j *Job) Manifest() string {
	s := j.Spec
	program := fmt.Sprintf("jar: {uri: %q, sha256: %q, entryClass: %s, args: %s}", s.Jar, s.SHA256, s.Class, list(s.Args))
	if s.SQL != "" {
		program = fmt.Sprintf("sql: %q", s.SQL)
	}
	if s.Rescaling != "" {
		program += "\n  rescale: " + s.Rescaling
	}
	return fmt.Sprintf(`apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec:
  cluster: %s
  state: %s
  flinkVersion: %q
  %s
  javaOptions: %s
  parallelism: %d
  upgradeMode: %s
  switch: %s
  settle: %q
%s
%s
`, j.Name, s.Cluster, s.State, s.FlinkVersion, program, list(s.JavaOptions),
		s.Parallelism, s.UpgradeMode, s.Switch, s.Settle, s.Sizing, s.Extra)
}

func list(items []string) []byte {
	text, _ := json.Marshal(append([]string{}, items...)) //nolint:errchkjson // strings always encode
	return text
}

// Rescale switches between the parallelisms 1 and 2 by a new run: the smallest edit that brings one.
func (s *Spec) Rescale() { s.Parallelism, s.Rescaling = 3-s.Parallelism, "new-run" }
