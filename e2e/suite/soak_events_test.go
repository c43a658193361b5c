//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/soak"
)

const (
	// soakOutage is longer than four checkpoints, and than an agent takes to notice a silent hub.
	soakOutage = 45 * time.Second
	// defaultInterval is that of the checkpoints of both jobs.
	defaultInterval = 10 * time.Second
	// seekReach is the most records of a partition that a seek passes.
	seekReach = 500
)

var soakEvents = map[soak.Kind]func(*soakScene, *testing.T, *tally){
	soak.Edit:            (*soakScene).edit,
	soak.BadEdit:         (*soakScene).badEdit,
	soak.Rollback:        (*soakScene).rollback,
	soak.Move:            (*soakScene).move,
	soak.SeekBack:        (*soakScene).seekBack,
	soak.SeekAhead:       (*soakScene).seekAhead,
	soak.SeekSkip:        (*soakScene).seekSkip,
	soak.KillJobManager:  (*soakScene).killJobManager,
	soak.KillTaskManager: (*soakScene).killTaskManager,
	soak.KillInRest:      (*soakScene).killInRest,
	soak.KillHub:         (*soakScene).killHub,
	soak.KillAgent:       (*soakScene).killAgent,
	soak.HubOutage:       (*soakScene).hubOutage,
	soak.S3Outage:        (*soakScene).s3Outage,
	soak.StateOutage:     (*soakScene).stateOutage,
}

// settle keeps the next fault from being held against the last edit.
func (j *tally) settle(t *testing.T) framework.FlinkJob {
	j.Wait(t, "settled", func(o framework.Object) bool {
		return slices.Contains(o.Status.SettledGenerations, o.Metadata.Generation)
	})
	return j.Flink(t)
}

func (*soakScene) edit(t *testing.T, j *tally) { j.edit(t) }

func (s *soakScene) badEdit(t *testing.T, j *tally) {
	j.settle(t)
	good := j.Status.Run
	j.apply(t, -int(j.Metadata.Generation))
	j.Wait(t, "back at the version before", func(o framework.Object) bool {
		return o.Status.Situation == "PreflightRefused" && o.Status.State == "Running" && o.Status.Run > good+1
	})
	s.env.Run(t, "rollback", j.Name)
}

func (s *soakScene) rollback(t *testing.T, j *tally) {
	if j.earlier == nil {
		j.edit(t)
	}
	to := *j.earlier
	j.change(t, to.version, func() { s.env.Run(t, "rollback", j.Name, "--to", fmt.Sprint(to.generation)) })
}

func (s *soakScene) move(t *testing.T, j *tally) {
	from := j.Spec.Cluster
	j.Spec.Cluster = s.env.Clusters[1-slices.Index(s.env.Clusters[:], from)]
	s.env.Run(t, "move", j.Name, "--to", j.Spec.Cluster, timeout)
	j.WaitNewRun(t)
	j.WaitProcesses(t, from, 0)
}

// position is the partition and the offset of a record.
func position(n int64) string { return fmt.Sprintf("%d:%d", n%kafka.Partitions, n/kafka.Partitions) }

// drawSeek returns the next record of some partition, and how many records a seek passes there.
func (s *soakScene) drawSeek(j *tally) (next, count int64) {
	return j.sent + s.random.Int64N(kafka.Partitions), 2 + s.random.Int64N(seekReach-2)
}

// seekBack holds the input, so that the account knows where the job stands without asking the product.
func (s *soakScene) seekBack(t *testing.T, j *tally) {
	defer j.hold(t)()
	j.WaitReportedCheckpoint(t) // the command counts from there
	next, count := s.drawSeek(j)
	first := next - count*kafka.Partitions
	for n := first; n < next; n += kafka.Partitions {
		j.account.Expect(n)
	}
	says(t, s.env.Run(t, "seek", j.Name, "--to", position(first), timeout), fmt.Sprintf(" %d records counted again", count))
}

func (s *soakScene) seekAhead(t *testing.T, j *tally) {
	defer j.hold(t)()
	next, count := s.drawSeek(j)
	var skipped []int64
	for i := range count {
		skipped = append(skipped, next+i*kafka.Partitions)
	}
	says(t, s.seekOver(t, j, skipped, "--to", position(next+count*kafka.Partitions)), fmt.Sprintf(" %d records skipped", count))
}

func (s *soakScene) seekSkip(t *testing.T, j *tally) {
	defer j.hold(t)()
	next, count := s.drawSeek(j)
	s.seekOver(t, j, []int64{next + count}, "--skip", j.Name+":"+position(next+count))
}

// seekOver suspends the job, since a running one would read the records before a seek can name them.
func (s *soakScene) seekOver(t *testing.T, j *tally, skipped []int64, flag, value string) (printed string) {
	s.env.Run(t, "suspend", j.Name, "--wait", timeout)
	j.send(t, seekReach*kafka.Partitions, skipped...)
	printed = s.env.Run(t, "seek", j.Name, flag, value, timeout)
	s.env.Run(t, "resume", j.Name, "--wait", timeout)
	return printed
}

func (*soakScene) killJobManager(t *testing.T, j *tally) {
	before := j.settle(t)
	j.Kill(t, framework.JobManager, 1)
	j.WaitRecovered(t, before)
}

func (*soakScene) killTaskManager(t *testing.T, j *tally) {
	before := j.settle(t)
	j.Kill(t, framework.TaskManager, 1)
	j.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores })
}

func (s *soakScene) killInRest(t *testing.T, j *tally) {
	defer j.hold(t)()
	j.settle(t)
	j.WaitRest(t, defaultInterval)
	s.killTaskManager(t, j)
}

func (s *soakScene) killHub(t *testing.T, _ *tally) {
	s.env.KillHub(t)
	s.waitConnected(t)
}

func (s *soakScene) killAgent(t *testing.T, j *tally) {
	s.env.KillAgent(t, j.Spec.Cluster)
	j.WaitReported(t)
}

// hubOutage freezes the hub, which so keeps its memory. The jobs must write meanwhile.
func (s *soakScene) hubOutage(t *testing.T, _ *tally) {
	hub := onlyProcess(t, s.dev.Hub)
	framework.Must(t, unix.Kill(hub, unix.SIGSTOP))
	thaw := framework.Undo(t, func() { framework.Must(t, unix.Kill(hub, unix.SIGCONT)) })
	framework.Pause(t, soakOutage)
	for _, j := range s.jobs {
		j.catchUp(t)
	}
	thaw()
	s.waitConnected(t)
}

// waitConnected also waits for a cluster without a job: the next event may be a move.
func (s *soakScene) waitConnected(t *testing.T) {
	for _, cluster := range s.env.Clusters {
		framework.Eventually(t, "a connection of "+cluster, func(ctx context.Context) error {
			view, err := s.env.AgentView(ctx, cluster)
			return framework.Unless(view.Hub.State == "connected", err, "the hub is %s", view.Hub.State)
		})
	}
}

func (s *soakScene) s3Outage(t *testing.T, _ *tally) {
	s.jobs[soak.Jar].settle(t)
	framework.Must(t, s.s3.Unreachable(t.Context()))
	framework.Pause(t, soakOutage)
	framework.Must(t, s.s3.Reachable(t.Context()))
}

// stateOutage can end the run, so the other job is spared: its Flink has to grow old.
func (*soakScene) stateOutage(t *testing.T, j *tally) {
	j.settle(t)
	j.bucket.Stop()
	framework.Pause(t, soakOutage)
	j.bucket.Resume(t)
}
