package flink

import (
	"slices"
	"strings"
)

// JavaVariables are the environment variables that Java reads as options.
func JavaVariables() []string {
	return []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}
}

// JVMFlags are the options that a spec gives to its JVMs, in javaOptions and in plain variables.
func (s Spec) JVMFlags() []string {
	flags := slices.Clone(s.JavaOptions)
	for _, v := range s.Env {
		if !slices.Contains(JavaVariables(), v.Name) {
			continue
		}
		for flag := range strings.FieldsSeq(v.Value) {
			flags = append(flags, strings.Trim(flag, `"'`))
		}
	}
	return flags
}
