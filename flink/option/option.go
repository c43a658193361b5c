package option

import (
	"bytes"
	"embed"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/version"
)

// Kind is what becomes of a setting.
type Kind string

// The kinds of decisions.
const (
	Passed  Kind = "passed"  // Flink gets it as it stands
	Ours    Kind = "ours"    // Waterwheel sets it, and nobody else may
	Memory  Kind = "memory"  // takes part in the division of a process's memory
	Idle    Kind = "idle"    // would have no effect
	Renamed Kind = "renamed" // an old name; Why is the one that counts
)

// Decision is what becomes of one setting or group.
type Decision struct {
	Key  string // one that ends in a dot or a hyphen stands for all that begin with it
	Kind Kind
	Why  string // and what to write instead
}

// Of returns the decision about a key. A key that nobody decided about belongs to a plugin, a connector or a program, and
// is passed on.
func Of(key string) Decision {
	d, ok := decided(key)
	if !ok {
		d = Decision{Key: key, Kind: Passed}
	}
	if now := Replacement(key); d.Kind == Passed && now != "" && Of(now).Kind != Passed {
		return Decision{Key: key, Kind: Renamed, Why: now}
	}
	return d
}

// Replacement is the key that replaced an old one, which Flink still reads; empty: none did.
func Replacement(key string) string {
	for _, name := range slices.Backward(version.Names()) {
		if now, old := strings.CutPrefix(versions[name][key], "= "); old {
			return now
		}
	}
	return ""
}

// decided looks for the longest key that fits.
func decided(key string) (best Decision, ok bool) {
	for _, list := range [][]Decision{decisions, renamed} {
		for _, d := range list {
			if fits(d.Key, key) && (!ok || len(d.Key) > len(best.Key)) {
				best, ok = d, true
			}
		}
	}
	for _, group := range passed {
		if fits(group, key) && (!ok || len(group) > len(best.Key)) {
			best, ok = Decision{Key: group, Kind: Passed}, true
		}
	}
	if best.Kind == Renamed {
		best.Why += strings.TrimPrefix(key, best.Key)
	}
	return best, ok
}

func fits(pattern, key string) bool {
	group := strings.HasSuffix(pattern, ".") || strings.HasSuffix(pattern, "-")
	return pattern == key || group && strings.HasPrefix(key, pattern)
}

// Replaced are the old names of an option that a version still reads.
func Replaced(version, key string) (old []string) {
	for name, value := range versions[version] {
		if value == "= "+key {
			old = append(old, name)
		}
	}
	slices.Sort(old)
	return old
}

// lists have the options of each supported version. A line has a key, its default and perhaps its type, with tabs between them;
// or a key, a tab, "= " and the key that replaced it.
//
//go:embed flink-*.txt
var lists embed.FS

// versions have the rest of each line by version and key.
var versions = readLists()

func readLists() map[string]map[string]string {
	all := map[string]map[string]string{}
	for _, name := range version.Names() {
		list, _ := lists.ReadFile("flink-" + name + ".txt") // a test names a missing list
		all[name] = make(map[string]string, bytes.Count(list, []byte("\n")))
		for line := range strings.Lines(string(list)) {
			if key, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "\t"); ok && !strings.HasPrefix(line, "#") {
				all[name][key] = value
			}
		}
	}
	return all
}

// Missing reports whether a Flink version lacks an option that another one has. Versions are written as in a spec.
func Missing(version, key string) bool {
	own, known := versions[version]
	if _, has := own[key]; !known || has || carried[key] {
		return false
	}
	for _, other := range versions {
		if _, has := other[key]; has {
			return true
		}
	}
	return false
}

// Resembling returns the options of a version that a key may have been meant for: none if the key is an option, or if
// its first word is none of Flink's own.
func Resembling(version, key string) []string {
	first, _, dotted := strings.Cut(key, ".")
	if _, has := versions[version][key]; has || !dotted || !closed[first] || slices.ContainsFunc(open, func(group string) bool { return fits(group, key) }) {
		return nil
	}
	var options []string
	for option, value := range versions[version] {
		if strings.HasPrefix(option, first+".") && !strings.HasPrefix(value, "= ") && Of(option).Kind != Ours {
			options = append(options, option)
		}
	}
	slices.Sort(options)
	return options
}
