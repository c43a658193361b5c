package redact

import (
	"context"
	"crypto/rand"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// askAgainAfter spares a JobManager that did not answer.
const askAgainAfter = 10 * time.Second

// Flink is the JobManager of a run.
type Flink interface {
	// Secrets are the prints of some variables and files, and of the variables and options that have the name of a secret.
	Secrets(ctx context.Context, endpoint, salt string, variables, files []string) ([]secret.Print, error)
}

// Guard masks the secrets of jobs. Its methods may be called from many goroutines; all but Mask for one job from one at a time.
type Guard struct {
	flink  Flink
	lookup func(name string) (string, bool)
	salt   string

	mu   sync.Mutex // guards jobs, and known, name and harmless of each
	jobs map[string]*job
}

type job struct {
	known    secret.Known
	name     string
	harmless harmless

	spec  flink.Spec          // as ordered last
	runs  []flink.RunObserved // as seen last
	told  map[flink.Run]bool
	asked time.Time // in vain
}

// New makes a Guard. f may be nil. lookup reads the environment from which jobs get their secrets; nil: the agent has no such one.
func New(f Flink, lookup func(name string) (string, bool)) *Guard {
	return &Guard{flink: f, lookup: lookup, salt: rand.Text(), jobs: map[string]*job{}}
}

func (g *Guard) job(uid string) *job {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.jobs[uid] == nil {
		g.jobs[uid] = &job{known: secret.Known{Salt: g.salt}, told: map[flink.Run]bool{}}
	}
	return g.jobs[uid]
}

// Forget drops what is known of a job that is not here any more.
func (g *Guard) Forget(uid string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.jobs, uid)
}

// Mask replaces the secrets of a job that are known by now.
func (g *Guard) Mask(uid, text string) string {
	var known secret.Known
	g.mu.Lock()
	if j := g.jobs[uid]; j != nil {
		known = j.known
	}
	g.mu.Unlock()
	return known.Mask(text)
}

// learn gets the prints of a run's secrets. It is false if the run has secrets that could not be learned.
func (g *Guard) learn(ctx context.Context, j *job, r flink.RunObserved) bool {
	if j.told[r.Run] {
		return true
	}
	spec := j.spec
	if r.Launch != nil {
		spec = r.Launch.Spec
	}
	s := sourcesOf(spec)
	var prints []secret.Print
	if g.flink != nil && r.REST.Reachable && time.Since(j.asked) >= askAgainAfter {
		var err error
		if prints, err = g.flink.Secrets(ctx, r.Endpoint, g.salt, s.variables, s.files); err != nil {
			j.asked = time.Now()
		}
		j.told[r.Run] = err == nil
	}
	for _, name := range s.variables {
		if g.lookup == nil {
			break
		}
		if value, ok := g.lookup(name); ok {
			prints = append(prints, secret.PrintsOf(g.salt, value)...)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	j.known = j.known.With(prints...)
	return j.told[r.Run] || g.lookup != nil || !s.exist()
}

// masking masks the texts of one run. It asks the JobManager only when there is such a text, so a healthy job costs nothing.
type masking struct {
	learned func() bool
	mask    func(string) string
	thrown  func(class string)
}

func (g *Guard) masking(ctx context.Context, uid string, r flink.RunObserved) masking {
	return masking{
		learned: sync.OnceValue(func() bool { return g.learn(ctx, g.job(uid), r) }),
		mask:    func(text string) string { return g.Mask(uid, text) },
		thrown:  func(class string) { g.noteHarmless(uid, class, "") },
	}
}

const staysInLog = "(the text stays in the log, since it may have a secret)"

// text is a foreign text without the run's secrets. If those are not known, only the kind of its failure is left.
func (m masking) text(text string) string {
	if text == "" || m.learned() {
		return m.mask(text)
	}
	return strings.TrimSpace(failure.Essence(text) + " " + staysInLog)
}

func (m masking) cause(old *flink.Cause) *flink.Cause {
	if old == nil {
		return nil
	}
	c := *old
	m.thrown(c.Class)
	c.Message, c.Network, c.Stack = m.text(c.Message), m.text(c.Network), m.stack(c.Stack)
	if c.Outer, c.Task = m.mask(c.Outer), m.mask(c.Task); !m.learned() {
		c.Outer, c.Task = "", ""
	}
	if hasSecret := m.mask(c.Record.Place) != c.Record.Place; hasSecret || !m.learned() {
		c.Record = flink.FailedRecord{}
	}
	return &c
}

var (
	// beforeLog precedes a line of a container's log.
	beforeLog = regexp.MustCompile(`exited with code \d+(?: \(\w+\))?: `)
	// answered shows that an error quotes a JobManager.
	answered = regexp.MustCompile(`http \d{3}: |\w(?:Exception|Error)\b`)
)

func (m masking) process(p flink.Process, onHost bool) flink.Process {
	for _, text := range []*string{&p.Reason, &p.Waiting} {
		if at := beforeLog.FindStringIndex(*text); at != nil {
			*text = (*text)[:at[1]] + m.text((*text)[at[1]:])
		} else if onHost && text == &p.Reason {
			*text = m.text(*text)
		}
	}
	p.FatalTask = m.cause(p.FatalTask)
	return p
}

func (m masking) err(text string) string {
	if answered.MatchString(text) {
		return m.text(text)
	}
	return m.mask(text)
}

// Observed is an observation without the secrets of its job.
func (g *Guard) Observed(ctx context.Context, o flink.Order, seen flink.Observed) flink.Observed {
	j := g.job(o.UID)
	g.mu.Lock()
	j.name = o.Name
	g.mu.Unlock()
	j.spec, j.runs, seen.Runs = o.Spec, seen.Runs, slices.Clone(seen.Runs)
	maps.DeleteFunc(j.told, func(run flink.Run, _ bool) bool {
		return !slices.ContainsFunc(seen.Runs, func(r flink.RunObserved) bool { return r.Run == run })
	})
	for i := range seen.Runs {
		r := &seen.Runs[i]
		m := g.masking(ctx, o.UID, *r)
		r.JobManager, r.TaskManagers = m.process(r.JobManager, g.lookup != nil), slices.Clone(r.TaskManagers)
		r.Standbys, r.Stranded = slices.Clone(r.Standbys), slices.Clone(r.Stranded)
		for _, processes := range [][]flink.Process{r.TaskManagers, r.Standbys, r.Stranded} {
			for i, p := range processes {
				processes[i] = m.process(p, g.lookup != nil)
			}
		}
		r.REST = m.rest(r.REST)
	}
	if n := seen.Newest; n != nil && n.Err != "" {
		seen.Newest = new(*n)
		seen.Newest.Err = g.Text(ctx, o.UID, n.Err)
	}
	return seen
}

// sources masks the names of slots, databases and tables, which can be secrets. The job's record keeps them when no JobManager is left to ask.
func (m masking) sources(old *flink.SourcesObserved) *flink.SourcesObserved {
	if old == nil {
		return nil
	}
	masked := *old
	masked.All = slices.Clone(old.All)
	for i, source := range old.All {
		if source.Slot != "" {
			masked.All[i].Slot, masked.All[i].Gap.Origin = m.name(source.Slot), m.name(source.Gap.Origin)
		}
		one := &masked.All[i]
		for _, name := range []*string{&one.Database, &one.Waits.Origin, &one.Unpublished.Origin, &one.Unpublished.Publication, &one.Past.Places} {
			*name = m.name(*name)
		}
		if one.Past != (flink.InputPast{Source: one.Past.Source}) { // no other past is told
			one.Past.Source = m.name(one.Past.Source)
		}
		if source.IsTable {
			one.Topic = m.name(source.Topic)
		}
	}
	return &masked
}

// name is hidden as a whole if the run's secrets are not known.
func (m masking) name(name string) string {
	if name == "" || m.learned() {
		return m.mask(name)
	}
	return secret.Masked
}

func (m masking) rest(r flink.REST) flink.REST {
	if r.JobsListed { // a JobManager that is still starting has run no program
		r.Err = m.err(r.Err)
	}
	if r.Job != nil {
		r.Job = new(*r.Job)
		r.Job.Cause, r.Job.CheckpointFailure = m.cause(r.Job.Cause), m.text(r.Job.CheckpointFailure)
		r.Job.Sources = m.sources(r.Job.Sources)
	}
	if r.Trigger != nil {
		r.Trigger = new(*r.Trigger)
		r.Trigger.Failure = m.cause(r.Trigger.Failure)
	}
	if r.Program != nil {
		r.Program = new(*r.Program)
		r.Program.Cause = m.cause(r.Program.Cause)
	}
	return r
}

// Text is an error without the secrets of a job, whichever of its runs it is from.
func (g *Guard) Text(ctx context.Context, uid, text string) string {
	j := g.job(uid)
	m := g.masking(ctx, uid, flink.RunObserved{})
	m.learned = func() bool {
		learned := g.learn(ctx, j, flink.RunObserved{})
		for _, r := range j.runs {
			learned = g.learn(ctx, j, r) || learned
		}
		return learned
	}
	return m.err(text)
}
