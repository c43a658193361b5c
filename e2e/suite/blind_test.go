//go:build e2e && !kind

package suite

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/blind"
)

var namedRounds = flag.String("play", "",
	"in place of drawn ones: rounds of TestBlind, such as 'edit move+missing-small restart+KEY=VALUE', or events of TestSoak, such as 'sql:edit jar:move'; "+
		"or one job of TestPairs, such as 'sql delay from-changes skip move replay'")

// No stop that Waterwheel chooses costs a row or a key, whichever file is damaged and whichever option of Flink changes.
func TestBlind(t *testing.T) {
	t.Parallel()
	var all []blind.Round
	for name := range strings.FieldsSeq(*namedRounds) {
		r, err := blind.ParseRound(name)
		framework.Must(t, err)
		all = append(all, r)
	}
	var failed []string
	next := 0
	playWithFreshJob := func(t *testing.T) {
		j := startBlindJob(t)
		if all == nil {
			all = drawRounds(t, j)
		}
		for next < len(all) && !j.waived {
			next++
			j.play(t, next-1, all[next-1])
		}
	}
	for all == nil || next < len(all) {
		first := next
		ok := t.Run(fmt.Sprintf("from-round-%d", first), playWithFreshJob)
		if next == first {
			t.Errorf("no job started for round %d", first)
			break
		}
		if !ok {
			failed = append(failed, fmt.Sprintf("to repeat round %d: -play '%s'", next-1, all[next-1]))
		}
	}
	t.Logf("Flink %s: %d of %d rounds played, %d failed\n%s", flinkVersion, next, len(all), len(failed), strings.Join(failed, "\n"))
}

// drawRounds puts the rounds of the seed between two plain edits, which must switch at a checkpoint.
func drawRounds(t *testing.T, j *blindJob) []blind.Round {
	count := byLength(2, 60)
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "rounds" {
			count = *rounds
		}
	})
	options, err := blind.ReadOptions(t.Context(), flinkLib, j.configuration(t))
	framework.Must(t, err)
	t.Logf("seed %d draws %d rounds from %d options", *seed, count, len(options))
	all := []blind.Round{{Event: blind.Edit}}
	for i := range count {
		all = append(all, blind.Draw(*seed, i+1, options))
	}
	return append(all, blind.Round{Event: blind.Edit})
}

// play logs one line, also if the round ends the test.
func (j *blindJob) play(t *testing.T, number int, r blind.Round) {
	began, parallelism := time.Now(), j.version.parallelism
	j.steps = nil
	defer func() {
		verdict := "ok"
		if t.Failed() {
			verdict = "FAILED"
		} else if j.waived {
			verdict = "waived"
		}
		t.Logf("round %d  %s  at parallelism %d  %s  [%s]  %.0f s",
			number, r, parallelism, verdict, strings.Join(j.steps, "; "), time.Since(began).Seconds())
	}()
	j.waitLarge(t)
	if r.Setting.Key != "" {
		j.playSetting(t, r)
		return
	}
	if r.Event == blind.Rollback {
		j.playPlain(t, blind.Edit) // gives the job a version to return to
	}
	if r.Damage != "" {
		j.playDamage(t, r)
	} else {
		j.playPlain(t, r.Event)
	}
}

func (j *blindJob) playPlain(t *testing.T, event blind.Event) {
	if j.cause(t, event) != stepDone {
		t.Fatalf("the %s was not carried out, although nothing is damaged or changed", event)
	}
	if way := j.way(t); event == blind.Edit && way != atCheckpoint {
		t.Fatalf("a plain edit took a %s, so the rounds do not test the switch at a checkpoint", way)
	}
}

func (j *blindJob) playDamage(t *testing.T, r blind.Round) {
	before := j.version
	previous, number := j.checkpointAfter(t, 0)
	newest, _ := j.checkpointAfter(t, number)
	file, err := r.Damage.Inflict(j.env.Path(t, j.env.StateRoot), previous, newest)
	framework.Must(t, err)
	fmt.Fprintf(j.env.Client.Log, "damage %s: %s\n", r.Damage, file.Path)

	outcome := j.cause(t, r.Event)
	if outcome == stepReturned {
		t.Fatal("the job was stopped, and a good version could not start")
	}
	if newest, _ = j.checkpointAfter(t, 0); newest.Needs(file.Path) {
		if outcome != stepRefused {
			t.Fatalf("the job was stopped, and its checkpoints still need the damaged file %s", file.Path)
		}
		framework.Must(t, file.Repair())
	}
	if outcome != stepDone {
		j.takeBack(t, before)
	}
}

func (j *blindJob) playSetting(t *testing.T, r blind.Round) {
	before, first := j.version, blind.Edit
	if r.Event == blind.Move {
		first = blind.Move // one manifest has the option and the other cluster
	}
	j.version.setting = r.Setting
	outcome := j.cause(t, first)
	if outcome == stepDone && r.Event != first {
		before = j.version
		outcome = j.cause(t, r.Event)
	}
	if outcome == stepDone {
		before = j.version
	}
	before.setting = blind.Setting{}
	if isBack := outcome == stepDone && j.version == before; !isBack && !j.waived {
		j.takeBack(t, before)
	}
}
