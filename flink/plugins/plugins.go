package plugins

import (
	"cmp"
	_ "embed" // for Script
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Variables that Script reads, beside FLINK_LIB_DIR and FLINK_OPT_DIR.
const (
	EnvNames = "ENABLE_BUILT_IN_PLUGINS" // jars of FLINK_OPT_DIR, separated by semicolons
	EnvDir   = "FLINK_PLUGINS_DIR"       // plugins that are enabled already
)

// Script is for sh. Its arguments are the absolute path of the directory to fill, and the result of Schemes.
//
//go:embed enable.sh
var Script string

// builtIn are the schemes that Flink has plugins for. s3 follows s3a and s3p: their plugins serve it too.
var builtIn = []string{"s3a", "s3p", "s3", "gs", "abfs", "abfss", "wasb", "wasbs", "oss"}

// BuiltIn lists the schemes that Flink has plugins for.
func BuiltIn() []string { return slices.Clone(builtIn) }

// keyFallback lists the schemes that a Hadoop on the class path serves.
const keyFallback = "fs.allowed-fallback-filesystems"

var (
	word    = regexp.MustCompile(`\w+`)
	missing = regexp.MustCompile(`(?m)^` + EnvNames + `: .*`)
)

// Schemes are those that a run needs plugins for, with its state root and the settings of its cluster.
func Schemes(l flink.Launch, root string, settings map[string]string) []string {
	used := slices.Concat(l.Schemes, InSpec(l.Spec), In(root), In(slices.Collect(maps.Values(settings))...))
	hadoop := word.FindAllString(cmp.Or(l.Spec.FlinkConfiguration[keyFallback], settings[keyFallback]), -1)
	return slices.DeleteFunc(known(used), func(s string) bool { return slices.Contains(hadoop, s) })
}

// InSpec lists the built-in schemes of the addresses in a spec.
func InSpec(s flink.Spec) []string {
	texts := append([]string{s.StateStorage.Root, s.StartFrom.Snapshot, s.Jar.URI, s.SQL, s.Python}, s.Jar.Args...)
	texts = slices.AppendSeq(append(texts, s.JavaOptions...), maps.Values(s.FlinkConfiguration))
	for _, l := range s.Jar.Libraries {
		texts = append(texts, l.URI)
	}
	for _, v := range s.Env {
		texts = append(texts, v.Value)
	}
	for _, f := range s.Files {
		texts = append(texts, f.Content)
	}
	return In(texts...)
}

// In lists the built-in schemes of the addresses in some texts.
func In(texts ...string) []string {
	var found []string
	for _, text := range texts {
		parts := strings.Split(text, "://")
		for _, before := range parts[:len(parts)-1] {
			found = append(found, before[len(strings.TrimRight(before, "abcdefghijklmnopqrstuvwxyz0123456789")):])
		}
	}
	return known(found)
}

func known(schemes []string) (out []string) {
	for _, s := range builtIn {
		if slices.Contains(schemes, s) {
			out = append(out, s)
		}
	}
	return out
}

// Missing is the line in which Script says that a named jar does not exist; empty: its output has none.
func Missing(output string) string { return missing.FindString(output) }
