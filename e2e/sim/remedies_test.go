package sim_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/summary"
)

var (
	command     = regexp.MustCompile("`waterwheel ([^`]+)`")
	advisesEdit = regexp.MustCompile(`(?i)(change|set) (the spec|flinkVersion)|allowNonRestoredState`)
	likeliest   = regexp.MustCompile(`(?:for good, continue from|likeliest first:) (\S+:/\S+)`)
	lastSeen    = regexp.MustCompile(`the last one seen is (\S+:/\S+)`)
	// Giving up the job, a request or all state is no way out, and nor is a command with a blank that the user cannot fill.
	noRemedy = regexp.MustCompile(`^delete |^withdraw |--empty|PATH|CLUSTER|GENERATION`)
)

// remedies are the commands that a text advises, filled in as a user would.
func (s *scenario) remedies(text string) (lines []string) {
	path := "PATH"
	if named := lastSeen.FindStringSubmatch(text); named != nil { // for want of one that the good version can take as it is
		path = strings.TrimRight(named[1], ".,")
	}
	for _, f := range slices.Backward(s.filesOfAllUIDs()) {
		if sim.RestoreError(s.good[0], f) == nil {
			path = f.Path
		}
	}
	if named := likeliest.FindStringSubmatch(text); named != nil {
		path = strings.TrimRight(named[1], ".,")
		s.judgeAdvised(path)
	}
	generation := fmt.Sprint(s.goodGeneration)
	if isLostByRestore := s.wasRestored && s.goodGeneration > s.job.GetMetadata().GetGeneration(); isLostByRestore {
		generation = "GENERATION" // `history` does not list it
	}
	fill := strings.NewReplacer("PATH", path, "CLUSTER", s.spareCluster(), "GENERATION", generation)
	for _, m := range command.FindAllStringSubmatch(text, -1) {
		line := fill.Replace(m[1])
		if !strings.Contains(line, " ") {
			line += " " + jobName
		}
		down := s.away(s.holder()) && time.Since(s.awaySince[s.holder()]) > time.Minute
		if !noRemedy.MatchString(line) && (down || !strings.HasPrefix(line, "failover")) {
			lines = append(lines, line)
		}
	}
	return lines
}

// judgeAdvised wants the snapshot that a failover names first to be the newest committed one, or what a restart has named. Otherwise
// the user's obedience would excuse a loss. A failover leaves out one that is gone, or that the job could not start from.
func (s *scenario) judgeAdvised(path string) {
	var newest sim.File
	s.oracle.with(func() { newest = s.oracle.newest(anyTerm) })
	advised := s.storage.Files(path)
	isUsable := len(s.storage.Files(newest.Path)) > 0 && s.takesState(s.spec()) && s.takesState(s.file)
	wasNamed := len(s.requests(func(r *request) bool { return flink.SamePath(r.path, path) })) > 0
	if isUsable && !wasNamed && len(advised) > 0 {
		s.oracle.with(func() {
			if advised[0].Run = s.oracle.counted(advised[0].Run); compareFiles(advised[0], newest) < 0 {
				s.oracle.breaks(newestState, "the advice is %s, and the newest state is %s", path, newest.Path)
			}
		})
	}
}

// spareCluster is a working cluster that has no part in the job's move.
func (s *scenario) spareCluster() string {
	move := s.job.GetStatus().GetMove()
	for _, name := range clusterNames {
		if name != move.GetFrom() && name != move.GetTo() && s.connected(name) {
			return name
		}
	}
	return "CLUSTER"
}

// obey runs a command that a text advises. It must be accepted, at the latest after what its own refusal advises.
func (s *scenario) obey(remedy, text string) {
	if remedy == "apply -f FILE" || remedy == "edit "+jobName {
		s.setBack(text)
		return
	}
	if remedy == setPassword {
		if _, code := s.setPassword(); code != 0 {
			s.breaks(wayOut, "the advice `waterwheel %s` is refused", remedy)
		}
		return
	}
	out, code := s.run("%s", remedy)
	switch first := command.FindStringSubmatch(out); {
	case code == 0, strings.Contains(out, "try again"):
	case strings.Contains(out, "nothing was done: add --confirm-it-is-down") && !strings.Contains(remedy, "--confirm"): // it asked for the plan
	case strings.Contains(out, "is over, not open") && !s.isStillAdvised(remedy): // the request has ended since the advice
	case first != nil && strings.HasPrefix(first[1], "uncordon"):
		s.obey(first[1], out)
		s.obey(remedy, text)
	default:
		s.breaks(wayOut, "the advice `waterwheel %s` is refused", remedy)
	}
}

func (s *scenario) isStillAdvised(remedy string) bool {
	why, _ := s.run("why clicks")
	return strings.Contains(why, remedy)
}

// setBack applies the last good program, with the consent that a text asks for.
func (s *scenario) setBack(text string) { s.setBackTo(s.good[0], text) }

func (s *scenario) setBackTo(good flink.Spec, text string) {
	change := func(spec *flink.Spec) {
		onThisFlink := good
		onThisFlink.FlinkVersion = spec.FlinkVersion
		hasAllowed := spec.AllowNonRestoredState && version(*spec) == version(onThisFlink) // a version can need this and a stateChange
		leaveSQL(spec)
		spec.Jar, spec.SQL, spec.AllowNonRestoredState = good.Jar, good.SQL, hasAllowed || strings.Contains(text, "allowNonRestoredState")
		if flink.Newer(good.FlinkVersion, spec.FlinkVersion) {
			spec.FlinkVersion, spec.AllowMajorUpgrade = good.FlinkVersion, true
		} else if strings.Contains(text, "cannot read the state of Flink 2.3") {
			spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true
		}
	}
	wasMoving := summary.Moving(s.job.GetStatus()) && !s.isLost()
	out, code := s.edit(change)
	if code != 0 && strings.Contains(out, "wait until it is there") && !wasMoving { // Git has begun a move since the advice
		s.until(func() bool { return !summary.Moving(s.job.GetStatus()) })
		_, code = s.edit(change)
	}
	if code != 0 && strings.Contains(out, "run `waterwheel move clicks --to CLUSTER`") {
		s.obey("move clicks --to "+s.spareCluster(), out)
		_, code = s.edit(change)
	}
	if code != 0 {
		s.breaks(wayOut, "the advice to change the spec is refused")
	}
}

// askWhy does any one thing that `why` advises.
func (s *scenario) askWhy() {
	why, _ := s.run("why clicks")
	if lines := s.remedies(why); len(lines) > 0 {
		s.obey(pick(s, lines...), why)
	}
}

// triesInTurn is how often a user takes the remedies in their order. Afterwards the one that answers the cause comes first.
const triesInTurn = 6

// triesForTwoRefusals are a consent, the remedy for the other refusal, and the consent again.
const triesForTwoRefusals = 3

// answersCause reports whether a remedy is a consent, which must be given again after another refusal, or names the snapshot that the
// cause asks for, or replaces one that is not there. A failover that waits searches anew at a plain restart.
func answersCause(remedy, why string) bool {
	isGone := strings.Contains(strings.ToLower(why), "the snapshot to start from is not there")
	findsAnother := strings.HasPrefix(remedy, "restart "+jobName+" --from")
	if asksForSnapshot := (likeliest.MatchString(why) || lastSeen.MatchString(why)) && !isGone; asksForSnapshot && findsAnother {
		return true
	}
	if likeliest.MatchString(why) {
		findsAnother = remedy == "restart "+jobName
	}
	return strings.HasPrefix(remedy, "allow-change") || isGone && findsAnother
}

// followRemedy does what `why` advises, at each try its next command. It reports whether there is any advice.
func (s *scenario) followRemedy(try int) bool {
	why, _ := s.run("why clicks")
	lines, edits := s.remedies(why), advisesEdit.MatchString(why)
	before := s.spec()
	if edits {
		s.setBack(why)
	}
	if len(lines) > 0 {
		line := lines[try%len(lines)]
		if i := slices.IndexFunc(lines, func(l string) bool { return answersCause(l, why) }); i >= 0 && try >= triesInTurn {
			line = lines[i]
		}
		answersRefusal := line == "rollback "+jobName || strings.HasPrefix(line, "allow-change")
		if isDoneByEdit := answersRefusal && !flink.SameRun(before, s.spec()); !isDoneByEdit {
			s.obey(line, why)
		}
	}
	return edits || len(lines) > 0
}
