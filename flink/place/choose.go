package place

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// fit is what speaks for a cluster that can run a job, the first difference first.
type fit struct {
	preferred int     // labels of spec.placement.prefer that it has
	crowd     int     // jobs beside which the job should not be
	foreign   bool    // the job's state is in another storage than the cluster's
	load      float64 // with the job
}

func (f fit) compare(o fit) int {
	return cmp.Or(cmp.Compare(o.preferred, f.preferred), cmp.Compare(f.crowd, o.crowd), boolean(f.foreign, o.foreign), cmp.Compare(f.load, o.load))
}

func boolean(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// against is why a cluster cannot run a job.
type against int

const (
	nothing against = iota
	closed
	notNamed
	notOwn
	unserved
	selector
	away
	cordoned
	version
	memory
	process
	unfit
)

// judge says what speaks against a cluster. among are the clusters that somebody named; none: those that the spec allows.
func (w *World) judge(j *Job, i int, among []string) against {
	c := &w.clusters[i]
	here := c.UID == j.At
	switch {
	case len(c.Tenants) > 0 && !slices.Contains(c.Tenants, j.Tenant):
		return closed
	case len(among) > 0 && !slices.Contains(among, c.Name), len(among) == 0 && j.Pinned && !here:
		return notNamed
	case !here && len(among) == 0 && len(c.Tenants) == 0 && w.owners[j.Tenant]:
		return notOwn
	case !here && !c.Agent.Has(j.Tenant):
		return unserved
	case !c.has(j.Placement.Selector):
		return selector
	case c.Away != "":
		return away
	case here:
		return nothing
	case c.Cordoned:
		return cordoned
	case j.Unfit[c.UID] != "":
		return unfit
	case c.UID == j.StandsBy:
		return nothing
	case len(c.Versions) > 0 && !slices.Contains(c.Versions, j.Version):
		return version
	case c.Total > 0 && c.Used+j.Memory > c.Total:
		return memory
	case c.Largest > 0 && j.Process > c.Largest:
		return process
	}
	return nothing
}

func (c *cluster) has(labels map[string]string) bool {
	for k, v := range labels {
		if c.label(k) != v {
			return false
		}
	}
	return true
}

// Lacks names the labels of a selector that a cluster does not have; empty: it has them all.
func Lacks(name string, labels, selector map[string]string) string {
	return missing(selector, &cluster{Name: name, Labels: labels})
}

// fitOf is what speaks for a cluster that can run the job.
func (w *World) fitOf(j *Job, i int) fit {
	c := &w.clusters[i]
	f := fit{foreign: w.foreign(j, c), load: w.load(c)}
	for k, v := range j.Placement.Prefer {
		if c.label(k) == v {
			f.preferred++
		}
	}
	here := c.UID == j.At
	if !here {
		f.load += float64(j.Memory) / float64(cmp.Or(c.Total, w.largest))
	}
	if j.Placement.Spread != "" {
		f.crowd = w.crowd[w.groupOf(*j, i)]
		if from := w.index(j.At); from >= 0 && w.groupOf(*j, from) == w.groupOf(*j, i) {
			f.crowd-- // it counts itself
		}
	}
	return f
}

// foreign reports whether a cluster keeps its state elsewhere than where the job has its own.
func (w *World) foreign(j *Job, c *cluster) bool {
	from := w.index(j.At)
	return j.Storage == "" && from >= 0 && !flink.SamePath(w.clusters[from].Storage, c.Storage)
}

// Choose is the best cluster for a job; not ok: none can run it. among are the names of clusters that somebody allows; none:
// those that its spec allows.
func (w *World) Choose(j Job, among ...string) (c Cluster, ok bool) {
	i := w.best(&j, among, func(int) bool { return true })
	if i < 0 {
		return Cluster{}, false
	}
	return w.clusters[i].Cluster, true
}

// Place is Choose, and the job is there from now on.
func (w *World) Place(j *Job) (c Cluster, ok bool) {
	i := w.best(j, nil, func(int) bool { return true })
	if i < 0 {
		return Cluster{}, false
	}
	w.goes(j, i)
	return w.clusters[i].Cluster, true
}

// best is the index of the best cluster that may be one; -1: there is none. Of equal ones it is the first by name.
func (w *World) best(j *Job, among []string, may func(int) bool) int {
	best, have := -1, fit{}
	for i := range w.clusters {
		if !may(i) || w.judge(j, i, among) != nothing {
			continue
		}
		if w.clusters[i].UID == j.StandsBy {
			return i
		}
		if f := w.fitOf(j, i); best < 0 || f.compare(have) < 0 {
			best, have = i, f
		}
	}
	return best
}

// Verdict is what a cluster is for a job, in words.
type Verdict struct {
	Cluster string
	Current bool
	Against string // empty: it can run the job
	Facts   []string
}

// Explain says of each cluster whether the job could run there, and why; the best first. among is as in Choose. Clusters
// that are closed to the job's tenant are left out.
func (w *World) Explain(j Job, among ...string) []Verdict {
	type ranked struct {
		Verdict
		fit fit
	}
	var all []ranked
	for i := range w.clusters {
		c := &w.clusters[i]
		why := w.judge(&j, i, among)
		if why == closed {
			continue
		}
		r := ranked{Verdict{Cluster: c.Name, Current: c.UID == j.At, Against: w.words(&j, i, why)}, w.fitOf(&j, i)}
		r.Facts = w.factsOf(&j, i, r.fit)
		all = append(all, r)
	}
	slices.SortStableFunc(all, func(a, b ranked) int {
		return cmp.Or(boolean(a.Against != "", b.Against != ""), a.fit.compare(b.fit))
	})
	out := make([]Verdict, len(all))
	for i, r := range all {
		out[i] = r.Verdict
	}
	return out
}

// words say why a cluster cannot run a job.
func (w *World) words(j *Job, i int, why against) string {
	c := &w.clusters[i]
	switch why {
	case notNamed:
		if j.Pinned {
			return "spec.cluster names another cluster"
		}
		return "it is not one of the named clusters"
	case notOwn:
		return "it belongs to no tenant, and tenant " + j.Tenant + " has clusters of its own"
	case unserved:
		return "its agent does not serve tenant " + j.Tenant
	case selector:
		return "it does not have " + missing(j.Placement.Selector, c)
	case away:
		return c.Away
	case cordoned:
		return "it is cordoned"
	case version:
		return fmt.Sprintf("it runs Flink %s, not %s", strings.Join(c.Versions, " and "), j.Version)
	case memory:
		return fmt.Sprintf("the job needs %s, and %s of %s are free", Size(j.Memory), Size(max(c.Total-c.Used, 0)), Size(c.Total))
	case process:
		return fmt.Sprintf("a process of the job needs %s, and the largest that fits has %s", Size(j.Process), Size(c.Largest))
	case unfit:
		return j.Unfit[c.UID]
	case nothing, closed:
	}
	return ""
}

// missing are the labels of a selector that a cluster lacks.
func missing(labels map[string]string, c *cluster) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		switch have := c.label(k); have {
		case labels[k]:
		case "":
			parts = append(parts, "the label "+k+"="+labels[k])
		default:
			parts = append(parts, fmt.Sprintf("the label %s=%s (it has %s)", k, labels[k], have))
		}
	}
	return strings.Join(parts, " and ")
}

func (w *World) factsOf(j *Job, i int, f fit) []string {
	c := &w.clusters[i]
	facts := []string{counted(c.jobs, "job")}
	if c.Total > 0 {
		facts = append(facts, fmt.Sprintf("%s of %s memory used", Size(c.Used), Size(c.Total)))
	} else {
		facts = append(facts, Size(c.Used)+" memory used, no limit")
	}
	if n := len(j.Placement.Prefer); n > 0 {
		facts = append(facts, fmt.Sprintf("%d of %d preferred labels", f.preferred, n))
	}
	if key := j.Placement.Spread; key != "" {
		facts = append(facts, fmt.Sprintf("%s beside it in %s=%s", counted(f.crowd, "job"), key, c.label(key)))
	}
	if f.foreign {
		facts = append(facts, fmt.Sprintf("keeps state in %s: it must be able to read %s", cmp.Or(c.Storage, "an unknown place"),
			cmp.Or(w.clusters[w.index(j.At)].Storage, "the job's storage")))
	}
	return facts
}

func counted(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// Size is an amount of memory for people.
func Size(n int64) string {
	switch {
	case n == 0:
		return "0"
	case n >= 1<<30:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", float64(n)/(1<<30)), ".0") + "Gi"
	}
	return fmt.Sprintf("%dMi", n>>20)
}
