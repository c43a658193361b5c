package config

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

// collector is an option that chooses a garbage collector. A JVM with two does not start.
var collector = regexp.MustCompile(`^-XX:\+Use\w+GC$`)

// withOptions adds the options of the spec to those of a JVM. The last of two that contradict each other counts.
func withOptions(flags []string, s flink.Spec, place Place) []string {
	if slices.ContainsFunc(s.JVMFlags(), collector.MatchString) {
		flags = slices.DeleteFunc(flags, collector.MatchString)
	}
	flags = slices.Clone(flags)
	for _, option := range s.JavaOptions {
		if place.Kubernetes == nil {
			option = withVariables(option, s.Env)
			if place.Files != "" {
				option = strings.ReplaceAll(option, flink.FilesDir, place.Files)
			}
		}
		flags = append(flags, option)
	}
	return flags
}

// withVariables replaces $(NAME) by the variables of the spec, as Kubernetes does.
func withVariables(text string, env []flink.Variable) string {
	for _, v := range env {
		text = strings.ReplaceAll(text, "$("+v.Name+")", v.Value)
	}
	return text
}

// quiet keeps Flink from writing the environment of a program in Python, which may hold secrets, into its log.
func quiet(s flink.Spec) string {
	if !memory.IsPython(s.MainClass()) {
		return ""
	}
	return "logger.python.name = org.apache.flink.client.python.PythonEnvUtils\nlogger.python.level = WARN\n"
}

// withLevels has the log configuration follow spec.logLevels. A logger that is in both has the spec's level.
func withLevels(log4j string, levels map[string]string) string {
	if level := levels[flink.RootLogger]; level != "" {
		log4j = strings.Replace(log4j, "rootLogger.level = INFO", "rootLogger.level = "+level, 1)
	}
	var own strings.Builder
	for i, name := range slices.Sorted(maps.Keys(levels)) {
		if name == flink.RootLogger {
			continue
		}
		if id := loggerOf(log4j, name); id != "" {
			log4j = setLevel(log4j, id, levels[name])
			continue
		}
		fmt.Fprintf(&own, "logger.spec%d.name = %s\nlogger.spec%d.level = %s\n", i, name, i, levels[name])
	}
	return log4j + own.String()
}

// loggerOf is the id that a logger has in a log configuration; empty: it is not in it.
func loggerOf(log4j, name string) string {
	for line := range strings.Lines(log4j) {
		id, is := strings.CutSuffix(strings.TrimSpace(line), ".name = "+name)
		if rest, logger := strings.CutPrefix(id, "logger."); is && logger {
			return rest
		}
	}
	return ""
}

func setLevel(log4j, id, level string) string {
	var out strings.Builder
	for line := range strings.Lines(log4j) {
		if strings.HasPrefix(line, "logger."+id+".level = ") {
			line = "logger." + id + ".level = " + level + "\n"
		}
		out.WriteString(line)
	}
	return out.String()
}
