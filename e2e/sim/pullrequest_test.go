package sim_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

const requireState = "diff --check --require state -o json -f -"

// isJudged checks the verdict and the exit code of a pull request with a spec.
func (s *scenario) isJudged(spec flink.Spec, verdict string) {
	out, code := s.withFile(requireState, jobName, spec)
	s.hasVerdict(out, code, verdict)
}

func (s *scenario) hasVerdict(out string, code int, verdict string) {
	var diff struct{ Jobs []struct{ Verdict string } }
	_, text, _ := strings.Cut(out, "{\n")
	err := json.NewDecoder(strings.NewReader("{" + text)).Decode(&diff)
	wantCode := map[string]int{"LosesState": 2, "NotKnown": 2, "Refused": 2}[verdict]
	if err != nil || len(diff.Jobs) != 1 || diff.Jobs[0].Verdict != verdict || code != wantCode {
		s.t.Errorf("want %s and the exit code %d, got %d (%v):\n%s", verdict, wantCode, code, err, out)
	}
}

var offeredEmpty = regexp.MustCompile(`\{id: "(\w+)", state: (replay|empty)\}`)

// withEmptyState is an edit with the consent that its check asks for.
func (s *scenario) withEmptyState(result string) flink.Spec {
	spec := s.withSQL(result)
	out, _ := s.withFile("diff --check -f -", jobName, spec)
	offer := offeredEmpty.FindStringSubmatch(out)
	if offer == nil {
		s.t.Fatalf("the check offers no consent:\n%s", out)
	}
	spec.StateChange = flink.StateChange{ID: offer[1], State: flink.StateEmpty}
	return spec
}

func (s *scenario) judgesEachEdit() {
	s.isJudged(s.spec(), "Unchanged")
	s.isJudged(s.withSQL("SUM(cents) /* a remark */"), "KeepsState")
	s.isJudged(s.withSQL("MAX(cents)"), "Refused")
	stateless, unchecked, wrong := s.spec(), s.withSQL("MAX(cents)"), s.spec()
	stateless.UpgradeMode, unchecked.Check, wrong.Parallelism = flink.UpgradeStateless, flink.CheckNever, -1
	s.isJudged(stateless, "LosesState")
	s.isJudged(s.withEmptyState("MAX(cents)"), "LosesState")
	s.isJudged(unchecked, "NotKnown")
	s.isJudged(wrong, "Refused")
}

var pullRequests = map[string]func(*scenario){
	"a job that runs": (*scenario).judgesEachEdit,
	"a suspended job": func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		s.judgesEachEdit()
	},
	"the edit was applied while the job was suspended": func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		s.apply(s.withSQL("MAX(cents)"))
		s.wait(settle)
		resumed := s.spec()
		resumed.State = flink.StateRunning
		s.isJudged(resumed, "Refused")
	},
	"the cluster is cut off": func(s *scenario) {
		s.cutOff(s.holder())
		s.wait(2 * settle)
		s.isJudged(s.withSQL("MAX(cents)"), "NotKnown")
		s.repair(s.holder())
	},
	"three at once": func(s *scenario) {
		allowing, logging := s.withEmptyState("MAX(cents)"), s.spec()
		logging.LogLevels = map[string]string{"com.example": "DEBUG"}
		var all sync.WaitGroup
		for verdict, spec := range map[string]flink.Spec{"Refused": s.withSQL("MAX(cents)"), "LosesState": allowing, "KeepsState": logging} {
			manifest := s.manifest(jobName, spec)
			all.Go(func() {
				out, code := s.world.Command(s.t.Context(), manifest, strings.Fields(requireState)...)
				s.hasVerdict(out, code, verdict)
			})
		}
		all.Wait()
	},
	"the comment has the user's text only as code": func(s *scenario) {
		out, _ := s.withFile("diff -o markdown -f -", jobName, s.withSQL("'\n```\n@team <img>'"))
		s.printed("diff -o markdown", out, "| `default/clicks` | **not known** | yes |", "\n````text\n", "\n````\n")
	},
	"other commands print JSON": func(s *scenario) {
		for command, want := range map[string]string{
			"why clicks": `"headline"`, "describe job clicks": `"timeline"`, "describe cluster north": `"agentVersion"`, "top jobs": `"state": "Running"`, "top clusters": `"jobs"`,
		} {
			if out, code := s.run("%s -o json", command); code != 0 || !json.Valid([]byte(out)) || !strings.Contains(out, want) {
				s.t.Errorf("%s -o json exits with %d, and lacks %s:\n%s", command, code, want, out)
			}
		}
	},
}

func TestTheCheckOfAPullRequest(t *testing.T) {
	t.Parallel()
	for name, steps := range pullRequests {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) { s.runsSQL("SUM(cents)"); steps(s); s.deleteJob() }).check(t)
		})
	}
}
