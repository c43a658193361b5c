package flink

import (
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Border tells paths in the state directories of other tenants from those that a tenant may name.
type Border struct {
	Tenant string
	// Root is the root of the state storage of the job's cluster; empty: it is not known.
	Root string
	// IsTenant reports whether a tenant has this name.
	IsTenant func(name string) bool
}

// A job's directory is known by TENANT/UID/savepoints or TENANT/UID/tTERM. That needs no root, so it holds for every storage and
// every spelling of one.
var (
	uidForm  = regexp.MustCompile(`^[0-9a-f]{32}$`)
	partForm = regexp.MustCompile(`^(savepoints|t\d+)$`)
)

// sameStorage maps the schemes that open one storage to one of them.
var sameStorage = strings.NewReplacer("s3a:", "s3:", "s3p:", "s3:", "s3n:", "s3:", "abfss:", "abfs:", "wasbs:", "abfs:", "wasb:", "abfs:", ".blob.core.", ".dfs.core.")

// Crosses reports whether a path lies in the directory of another tenant's job, or in ROOT/TENANT of another tenant.
func (b Border) Crosses(p string) bool {
	return slices.ContainsFunc(readings(p), func(p string) bool {
		own, foreign := b.jobDirectories(p)
		if own || foreign || b.Root == "" {
			return foreign
		}
		below, ok := strings.CutPrefix(storagePath(p), storagePath(strings.ToLower(b.Root))+"/")
		name, _, _ := strings.Cut(below, "/")
		return ok && name != b.Tenant && b.IsTenant(name)
	})
}

// jobDirectories says whose job directories a path leads through.
func (b Border) jobDirectories(p string) (own, foreign bool) {
	names := strings.Split(path.Clean(p), "/")
	for i := range len(names) - 2 {
		if tenant := names[i]; tenant != "" && uidForm.MatchString(names[i+1]) && partForm.MatchString(names[i+2]) {
			own, foreign = own || tenant == b.Tenant, foreign || tenant != b.Tenant
		}
	}
	return own, foreign
}

// readings are the ways in which a file system may read a path. Flink takes a backslash for a slash, and some storages ignore case.
func readings(p string) []string {
	all := []string{p}
	if decoded, err := url.PathUnescape(p); err == nil && decoded != p {
		all = append(all, decoded)
	}
	for i := range all {
		all[i] = strings.ToLower(strings.ReplaceAll(strings.TrimSpace(all[i]), `\`, "/"))
	}
	return all
}

func storagePath(p string) string { return sameStorage.Replace(NormalizePath(p)) }

// Path is the fault of a field whose value crosses the border, if it does.
func (b Border) Path(field, p string) []Fault {
	var f faults
	if b.Crosses(p) {
		f.add(field, p, "lies in the state directory of another tenant: use a path of tenant "+b.Tenant+", or one outside of all tenants' directories")
	}
	return f.list
}

// Spec names the paths of a spec that cross the border. Those that the job has already are passed over, so that it can still be
// changed and stopped.
func (b Border) Spec(want, have Spec) []Fault { return b.newPaths(want.paths(), have.paths()) }

// Rules is Spec for the healing rules of a tenant.
func (b Border) Rules(field string, want, have []HealingRule) []Fault {
	return b.newPaths(rulePaths(field, want), rulePaths(field, have))
}

// namedPath is a word of a field that may be a path. In a program only the directories of jobs count: other data may be shared.
type namedPath struct {
	field, path string
	inProgram   bool
}

func (b Border) newPaths(want, have []namedPath) (out []Fault) {
	const most = 10
	seen := map[namedPath]bool{}
	for _, p := range have {
		seen[p] = true
	}
	for _, p := range want {
		border := b
		if p.inProgram {
			border.Root = ""
		}
		if !seen[p] && len(out) < most {
			out, seen[p] = append(out, border.Path(p.field, p.path)...), true
		}
	}
	return out
}

func (s Spec) paths() []namedPath {
	jars := []namedPath{{field: "spec.jar.uri", path: s.Jar.URI}}
	for _, l := range s.Jar.Libraries {
		jars = append(jars, namedPath{field: "spec.jar.libraries", path: l.URI})
	}
	return slices.Concat(
		jars, []namedPath{{field: "spec.startFrom.snapshot", path: s.StartFrom.Snapshot}, {field: "spec.stateStorage.root", path: s.StateStorage.Root}},
		optionPaths(configurationField, s.FlinkConfiguration), rulePaths("spec.healing.rules", s.Healing.Rules),
		pathsIn("spec.sql", s.SQL, true), pathsIn("spec.python", s.Python, true), pathsIn("spec.jar.args", strings.Join(s.Jar.Args, " "), true),
	)
}

func rulePaths(field string, rules []HealingRule) (all []namedPath) {
	for _, r := range rules {
		all = append(all, optionPaths(func(string) string { return field }, r.Set.FlinkConfiguration)...)
	}
	return all
}

func optionPaths(field func(key string) string, options map[string]string) (all []namedPath) {
	for _, key := range slices.Sorted(maps.Keys(options)) {
		all = append(all, pathsIn(field(key), options[key], false)...)
	}
	return all
}

// pathsIn are the words of a text that have a slash.
func pathsIn(field, text string, inProgram bool) (all []namedPath) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("'\"`,;=|()[]", r) }) {
		if strings.ContainsAny(word, `/\`) {
			all = append(all, namedPath{field, word, inProgram})
		}
	}
	return all
}
