package place

import (
	"cmp"
	"slices"
	"strings"
)

// Step is a job of a plan: where it goes, or why it stays.
type Step struct {
	Job Job
	To  string // uid of the cluster; empty: it stays
	Why string // it stays
}

// Leave plans how all jobs of a cluster go elsewhere: those with a higher priority first. to are the names of clusters that
// somebody allows; none: those that the spec of each job allows.
func (w *World) Leave(from string, jobs []Job, to []string) []Step {
	jobs = slices.Clone(jobs)
	slices.SortFunc(jobs, func(a, b Job) int {
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), strings.Compare(a.Tenant, b.Tenant), strings.Compare(a.Name, b.Name))
	})
	elsewhere := func(i int) bool { return w.clusters[i].UID != from }
	var steps []Step
	for _, j := range jobs {
		if j.At != from {
			continue
		}
		s := Step{Job: j}
		switch i := w.best(&j, to, elsewhere); {
		case j.Held != "":
			s.Why = j.Held
		case i >= 0:
			s.To = w.clusters[i].UID
			w.goes(&j, i)
		default:
			s.Why = w.homeless(&j, from, to)
		}
		steps = append(steps, s)
	}
	return steps
}

// homeless says why no cluster can take a job.
func (w *World) homeless(j *Job, from string, among []string) string {
	if len(among) == 0 && j.Pinned {
		return "spec.cluster allows only this cluster: use --to CLUSTER, or set spec.placement"
	}
	var reasons []string
	for i := range w.clusters {
		why := w.judge(j, i, among)
		if w.clusters[i].UID != from && why != notNamed && why != closed && len(reasons) < 3 {
			reasons = append(reasons, w.clusters[i].Name+": "+w.words(j, i, why))
		}
	}
	switch {
	case len(reasons) > 0:
	case len(among) > 0:
		return "none of the named clusters serves tenant " + j.Tenant
	default:
		return "there is no other cluster for tenant " + j.Tenant
	}
	return strings.Join(reasons, "; ")
}

// worth is by how much the load of two clusters must differ for a job to move: less is not worth an outage.
const worth = 0.1

// Balance plans which jobs go from full clusters to emptier ones, most of them first, at most so many. It moves no job to a
// cluster that fits it worse for another reason than load, and none where little is gained.
func (w *World) Balance(jobs []Job, most int) []Step {
	jobs = slices.Clone(jobs)
	slices.SortFunc(jobs, func(a, b Job) int { return strings.Compare(a.UID, b.UID) })
	moved := map[string]bool{} // a job moves once: the next plan may move it on
	var steps []Step
	for len(steps) < most {
		k, to := w.relief(jobs, moved)
		if k < 0 {
			break
		}
		steps = append(steps, Step{Job: jobs[k], To: w.clusters[to].UID})
		moved[jobs[k].UID] = true
		w.goes(&jobs[k], to)
	}
	return steps
}

// relief is the job whose move levels two clusters best, and where it goes; -1: none is worth it.
func (w *World) relief(jobs []Job, moved map[string]bool) (job, to int) {
	job, gain := -1, worth
	for k := range jobs {
		j := &jobs[k]
		from := w.index(j.At)
		if from < 0 || j.Pinned || j.Held != "" || j.Memory == 0 || moved[j.UID] || w.load(&w.clusters[from]) <= gain {
			continue
		}
		here := w.fitOf(j, from)
		i := w.best(j, nil, func(i int) bool { return i != from })
		if i < 0 {
			continue
		}
		there := w.fitOf(j, i)
		level := here.load - there.load // what is left between them when it has gone
		here.load, there.load = 0, 0
		if there.compare(here) <= 0 && level > gain {
			job, to, gain = k, i, level
		}
	}
	return job, to
}
