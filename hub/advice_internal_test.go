package hub

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

var cannotStart = flink.Status{State: flink.Failed, Message: "Cannot start: no such class. Change the spec or run `waterwheel restart`"}

const (
	failOver  = "failover eu-1 --to eu-2 --confirm-it-is-down"
	badRecord = "clicks:0:7"
)

// stages are the states of a job at the hub. Each is reached from an earlier one.
var stages = map[string]struct {
	after string
	phase move.Phase
	do    func(*fixture)
}{
	"at rest":  {"", "", (*fixture).reset},
	"deleting": {"at rest", "", func(f *fixture) { f.must("delete job clicks") }},

	"move prepares": {"at rest", move.Preparing, func(f *fixture) { f.must("move clicks --to eu-2") }},
	"move releases": {"move prepares", move.Releasing, func(f *fixture) { f.checks(target, "") }},
	"move starts": {"move releases", move.Starting, func(f *fixture) {
		f.answers(source, flink.Status{State: flink.Suspended, Run: 1, Snapshot: running().Snapshot})
	}},
	"move tidies":  {"move starts", move.Tidying, func(f *fixture) { f.answers(target, running()) }},
	"moved":        {"move tidies", move.Moved, func(f *fixture) { f.forgets(source) }},
	"move returns": {"move starts", move.Returning, func(f *fixture) { f.answers(target, cannotStart) }},
	"move undoes":  {"move returns", move.Undoing, func(f *fixture) { f.answers(target, flink.Status{State: flink.Suspended}) }},
	"move failed":  {"move undoes", move.Failed, func(f *fixture) { f.forgets(target) }},

	"failover prepares":     {"at rest", move.Preparing, func(f *fixture) { f.lose(source); f.must(failOver) }},
	"failover is refused":   {"failover prepares", move.Preparing, func(f *fixture) { f.checks(target, "no such class") }},
	"failover lost target":  {"failover prepares", move.Preparing, func(f *fixture) { f.lose(target) }},
	"failover starts":       {"failover prepares", move.Starting, func(f *fixture) { f.checks(target, "") }},
	"failover cannot start": {"failover starts", move.Preparing, func(f *fixture) { f.answers(target, cannotStart); f.checks(target, "") }},
	"failed over":           {"failover starts", move.Moved, func(f *fixture) { f.answers(target, running()) }},
	"failover undoes":       {"failover is refused", move.Undoing, func(f *fixture) { f.must("move clicks --cancel"); f.step() }},
	"failover failed":       {"failover cannot start", move.Failed, func(f *fixture) { f.must("move clicks --cancel"); f.step() }},
}

func (f *fixture) reach(stage string) {
	f.t.Helper()
	s := stages[stage]
	if s.after != "" {
		f.reach(s.after)
	}
	s.do(f)
	if m := f.job().Move; s.phase != "" && m.Phase != s.phase {
		f.t.Fatalf("%s: the move is %+v, want phase %s", stage, m, s.phase)
	}
}

// probes are commands whose refusals may advise others.
var probes = []string{
	"restart clicks", "apply -f - <eu-1 9", "rollback clicks", "delete job clicks", "move clicks --to eu-3", "move clicks --to eu-1",
	"move clicks --cancel", "snapshot create clicks --timeout 1ms", "snapshot delete clicks t1/r9", "decisions accept clicks",
	"decisions undo clicks 9", "failover eu-1 --to eu-3 --confirm-it-is-down",
}

var (
	printedCommand = regexp.MustCompile("(?m)`(restart)`|waterwheel ([a-z].*?)(?:`|[.;] |$)")
	printedPath    = regexp.MustCompile(`--from (PATH|%s|\w+:/\S+)`)
	placeholders   = strings.NewReplacer("CLUSTER", third, "GENERATION", "1", "FILE", "- <eu-1 3")
)

// commandsIn are the commands in a text, with what a person has to choose filled in.
func commandsIn(text string) (commands []string) {
	for _, m := range printedCommand.FindAllStringSubmatch(text, -1) {
		commands = append(commands, placeholders.Replace(printedPath.ReplaceAllString(m[1]+m[2], "--from "+otherSnapshot)))
	}

	return commands
}

// matches finds a pattern in files of the repository.
func matches(t *testing.T, glob, pattern string) (all [][]string) {
	t.Helper()
	files, _ := filepath.Glob("../" + glob)
	re := regexp.MustCompile(pattern)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, re.FindAllStringSubmatch(string(text), -1)...)
	}
	if len(all) == 0 {
		t.Fatalf("nothing in %s matches %s", glob, pattern)
	}

	return all
}

// reports are what agents say: each situation in each state that the planner's scripts show, with all remedies that it can have.
func reports(t *testing.T) (all []flink.Status) {
	t.Helper()
	states := map[string][]flink.JobState{}
	for _, m := range matches(t, "flink/plan/testdata/*.txtar", `(?m)^[\d:.]{11} ([A-Z]\w+) (\w+) `) {
		if state := flink.JobState(m[2]); !slices.Contains(states[m[1]], state) {
			states[m[1]] = append(states[m[1]], state)
		}
	}
	for _, s := range report.Situations() {
		if states[s.Name] == nil {
			states[s.Name] = []flink.JobState{flink.Running}
		}
		for _, state := range states[s.Name] {
			if state != flink.Finished {
				all = append(all, reportOf(s.Name, state, s.Name, s.Remedies...))
			}
		}
	}
	released := reportOf("StartImpossible", flink.Failed, "StartImpossible")
	released.Message, released.Explanation = cannotStart.Message, nil

	return append(all, released, reportOf("Finished", flink.Finished, "Finished", flink.RemedyRestart),
		reportOf("Finished", flink.Finished, flink.ReasonNoStateLeft, flink.RemedyRestartEmpty))
}

func reportOf(situation string, state flink.JobState, reason string, remedies ...flink.RemedyKind) flink.Status {
	st := running()
	st.Situation, st.State, st.Explanation = situation, state, &flink.Explanation{Remedies: flink.Remedies(remedies...)}
	for i, kind := range remedies {
		if kind == flink.RemedyRestartFromSnapshot {
			st.Explanation.Remedies[i].Target = otherSnapshot
		}
		if kind == flink.RemedySkipRecord {
			st.Explanation.Remedies[i].Target = badRecord
		}
	}
	st.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.False, Reason: reason}}
	st.Transitions = []flink.Transition{{Message: cannotStart.Message}}
	st.Overrides = []flink.Override{{Field: flink.FieldParallelism, Spec: "2", Value: "4", Decision: 1}}
	st.Decisions = []flink.Decision{{ID: 1, Outcome: flink.Proven, Changes: []flink.Change{{Field: flink.FieldParallelism, Before: "2", After: "4"}}}}

	return st
}

// advice collects the commands that a state prints, and runs each of them in that state.
type advice struct {
	*fixture

	name  string
	enter func()
	tried map[string]bool
}

// attempt runs a command, and restores the state if that has changed it.
func (a advice) attempt(command string, st flink.Status) (code int, out string) {
	before := a.hub.store.View().Head()
	code, out = a.run(command)
	if a.hub.store.View().Head() != before {
		a.enter()
		a.says(a.holder(), st)
	}

	return code, out
}

// attemptSkip has the hub take both steps of a skip: the check, which no agent answers here, and the request.
func (a advice) attemptSkip(_ string, st flink.Status) (code int, out string) {
	const skip = "seek clicks --skip " + badRecord
	code, out = a.attempt(skip+" --timeout 1ms", st)
	if code != cli.ExitTimeout {
		return code, out
	}

	return a.attempt(skip+" --show=false --wait=false", st)
}

func (a advice) follow(printed string, st flink.Status) {
	for _, command := range commandsIn(printed) {
		if command == "edit clicks" {
			command = "apply -f - <" + a.job().Spec.Cluster + " 3"
		}
		key := command
		if strings.HasPrefix(command, "restart") && a.name == "at rest, as it is" { // only then the answer depends on the report
			key += st.Situation + st.Conditions[0].Reason
		}
		if a.tried[key] {
			continue
		}
		a.tried[key] = true
		attempt := a.attempt
		if strings.HasPrefix(command, "seek") {
			attempt = a.attemptSkip
		}
		code, out := attempt(command, st)
		if showsPlan := strings.Contains(out, "nothing was done: add --confirm-it-is-down"); code != cli.ExitOK && !showsPlan {
			a.t.Errorf("%s, %s: `waterwheel %s` exits %d: %sIt is advised by:\n%s", a.name, st.Situation, command, code, out, printed)
		}
	}
}

func (a advice) check(all []flink.Status) {
	a.enter()
	probed, shown := map[bool]bool{}, map[string]bool{}
	for _, st := range all {
		finished := st.Conditions[0].Reason == flink.ReasonNoStateLeft
		kind := fmt.Sprint(finished, st.State == flink.Failed, st.Explained().Remedies)
		if testing.Short() && a.name != "at rest, as it is" && shown[kind] {
			continue
		}
		shown[kind] = true
		a.says(a.holder(), st)
		a.follow(a.must("why clicks")+a.must("describe job clicks")+a.must("describe move clicks"), st)
		if probed[finished] || finished && a.job().Move != nil {
			continue
		}
		probed[finished] = true
		for _, probe := range probes {
			if code, out := a.attempt(probe, st); code != cli.ExitOK {
				a.follow(out, st)
			}
		}
	}
}

func TestEveryPrintedCommandIsAccepted(t *testing.T) {
	all, phases := reports(t), map[move.Phase]bool{}
	for stage, s := range stages {
		phases[s.phase] = true
		t.Run(stage, func(t *testing.T) {
			t.Parallel()
			withFixture(t, func(f *fixture) {
				holders := map[string]func(){"as it is": func() {}, "cluster lost": func() { f.lose(f.holder()) }}
				if stage != "deleting" { // that job goes with its cluster
					holders["cluster removed"] = func() { f.must("cluster remove --force " + f.holder()) }
				}
				for holder, change := range holders {
					advice{f, stage + ", " + holder, func() { f.reach(stage); change() }, map[string]bool{}}.check(all)
				}
			})
		})
	}
	for _, m := range matches(t, "flink/move/*.go", `\bPhase += "(\w+)"`) {
		if !phases[move.Phase(m[1])] {
			t.Errorf("no stage has the phase %s, so its advice is not tested", m[1])
		}
	}
}

func TestAdviceNamesTheTenantThatWasAskedFor(t *testing.T) {
	withFixture(t, func(f *fixture) {
		f.must("tenant create shop")
		f.must("apply --tenant shop -f - <eu-1 1")
		f.must("move --tenant shop clicks --to eu-2")
		for _, line := range []string{"why clicks", "describe job clicks", "restart clicks"} {
			if _, out := f.run(line + " --tenant shop"); !strings.Contains(out, "`waterwheel move clicks --cancel --tenant shop`") {
				f.t.Errorf("%s: %s", line, out)
			}
		}
	})
}
