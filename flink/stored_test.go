package flink

import (
	"fmt"
	"strings"
	"testing"
)

// Each case writes a fault in two variants, x and y.
func TestAStoredJobKeepsItsFaultsAndGetsNoNewOnes(t *testing.T) {
	const hidden = "made-up-"
	script := func(form string) func(*Spec, string) {
		return func(s *Spec, v string) { s.Jar, s.SQL = Jar{}, strings.ReplaceAll(form, "§", v)+insert }
	}
	for name, write := range map[string]func(s *Spec, v string){
		"table": script("CREATE TABLE u (a INT) WITH ('avro-confluent.basic-auth.user-info' = 'a:made-up-§');"),
		"hint":  script("INSERT INTO t /*+ OPTIONS(token = 'made-up-§') */ SELECT 1;"),
		"SET":   script("SET 'table.exec.state.tt§' = '1 h';"),
		"typo":  func(s *Spec, v string) { s.FlinkConfiguration = map[string]string{"table.exec.state.tt" + v: "1 h"} },
		"login": func(s *Spec, v string) { s.FlinkConfiguration = map[string]string{"a.user-info": "a:" + hidden + v} },
		"env": func(s *Spec, v string) {
			s.Env = []Variable{{Name: "JAVA_TOOL_OPTIONS", Value: "-Da=b -Djavax.net.ssl.keyStorePassword=" + hidden + v}}
		},
		"args":   func(s *Spec, v string) { s.Jar.Args = []string{"--url=jdbc:mysql://$(HOST)/a?password=" + hidden + v} },
		"java":   func(s *Spec, v string) { s.JavaOptions = []string{"-Ddb.pass=" + hidden + v} },
		"file":   func(s *Spec, v string) { s.Files = []File{{Path: "a.yaml", Content: "token: " + hidden + v}} },
		"python": func(s *Spec, v string) { s.Jar, s.Python = Jar{}, "c = {'basic.auth.user.info': 'a:"+hidden+v+"'}" },
		"pod":    func(s *Spec, v string) { s.PodTemplate = `{"args": ["--password", "` + hidden + v + `"]}` },
		"rule": func(s *Spec, v string) {
			set := HealingValues{FlinkConfiguration: map[string]string{"table.exec.state.tt" + v: "1 h"}}
			s.Healing.Rules = []HealingRule{{Name: "a", When: "true", Set: set}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			stored := validSpec()
			write(&stored, "x")
			if found := Validate("default", "clicks", nil, stored); len(found) != 1 || strings.Contains(fmt.Sprint(found), hidden) {
				t.Errorf("as a new job: %v", found)
			}
			if found := ValidateTaken("default", "clicks", nil, stored); len(found) > 0 {
				t.Errorf("at the agent: %v", found)
			}
			edit := stored.Clone()
			edit.State, edit.Cluster, edit.Parallelism = StateSuspended, "us-1", 7
			if edit.SQL != "" {
				edit.SQL = "-- one more line\n" + edit.SQL
			}
			if found := ValidateEdit("default", "clicks", nil, edit, []Spec{stored}); len(found) > 0 {
				t.Errorf("with another edit: %v", found)
			}
			write(&edit, "y")
			if found := ValidateEdit("default", "clicks", nil, edit, []Spec{stored}); len(found) != 1 {
				t.Errorf("with a new fault: %v", found)
			}
		})
	}
}
