package confine

import (
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// withheldPath stands for a path that may not leave. It is not empty, since the hub would read that as a job without state.
// No Flink can start from it.
const withheldPath = "withheld:/path"

// The names that the agent and Flink give to the parts of a job's directory, and to the snapshots in them.
const (
	runPart       = `t\d{1,9}/r\d{1,9}`
	savepointPart = `savepoints/t\d{1,9}-r\d{1,9}-(?:\d{1,9}|(?:asked|timed)-\d{8}t\d{6}(?:-independent)?)`
)

var (
	partForm       = regexp.MustCompile(`^(?:` + runPart + `|` + savepointPart + `)$`)
	savepointForm  = regexp.MustCompile(`^` + savepointPart + `(?:/savepoint-(?:[0-9a-f]{6}-[0-9a-f]{12}|\d{1,9}))?$`)
	checkpointForm = regexp.MustCompile(`^(` + runPart + `)/checkpoints/[0-9a-f]{32}/chk-\d{1,18}$`)
)

// uploadsIn is where the launcher keeps uploaded jars, in a job's directory.
const uploadsIn = "jars/uploads"

// Paths is a status with only such paths as the hub has named, or as the agent and Flink give to the snapshots of the job.
func (f *Filter) Paths(o flink.Order, st flink.Status) flink.Status {
	g := f.note(o.UID, func(g *given) { g.take(o, st.Links) })
	path := func(text string) string { return g.path(o.UID, text) }
	st.Snapshot.Path = path(st.Snapshot.Path)
	st.Restored.Intended, st.Restored.Actual = path(st.Restored.Intended), path(st.Restored.Actual)
	if st.History != nil {
		st.History = new(*st.History)
		st.History.Head.Snapshot = path(st.History.Head.Snapshot)
	}

	have := &st.Inventory
	have.Sign.Origin, have.Sign.NewestElsewhere = path(have.Sign.Origin), path(have.Sign.NewestElsewhere)
	have.Scrub.Snapshot, have.Scrub.Whole = path(have.Scrub.Snapshot), path(have.Scrub.Whole)
	have.Stored = slices.DeleteFunc(slices.Clone(have.Stored), func(s flink.Stored) bool { return isForeignPart(s.Name) })
	for i := range have.Stored {
		have.Stored[i].Path = path(have.Stored[i].Path)
	}
	have.Results = slices.Clone(have.Results)
	for i := range have.Results {
		have.Results[i].Names = slices.DeleteFunc(slices.Clone(have.Results[i].Names), isForeignPart)
	}

	e := st.Explained()
	e.OlderSnapshot, e.Remedies = path(e.OlderSnapshot), slices.Clone(e.Remedies)
	for i, r := range e.Remedies {
		if r.Kind == flink.RemedySkipRecord {
			_, e.Remedies[i].Target, _ = strings.Cut(r.Target, ":") // a job chooses the names of its topics
		} else if e.Remedies[i].Target = path(r.Target); e.Remedies[i].Target == withheldPath {
			e.Remedies[i] = flink.Remedy{Kind: flink.RemedyRestartFromPath}
		}
	}
	e.Remedies, st.Explanation = slices.Compact(e.Remedies), &e
	return st
}

func isForeignPart(name string) bool { return !partForm.MatchString(name) }

// take notes the paths of an order, and the directory that the agent has given to the current run.
func (g *given) take(o flink.Order, links flink.Links) {
	home := func(path string) { g.homes = with(g.homes, flink.AddressOf(path).JobDirectory(o.UID)) }
	name := func(path string) {
		g.named = with(g.named, flink.AddressOf(path))
		home(path)
	}
	g.name = o.Name
	home(links.SavepointsDir)
	for _, path := range history.NamedBy(o) {
		name(path)
	}
	if old := o.OldState(); old != nil {
		name(old.Path)
	}
	for _, s := range o.Specs() {
		name(s.StartFrom.Snapshot)
		if s.StateStorage.Root != "" {
			home(config.DirsOf(s, o.Tenant, flink.Run{UID: o.UID}, "").Savepoints)
		}
	}
	for _, sum := range flink.UploadChecksums(o.Specs()...) {
		g.jars = with(g.jars, sum)
	}
	for _, r := range o.Requests {
		name(r.Target)
		home(r.Below)
	}
}

// path is in the agent's spelling, since what a spelling leaves out can be any text, as in a/TEXT/../b.
func (g *given) path(uid, text string) string {
	at := flink.AddressOf(text)
	switch {
	case text == "":
		return ""
	case flink.IsNothing(text), slices.Contains(g.named, at),
		slices.ContainsFunc(g.homes, func(home flink.Address) bool { return isSnapshotIn(home, uid, at) }):
		return at.String()
	}
	return withheldPath
}

func isSnapshotIn(home flink.Address, uid string, at flink.Address) bool {
	below, _ := at.Below(home)
	m := checkpointForm.FindStringSubmatch(below)
	if m == nil {
		return savepointForm.MatchString(below)
	}
	run, _ := flink.Stored{Name: m[1]}.RunOf(uid)
	return at.IsCheckpointOf(run)
}

// Jars is what a JobManager has found of uploaded jars, with only the checksums that the job needs or the hub has named. ok is
// false if their directory is not the job's.
func (f *Filter) Jars(uid string, found flink.UploadsFound, needed []string) (_ flink.UploadsFound, ok bool) {
	g, at := f.of(uid), flink.AddressOf(found.Directory)
	if !slices.ContainsFunc(g.homes, func(home flink.Address) bool { return home.Join(uploadsIn) == at }) {
		return flink.UploadsFound{}, false
	}
	named := slices.Compact(slices.Sorted(slices.Values(slices.Concat(needed, g.jars))))
	among := func(sums []string) []string {
		return slices.DeleteFunc(slices.Clone(named), func(sum string) bool { return !slices.Contains(sums, sum) })
	}
	return flink.UploadsFound{Directory: at.String(), Complete: among(found.Complete), Listed: among(found.Listed)}, true
}
