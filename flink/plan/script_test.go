package plan_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

var update = flag.Bool("update", false, "rewrite the answers in testdata; review the difference")

// TestStories plays each story of testdata in the small world and compares what
// the planner said and did, change by change, with what is on file.
func TestStories(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("stories: %v, %v", files, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			a, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if len(a.Files) == 0 || a.Files[0].Name != "story" {
				t.Fatalf("%s: its first file must be named story", file)
			}
			s, lines := newScript(), strings.Split(strings.TrimSpace(string(a.Files[0].Data)), "\n")
			s.play(t, lines)
			checkThatNoTextDecides(t, lines, s.w.statuses)
			for _, sin := range s.w.sins {
				t.Errorf("law broken: %s", sin)
			}
			got := s.out.String()
			if *update {
				a.Files = []txtar.File{a.Files[0], {Name: "told", Data: []byte(got)}}
				if err := os.WriteFile(file, txtar.Format(a), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if len(a.Files) < 2 || string(a.Files[1].Data) != got {
				t.Errorf("%s: told otherwise than on file (-update rewrites it):\n%s", file, got)
			}
		})
	}
}

// script plays the verbs of a story.
type script struct {
	w    *world
	out  strings.Builder
	last string
	gone bool

	toldOwner string
	checked   flink.Check
	refused   string // id of the change that was refused last
}

func newScript() *script {
	s := &script{w: newWorld(time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC))}
	s.w.order = flink.Order{
		UID: worldUID, Tenant: worldTenant, Name: "clicks", Generation: 1, Term: 1,
		Spec: flink.Default(flink.Spec{
			FlinkVersion: "2.3", UpgradeMode: flink.UpgradeSavepoint, StateStorage: flink.StateStorage{Root: "/s"},
			Jar: flink.Jar{URI: "local:///opt/flink/usrlib/job.jar", EntryClass: "com.example.Main"},
		}),
	}
	return s
}

func (s *script) play(t *testing.T, lines []string) {
	t.Helper()
	for n, line := range lines {
		if err := s.do(line); err != nil {
			t.Fatalf("line %d, %q: %v", n+1, line, err)
		}
	}
}

// do plays one line. An empty line and one that starts with # say nothing.
func (s *script) do(line string) error {
	line = strings.TrimSpace(line)
	verb, rest, _ := strings.Cut(line, " ")
	rest = strings.TrimSpace(rest)
	if verb == "" || verb == "#" {
		return nil
	}
	fmt.Fprintf(&s.out, "> %s\n", line)
	if f, ok := verbs[verb]; ok {
		return f(s, rest)
	}
	return fmt.Errorf("no such verb; there are %s", strings.Join(slices.Sorted(maps.Keys(verbs)), ", "))
}

var verbs = map[string]func(s *script, rest string) error{
	"order": (*script).setOrder,
	"try":   (*script).try,
	"tune":  (*script).tune,

	"plan-down": (*script).planDown,
	"pods-left": (*script).podsLeft,

	"hopeless": (*script).hopeless,
	"fallback": (*script).fallback,
	"hub-hears": func(s *script, _ string) error { // and takes a restart that has ended out of the order
		o, h := &s.w.order, s.w.mem.History
		if history.Last(h, flink.Intent.IsRestart).HasEnded() {
			j := history.Released(flink.Job{Restart: o.Restart, History: h}, flink.Status{})
			o.History, o.RestartFrom, o.Unsaved = history.ForOrder(h), j.RestartFrom, j.Unsaved
		}
		return nil
	},
	"stand-by": func(s *script, rest string) error { // for a job that has so far run in another cluster
		s.w.order.Spec.State = flink.StateSuspended
		if s.w.mem.LastRun > 0 {
			s.w.order.Term++
		}
		s.w.order.Requests = []flink.Request{{ID: "1", Verb: flink.StandBy, Target: rest, NotAfter: s.w.now.Add(time.Hour)}}
		return nil
	},
	"take-over": func(s *script, rest string) error {
		s.w.order.Spec.State, s.w.order.Requests, s.w.order.RestartFrom = flink.StateRunning, nil, rest
		return nil
	},
	"run":   (*script).run,
	"kill":  (*script).kill,
	"fault": (*script).setFault,
	"fail":  (*script).failJob,
	"cancel": func(s *script, _ string) error {
		return s.withJob(func(s *script, r *run) { r.job.become(flink.JobCanceled, s.w.now) })
	},
	"marker": func(s *script, state string) error { // of a failover ends the job, in a state
		return s.withJob(func(s *script, r *run) {
			r.job.become(state, s.w.now)
			r.job.cause = &flink.Cause{Class: flink.FencedClass, At: s.w.now}
			s.w.failTriggers(r, "the job has ended")
		})
	},
	"next-term": func(s *script, _ string) error { s.w.order.Term++; return nil },
	"main": func(s *script, rest string) error { // running, finished, none; failed and why
		state, why, _ := strings.Cut(rest, " ")
		for _, r := range s.w.runs {
			if r.job == nil {
				continue
			}
			r.main = &flink.Main{Main: flink.MainState(state), Jobs: []string{r.job.id, "2"}}
			if why != "" {
				r.main.Cause = &flink.Cause{Class: "java.lang.IllegalStateException", Message: why}
			}
		}
		return nil
	},
	"trip": func(s *script, rest string) error { // a task fails, and Flink starts them all again
		return s.withJob(func(s *script, r *run) {
			r.job.become(flink.JobRestarting, s.w.now)
			r.job.pos, r.job.cause = r.job.from, cause(rest)
			r.job.cause.At = s.w.now
			r.job.restarts++
			s.w.failTriggers(r, "a task failed")
		})
	},
	"fatal": func(s *script, rest string) error { // a task fails, and ends its TaskManager
		return s.withJob(func(s *script, r *run) {
			fatal := cause(rest)
			fatal.Task = "Source: people[1] -> Sink: db[2]"
			fatal.At = s.w.now
			r.tms[len(r.tms)-1].fatal = fatal
			s.w.killTM(r)
			r.job.cause = &flink.Cause{Message: "The TaskExecutor is shutting down.", At: s.w.now}
		})
	},
	"unsaved": func(s *script, rest string) error { s.w.unsaved = rest; return nil },
	"finish":  func(s *script, _ string) error { return s.withJob((*script).finishJob) },
	"restart": (*script).restart,
	"kubernetes": func(s *script, rest string) error {
		s.w.kubernetes, s.w.keepsHA = true, rest != "forgets"
		return nil
	},
	"bucket":     (*script).useBucket,
	"ha":         (*script).setHA,
	"evict":      (*script).evict,
	"grace":      (*script).setGrace,
	"new-pods":   (*script).setNewPods,
	"lose-node":  (*script).loseNode,
	"registry":   (*script).setRegistry,
	"pull-again": (*script).pullAgain,
	"turn":       (*script).setTurn,
	"vertices":   (*script).setVertices,
	"in-place":   (*script).setRescaler,
	"large":      (*script).setLarge,
	"storage":    (*script).setStorage,
	"annotate":   (*script).annotate,
	"program": func(s *script, rest string) error { // overrides its configuration, from the next hand-in on
		if s.w.drops = rest == "drops"; !s.w.drops {
			s.w.to = rest
		}
		return nil
	},
	"older-launcher": func(s *script, _ string) error {
		s.w.olderLauncher = true
		return nil
	},
	"tidy": func(s *script, rest string) error { // what an ended job's JobManager deletes last, and how much later
		last, took, _ := strings.Cut(rest, " ")
		s.w.graphLast = last == "graph"
		var err error
		s.w.tidies, err = time.ParseDuration(took)
		return err
	},
	"answer": func(s *script, _ string) error { // after kill rest
		for _, r := range s.w.runs {
			r.silent = time.Time{}
		}
		return nil
	},
	"slow":   func(s *script, rest string) error { return s.until(rest, func(r *run) *time.Time { return &r.slow }) },
	"unread": func(s *script, rest string) error { return s.until(rest, func(r *run) *time.Time { return &r.unread }) },
	"wait": func(s *script, rest string) error {
		part, words, _ := strings.Cut(rest, " ")
		return s.setWait(part, words)
	},
	"away": func(s *script, rest string) error { // the agent makes no pass for so long
		d, err := time.ParseDuration(rest)
		s.w.advance(s.w.now.Add(d))
		return err
	},
	"drift": func(s *script, rest string) error {
		r, err := s.current()
		if err == nil && r.kube != nil {
			r.kube.drift = append(r.kube.drift, rest)
		}
		return err
	},
	"behind": func(s *script, rest string) error { // the clocks of nodes
		r, err := s.current()
		if err == nil {
			r.kube.behind, err = time.ParseDuration(rest)
		}
		return err
	},
	"place": func(s *script, rest string) error { s.w.place = rest; return nil },
	"company": func(s *script, rest string) error { // jobs in the Flink that this one shares; and one that is elsewhere, and why
		jobs, apart, _ := strings.Cut(rest, "; ")
		s.w.company = &flink.Sharing{Jobs: strings.Fields(jobs), Apart: apart}
		return nil
	},
	"default-root": func(s *script, rest string) error { // of the place: the order counts no generation for it
		s.w.order.Spec.StateStorage.Root = rest
		return nil
	},
	"gives": func(s *script, rest string) error { s.w.gives = rest; return nil },
	"hold": func(s *script, rest string) error {
		by, why, _ := strings.Cut(rest, " ")
		s.w.hold = &flink.Hold{By: by, Reason: why, Since: s.w.now}
		return nil
	},
	"unhold": func(s *script, _ string) error { s.w.hold = nil; return nil },
	"quota":  func(s *script, rest string) error { s.w.limit = rest; return nil },
	"delete": func(s *script, rest string) error {
		s.w.order.Deleted, s.w.order.Policy = true, flink.DeletePolicy(rest)
		return nil
	},
	"forget": func(s *script, rest string) error { // all: what is left of dead runs too, but that the job was on record is known
		if s.w.mem = (plan.Memory{}); rest == "all" {
			s.w.mem.Lost, s.w.runs = true, nil
		}
		return nil
	},
	"room": func(s *script, rest string) error {
		total, other, _ := strings.Cut(rest, " ")
		var err error
		if s.w.total, err = flink.ParseMemory(total); err != nil {
			return err
		}
		if other != "" {
			s.w.other, err = flink.ParseMemory(strings.TrimPrefix(other, "others="))
		}
		return err
	},
	"snapshot": func(s *script, rest string) error {
		s.w.disk[flink.NormalizePath(rest)] = snapshot{pos: 1000, kind: flink.KindSavepoint}
		return nil
	},
	"lose":  func(s *script, _ string) error { s.move(s.w.disk, s.w.hid); return nil },
	"bring": func(s *script, _ string) error { s.move(s.w.hid, s.w.disk); return nil },
}

// restart asks for a new run, from a snapshot that is named: "newest" is the newest there is in truth.
func (s *script) restart(rest string) error {
	from := strings.TrimSpace(strings.TrimPrefix(rest, "--from"))
	s.w.order.Unsaved = from == "--no-savepoint"
	if s.w.order.Unsaved {
		from = ""
	}
	if from == "--empty" {
		from = flink.FromNothing
	}
	if from == "newest" {
		from = s.w.newestInTruth()
		if from == "" {
			return fmt.Errorf("there is none")
		}
	}
	s.w.emptied = s.w.emptied || from == flink.FromNothing
	s.w.order.Restart++
	s.w.order.RestartFrom, s.w.order.History = from, nil // the planner derives the intent from the released fields
	return nil
}

func (s *script) move(from, to map[string]snapshot) {
	for path, snap := range from {
		to[path] = snap
		delete(from, path)
	}
}

// setOrder edits the order: key=value, each a field of the spec. Any change counts a generation.
func (s *script) setOrder(rest string) error {
	spec, err := s.edited(rest)
	if err != nil {
		return err
	}
	if s.w.mem.Said.State != "" && !flink.SpecEqual(spec, s.w.order.Spec) {
		s.w.order.Generation++
	}
	s.w.order.Spec = spec
	return nil
}

// try asks what an edit would come to, for ten minutes.
func (s *script) try(rest string) error {
	spec, err := s.edited(rest)
	s.w.order.Requests = []flink.Request{{ID: rest, Verb: flink.TrySpec, Spec: &spec, NotAfter: s.w.now.Add(10 * time.Minute)}}
	return err
}

// edited is the order's spec with some fields changed.
func (s *script) edited(rest string) (flink.Spec, error) {
	spec := s.w.order.Spec.Clone()
	for f := range strings.FieldsSeq(rest) {
		key, value, ok := strings.Cut(f, "=")
		if !ok {
			return spec, fmt.Errorf("%q is no key=value", f)
		}
		switch key {
		case "parallelism":
			n, err := strconv.ParseInt(value, 10, 32)
			if err != nil {
				return spec, err
			}
			spec.Parallelism = int32(n)
		case "state":
			spec.State = value
		case "flinkVersion":
			spec.FlinkVersion = value
		case "shareWith":
			spec.ShareWith = value
		case "upgradeMode":
			spec.UpgradeMode = value
		case "switch":
			spec.Switch = value
		case "root":
			spec.StateStorage.Root = value
		case "startFrom":
			spec.StartFrom.Snapshot = value
		case "class":
			spec.Jar.EntryClass = value
		case "sql":
			spec.Jar, spec.SQL = flink.Jar{}, value
		case "select": // SQL that the runner can compare
			spec.Jar, spec.SQL = flink.Jar{}, "INSERT INTO sums SELECT "+value+" FROM carts;"
		case "allowNonRestoredState":
			spec.AllowNonRestoredState = value == "true"
		case "allow": // the change that was refused last, with this state
			spec.StateChange = flink.StateChange{ID: s.refused, State: value}
			if value == "" {
				spec.StateChange = flink.StateChange{}
			}
		case "replay": // on request
			spec.StateChange = spec.ReplayRequest(worldUID, s.w.order.Generation+1)
		case "rollback":
			spec.Rollback = value
		case "rescale":
			spec.Rescale = value
		case "settle":
			spec.Settle = value
		case "interval":
			spec.Checkpointing.Interval = value
		case "memory":
			spec.TaskManager.Memory = value
		case "slots":
			n, err := strconv.ParseInt(value, 10, 32)
			if err != nil {
				return spec, err
			}
			spec.TaskManager.Slots = int32(n)
		case "disk":
			spec.TaskManager.Disk = value
		default:
			if !strings.Contains(key, ".") {
				return spec, fmt.Errorf("no field %q", key)
			}
			spec = withOption(spec, key, value)
		}
	}
	return spec, nil
}

// run passes for a while, as often as the planner asks for, and tells each change.
func (s *script) run(rest string) error {
	d, err := time.ParseDuration(rest)
	if err != nil {
		return err
	}
	end := s.w.now.Add(d)
	for !s.gone {
		p := s.w.pass()
		s.tell(p)
		if s.gone = p.Gone; s.gone {
			break
		}
		next := p.RequeueAt
		if latest := s.w.now.Add(5 * time.Second); next.After(latest) {
			next = latest
		}
		if !next.Before(end) {
			s.w.advance(end)
			break
		}
		s.w.advance(next)
	}
	return nil
}

func (s *script) tell(p plan.Plan) {
	if c := p.Status.Check; c.Done && c != s.checked {
		s.checked = c
		fmt.Fprintf(&s.out, "%s tried %s: passed %t: %s\n", s.w.now.Format("15:04:05.00"), c.ID, c.Passed, c.Explanation())
		s.refused = cmp.Or(c.RefusedChange.ID, s.refused)
	}
	act := "-"
	if p.Action != nil {
		act = p.Action.Kind() + " " + target(p.Action)
	}
	flags := ""
	for _, c := range p.Status.Conditions {
		if c.Status == flink.True && c.Type != flink.ConditionReconciling {
			flags += " " + c.Type
			if c.Type == flink.ConditionStalled {
				flags += "=" + c.Reason
			}
		}
	}
	if c := p.Status.RefusedChange; c.ID != "" {
		s.refused = c.ID
		flags += fmt.Sprintf(" Change=%s of generation %d %v", c.ID, c.Generation, c.Ways())
	}
	flags += replayFlags(p.Status.Replay)
	head := fmt.Sprintf("%s %s %s%s", p.Situation, p.Status.State, act, flags)
	if head == s.last {
		return
	}
	s.last = head
	fmt.Fprintf(&s.out, "%s %s\n    %s\n", s.w.now.Format("15:04:05.00"), head, p.Status.Message)
	s.tellOwner(p.Status)
}

func target(a plan.Action) string {
	switch a := a.(type) {
	case plan.EnsureRun:
		return a.Launch.Run.String() + imageOfLaunch(a.Launch)
	case plan.Preflight:
		return a.Run.String()
	case plan.Submit:
		from := a.Submission.SnapshotPath
		if from == "" {
			from = "empty"
		}
		if s := a.Submission; s.Files == flink.FilesBorrow && strings.Contains(from, "/chk-") {
			from += ", borrowing"
		}
		return a.Run.String() + " from " + from
	case plan.FetchAhead:
		return targetOfFetch(a)
	case plan.StopJob:
		if a.Native {
			return a.Run.String() + " into " + a.Directory + ", native"
		}
		return a.Run.String() + " into " + a.Directory
	case plan.VerifySnapshot:
		return "in " + a.Run.String()
	case plan.CancelJob:
		return a.Run.String()
	case plan.EndRun:
		return a.Run.String()
	case plan.OrderDeparture:
		return a.Run.String() + " " + cmp.Or(string(a.Departure), "none")
	}
	return targetInPlace(a)
}

func (s *script) current() (*run, error) {
	for _, r := range slices.Backward(s.w.runs) {
		if r.alive() {
			return r, nil
		}
	}
	return nil, fmt.Errorf("no run is alive")
}

// kill ends a process of the newest run that lives, or of the one named.
func (s *script) kill(rest string) error {
	what, name, _ := strings.Cut(rest, " ")
	r, err := s.current()
	for _, other := range s.w.runs {
		if other.launch.Run.String() == name {
			r, err = other, nil
		}
	}
	if err != nil {
		return err
	}
	switch what {
	case "jm":
		s.w.killJM(r)
	case "tm":
		s.w.killTM(r)
	case "all":
		s.w.killAll(r)
	case "job":
		r.job = nil
	case "rest":
		r.silent = s.w.now
	case "keys":
		r.silent, r.strange = s.w.now, true
	case "leader":
		r.leaderless = r.jm
	default:
		return fmt.Errorf("kill jm, tm, all, job, rest, keys or leader")
	}
	return nil
}

// until sets a time of the newest run that lives, or of the one named, to so much later.
func (s *script) until(rest string, field func(*run) *time.Time) error {
	took, name, _ := strings.Cut(rest, " ")
	r, err := s.current()
	for _, other := range s.w.runs {
		if other.launch.Run.String() == name {
			r, err = other, nil
		}
	}
	if err != nil {
		return err
	}
	d, err := time.ParseDuration(took)
	*field(r) = s.w.now.Add(d)
	return err
}

func (s *script) withJob(do func(*script, *run)) error {
	for _, r := range slices.Backward(s.w.runs) {
		if r.job != nil && !flink.JobTerminal(r.job.state) {
			do(s, r)
			return nil
		}
	}
	return fmt.Errorf("no run has a job")
}

func (s *script) finishJob(r *run) {
	s.w.commit(r, r.job)
	s.w.finish(r, r.job)
	s.w.done = true
	s.w.failTriggers(r, "the job is finished")
}

func (s *script) failJob(rest string) error {
	return s.withJob(func(s *script, r *run) {
		r.job.become(flink.JobFailed, s.w.now)
		r.job.cause = cause(rest)
		if r.kube != nil {
			r.kube.done = s.w.now
			s.w.tidy(r)
		}
		if strings.Contains(rest, "checkpoint storage") {
			r.job.latest, r.job.restored, r.job.done = flink.Snapshot{}, nil, 0
		}
		s.w.failTriggers(r, "the job failed")
	})
}

// cause reads "class: message".
func cause(text string) *flink.Cause {
	text, record, _ := strings.Cut(text, " @") // its place, and what has proven it
	place, by, _ := strings.Cut(record, " ")
	class, msg, ok := strings.Cut(text, ": ")
	if !ok {
		return &flink.Cause{Message: text}
	}
	return &flink.Cause{Class: class, Message: msg, Record: flink.FailedRecord{Place: place, By: by}}
}

// setFault says what goes wrong next, or stops going wrong with "off".
func (s *script) setFault(rest string) error {
	name, arg, _ := strings.Cut(rest, " ")
	f := &s.w.fault
	switch name {
	case "off":
		*f = faults{}
	case "preflight":
		f.preflight = &flink.Refusal{Kind: flink.RefusedProgram, Cause: *cause(arg)}
	case "jar":
		f.ensure = &flink.Refusal{Kind: flink.RefusedJar, Cause: flink.Cause{Message: arg}}
	case "place":
		f.ensure = &flink.Refusal{Kind: flink.RefusedPlace, Cause: flink.Cause{Message: arg}}
	case "full":
		f.ensure = &flink.Refusal{Kind: flink.RefusedNoRoom, Cause: flink.Cause{Message: arg}}
	case "version":
		f.ensure = &flink.Refusal{Kind: flink.RefusedVersion, Cause: flink.Cause{Message: arg}}
	case "ensure":
		n, err := strconv.Atoi(arg)
		f.ensureErr = n
		return err
	case "submit":
		f.submit = &flink.Refusal{Kind: flink.RefusedTransient, Cause: *cause(arg)}
	case "answer":
		f.answerLost = true
	case "two-jobs":
		f.twoJobs = true
	case "restores":
		if arg == "empty" {
			arg = ""
		}
		f.restore = &arg
	case "start-fails":
		f.startFails = cause(arg)
	case "vain": // tasks are deployed again and again and never run
		f.vain = cause(arg)
	case "savepoints":
		n, err := strconv.Atoi(arg)
		f.saveFails = n
		return err
	case "savepoint-never":
		f.saveNever = cause(arg)
	case "savepoint-hangs":
		f.saveStuck = true
	case "unreadable":
		f.unreadable = arg
	case "damaged": // the newest checkpoint of a dead run; "all": and those before it
		f.damaged, f.hasBefore = true, arg != "all"
	case "undead":
		f.undead = cmp.Or(arg, "all")
	case "crashes":
		f.crashes = arg
	case "jm-exits":
		f.jmExits, f.jmWords = true, arg
	case "tm-exits":
		f.tmExits = true
	case "stop-fails":
		f.stopFails = true
	case "stop-fails-saved":
		f.stopSaved, f.savedUntold = true, arg
	case "stuck":
		f.stuck = true
		return s.withJob(func(s *script, r *run) {
			if r.job.state == flink.JobRunning {
				r.job.become(flink.JobRestarting, s.w.now)
				r.job.pos = r.job.from
				s.w.failTriggers(r, "a task failed")
			}
		})
	case "forgets":
		f.forgets = true
	case "swallows":
		f.swallows = true
	case "cancel-hangs":
		f.cancelHang = true
	case "no-room":
		f.ensure = &flink.Refusal{Kind: flink.RefusedNoRoom, Cause: flink.Cause{Message: arg}}
	case "submit-program":
		f.submit = &flink.Refusal{Kind: flink.RefusedProgram, Cause: *cause(arg)}
	case "fights":
		f.fights = arg
	case "incomplete":
		f.incomplete = arg
	case "fenced":
		n, err := strconv.ParseInt(arg, 10, 64)
		f.fenced = n
		return err
	case "sinks-mute":
		f.mute = true
	case "no-proof":
		f.noProof = true
	case "crash":
		f.crash = arg
	case "loses": // the next programs lack this operator
		f.loses = arg
	case "changes":
		f.changes = arg
	case "from-now-on":
		f.fromNowOn = arg
	case "no-replay":
		f.noReplay = arg
	case "in-flight":
		f.inFlight = true
	case "main":
		d, err := time.ParseDuration(arg)
		f.main = d
		return err
	case "late":
		d, err := time.ParseDuration(arg)
		f.late = d
		return err
	case "blind":
		f.blind = arg
	case "other-job":
		return s.withJob(func(_ *script, r *run) { r.others = []string{arg} })
	default:
		return fmt.Errorf("no fault %q", name)
	}
	return nil
}
