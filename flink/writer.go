package flink

import (
	"maps"
	"slices"
	"strings"
)

// PlannerSettings are the entries of flinkConfiguration that decide how SQL is planned. The result is never nil.
func (s Spec) PlannerSettings() map[string]string {
	settings := map[string]string{}
	for key, value := range s.FlinkConfiguration {
		if strings.HasPrefix(key, "table.") {
			settings[key] = value
		}
	}
	return settings
}

// SQLVariables are the plain values of the variables in spec.env that the job's SQL uses.
func (s Spec) SQLVariables() map[string]string {
	values, used := s.PlainVariables(), readScript(s.SQL).Variables()
	maps.DeleteFunc(values, func(name, _ string) bool { return !slices.Contains(used, name) })
	return values
}

// PlainVariables are the variables whose values stand in spec.env.
func (s Spec) PlainVariables() map[string]string {
	values := map[string]string{}
	for _, v := range s.Env {
		if v == (Variable{Name: v.Name, Value: v.Value}) {
			values[v.Name] = v.Value
		}
	}
	return values
}
