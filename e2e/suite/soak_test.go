//go:build e2e && !kind

package suite

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/storage"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/soak"
)

const (
	fullSoak     = 2 * time.Hour
	soakStateMiB = 128 // of each job: twice the size from which a state counts as large
)

var soakLength = flag.Duration("soak", fullSoak, "over how long TestSoak spreads its events")

// Two jobs with the defaults and a large state read Kafka for hours, through an event every two minutes. The SQL job writes to
// Kafka, and the jar to S3. Their state is in buckets with versions. Each has a MinIO of its own, so an outage spares the other.
//
// After each event, both jobs are Ready and have written exactly the rows that they owe. No figure of memory or storage grows.
// In a soak of less than two hours, that may stay "not known".
//
//	go test -tags e2e ./e2e/suite -v -timeout 3h -run TestSoak -seed 7
//	go test -tags e2e ./e2e/suite -v -timeout 1h -run TestSoak -play 'sql:edit jar:seek-back jar:s3-outage'
func TestSoak(t *testing.T) {
	events, err := soak.Parse(*namedRounds)
	framework.Must(t, err)
	var length time.Duration // named events follow without a pause
	if events == nil {
		events, length = soak.Draw(*seed, *soakLength), *soakLength
	}
	if deadline, ok := t.Deadline(); ok && time.Until(deadline) < length*5/4 {
		t.Fatalf("-timeout is too short for -soak %s: use %s or more", length, length*3/2)
	}
	t.Logf("seed %d, %d events: %v", *seed, len(events), events)
	s := startSoak(t)
	levels, played := newSoakLevels(t, s), 0
	defer func() {
		t.Logf("Flink %s: %d of %d events passed in %s\n%s", flinkVersion, played, len(events), time.Since(s.began).Round(time.Second), levels)
	}()
	for i, event := range events {
		s.play(t, i+1, event)
		played++
		framework.Pause(t, time.Until(s.began.Add(length*time.Duration(played)/time.Duration(len(events)))))
		levels.measure(t, 2*i/len(events))
	}
	for _, j := range s.jobs {
		j.finish(t)
	}
	levels.check(t, length >= fullSoak)
}

// soakScene is what the events of TestSoak happen to.
type soakScene struct {
	env    *framework.Env
	dev    host.Dev
	s3     *storage.Server
	jobs   map[string]*tally
	random *rand.Rand
	began  time.Time
}

func startSoak(t *testing.T) *soakScene {
	const output = "s3://soak/tallies"
	s3, err := storage.Start(t.Context(), storage.Options{Dir: t.TempDir(), Host: "127.0.0.1", Buckets: []string{"soak"}})
	framework.Must(t, err)
	t.Cleanup(func() { framework.Must(t, s3.Stop(context.WithoutCancel(t.Context()))) })
	outputDir, err := s3.Path(output)
	framework.Must(t, err)
	t.Setenv("OUTPUT_ACCESS_KEY", s3.Credentials().AccessKey)
	t.Setenv("OUTPUT_SECRET_KEY", s3.Credentials().SecretKey)

	env := host.New(t, bin, flinkVersion)
	broker := startKafka(t, env, kafka.Options{})
	sql, jar := newSQLTally(t, env, broker, soakStateMiB), newJarTally(t, env, broker, soakStateMiB, output, outputDir)
	jar.options = append(jar.options, "s3.bucket.soak.access.key: $(OUTPUT_ACCESS_KEY)", "s3.bucket.soak.secret.key: $(OUTPUT_SECRET_KEY)")
	for key, value := range s3.Settings() {
		jar.options = append(jar.options, fmt.Sprintf("s3.bucket.soak.%s: %q", strings.TrimPrefix(key, "s3."), value))
	}
	for _, j := range []*tally{jar, sql} {
		j.bucket = startBucket(t, env, j.Name)
		j.start(t)
		j.WaitFlink(t, "a large state", func(f framework.FlinkJob) bool { return f.StateBytes > soakStateMiB<<20*9/10 })
	}
	return &soakScene{
		env: env, dev: devOf(env), s3: s3, jobs: map[string]*tally{soak.SQL: sql, soak.Jar: jar},
		random: rand.New(rand.NewPCG(*seed, 1)), began: time.Now(),
	}
}

// play logs one line, also if the event ends the test.
func (s *soakScene) play(t *testing.T, number int, e soak.Event) {
	began, target, verdict := time.Now(), s.jobs[e.Job], "FAILED"
	defer func() {
		t.Logf("event %d at %s  %s  %s  %.0f s  run %d in %s, %d rows so far", number, began.Sub(s.began).Round(time.Second), e, verdict,
			time.Since(began).Seconds(), target.Status.Run, target.Status.Cluster, target.account.Arrived())
	}()
	bystanders := map[*tally]framework.FlinkJob{}
	for _, j := range s.jobs {
		if !s.mayRestart(e, j) {
			bystanders[j] = j.Flink(t)
		}
	}
	soakEvents[e.Kind](s, t, target)
	for _, j := range s.jobs {
		j.catchUp(t)
		if j.WaitReady(t); j.Status.Has("PossibleLoss") {
			t.Fatalf("%s has lost no row, and warns of a loss: %s", j.Name, j.Status.Message)
		}
	}
	for j, before := range bystanders {
		j.CheckUndisturbed(t, before, 0)
	}
	if t.Failed() {
		t.FailNow()
	}
	verdict = "ok"
}

func (s *soakScene) mayRestart(e soak.Event, j *tally) bool {
	switch e.Kind {
	case soak.KillHub, soak.KillAgent, soak.HubOutage:
		return false
	case soak.S3Outage:
		return j == s.jobs[soak.Jar]
	default:
		return j == s.jobs[e.Job]
	}
}
