//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/hub"
)

func newDatabase(t *testing.T, server *postgres.Server) string {
	t.Helper()
	url, err := server.NewDatabase(t.Context())
	framework.Must(t, err)
	return url
}

// leaderOf waits until one replica has the streams of both agents.
func leaderOf(t *testing.T, replicas [2]*host.Replica) (leader, standby *host.Replica) {
	t.Helper()
	framework.Eventually(t, "a leader with both agents", func(ctx context.Context) error {
		i := slices.IndexFunc(replicas[:], func(r *host.Replica) bool { return r.Shows(ctx, "waterwheel_hub_sessions 2") })
		if i >= 0 {
			leader, standby = replicas[i], replicas[1-i]
		}
		return framework.Unless(i >= 0, nil, "there is none")
	})
	return leader, standby
}

// writers start a command that creates a tenant every 250 ms.
type writers struct {
	mu     sync.Mutex
	acked  []string
	newest time.Time // when the newest of these commands was started
}

func startWriters(t *testing.T, client framework.Client) (w *writers, stop func()) {
	t.Helper()
	w, client.Log = new(writers), nil
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	all.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			all.Go(func() {
				name, began := fmt.Sprintf("t%d", n), time.Now()
				if _, err := client.Run(ctx, "", "tenant", "create", name); err == nil {
					w.mu.Lock()
					defer w.mu.Unlock()
					if w.acked = append(w.acked, name); began.After(w.newest) {
						w.newest = began
					}
				}
			})
			<-time.After(250 * time.Millisecond)
		}
	})
	return w, framework.Undo(t, func() { cancel(); all.Wait() })
}

func (w *writers) wroteAfter(at time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.newest.After(at)
}

// awaitSuccessor returns how long after a fault a write was acknowledged, and both agents were connected.
func awaitSuccessor(t *testing.T, w *writers, successor *host.Replica) (writes, agents time.Duration) {
	t.Helper()
	for fault := time.Now(); writes == 0 || agents == 0; framework.Pause(t, 100*time.Millisecond) {
		if writes == 0 && w.wroteAfter(fault) && successor.Shows(t.Context(), "waterwheel_hub_leader 1") {
			writes = time.Since(fault)
		}
		if agents == 0 && successor.Shows(t.Context(), "waterwheel_hub_sessions 2") {
			agents = time.Since(fault)
		}
		if time.Since(fault) > framework.Timeout {
			t.Fatalf("no successor: writes after %s, agents after %s", writes, agents)
		}
	}
	return writes, agents
}

// The test logs the times; it does not judge them.
func TestReplicasTakeOverFromKilledAndFrozenLeaders(t *testing.T) {
	env := setup(t)
	job := env.NewJob("replicas").Start(t)
	replicas := host.MoveHubToDatabase(t, env, newDatabase(t, postgres.Start(t)))
	leaderOf(t, replicas)
	job.WaitReported(t)
	w, stop := startWriters(t, env.Client)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], "--wait=false")
	times := map[string][]time.Duration{}
	for round := range byLength(4, 50) {
		leader, standby := leaderOf(t, replicas)
		fault := []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP}[round%2]
		leader.Signal(t, fault)
		writes, agents := awaitSuccessor(t, w, standby)
		for what, took := range map[string]time.Duration{"writes": writes, "agents": agents} {
			row := fmt.Sprintf("%s, %s", fault, what)
			times[row] = append(times[row], took.Round(100*time.Millisecond))
		}
		if fault == syscall.SIGSTOP {
			leader.Signal(t, syscall.SIGCONT)
			framework.Eventually(t, "the woken leader to stand by", func(ctx context.Context) error {
				return framework.Unless(leader.Shows(ctx, "waterwheel_hub_leader 0"), nil, "it leads")
			})
		} else if leader.Wait() != nil {
			leader.Start(t)
		}
	}
	stop()
	for row, took := range times {
		slices.Sort(took)
		t.Logf("%s again after %s (median), %s (longest) in %d rounds", row, took[len(took)/2], took[len(took)-1], len(took))
	}
	tenants := strings.Fields(env.Run(t, "get", "tenants"))
	if lost := slices.DeleteFunc(slices.Clone(w.acked), func(name string) bool { return slices.Contains(tenants, name) }); len(lost) > 0 {
		t.Errorf("acknowledged and lost: %v", lost)
	}
	t.Logf("%d writes were acknowledged", len(w.acked))
	waitMoved(t, job, env.Clusters[1])
	job.CheckLedger(t)
}

func TestReplicasLeaveJobsAloneWhileTheDatabaseIsAwayOrRestored(t *testing.T) {
	env, server := setup(t), postgres.Start(t)
	replicas := host.MoveHubToDatabase(t, env, newDatabase(t, server))
	leaderOf(t, replicas)
	backup := filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	job := env.NewJob("replicas").Start(t)
	before := job.Flink(t)

	start := server.Stop(t)
	framework.Eventually(t, "the reason in the answer", func(ctx context.Context) error {
		_, err := env.Client.Run(ctx, "", "tenant", "create", "during")
		return framework.Unless(err != nil && strings.Contains(err.Error(), "exit status 6: error: the hub cannot reach its database"), nil, "%v", err)
	})
	start()
	leaderOf(t, replicas)
	env.Run(t, "tenant", "create", "after")

	for _, r := range replicas {
		r.Signal(t, syscall.SIGTERM)
		framework.Must(t, r.Wait())
	}
	cfg, err := hub.LoadConfig(replicas[0].Config)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(cfg.Database.URLFile, []byte(newDatabase(t, server)), 0o600))
	replicas[0].Run(t, "restore", backup)
	for _, r := range replicas {
		r.Start(t)
	}
	leaderOf(t, replicas)
	job.WaitReported(t)
	job.CheckUndisturbed(t, before, 5*time.Second)
}

// rememberDatabase returns a function that takes back all later commits, as the promotion of an asynchronous standby does.
func rememberDatabase(t *testing.T, server *postgres.Server, url string) (setBack func()) {
	t.Helper()
	run := func(sql string) {
		_, err := server.QueryIn(t.Context(), path.Base(url), sql)
		framework.Must(t, err)
	}
	run(`SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; DROP TABLE IF EXISTS old_hub, old_rows;
		CREATE TABLE old_hub AS TABLE waterwheel_hub; CREATE TABLE old_rows AS TABLE waterwheel_rows`)
	return func() {
		run(`DELETE FROM waterwheel_hub; DELETE FROM waterwheel_rows; INSERT INTO waterwheel_hub TABLE old_hub; INSERT INTO waterwheel_rows TABLE old_rows`)
	}
}

func waitRecover(t *testing.T, env *framework.Env, words ...string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("recover to say %q", words), func(ctx context.Context) error {
		out, err := env.Client.Run(ctx, "", "recover")
		return framework.Unless(!slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(out, w) }), err, "%s", out)
	})
}

func suspendedJob(name, cluster string) string {
	return fmt.Sprintf(`{"apiVersion":"waterwheel.dev/v1","kind":"Job","metadata":{"name":%q},
			"spec":{"cluster":%q,"flinkVersion":"2.3","state":"suspended","jar":{"uri":"local:///opt/flink/usrlib/never-started.jar"}}}`, name, cluster)
}

func TestReplicasSayThatTheDatabaseLostCommits(t *testing.T) {
	env, server := setup(t), postgres.Start(t)
	url, away, present := newDatabase(t, server), env.Clusters[0], env.Clusters[1]
	replicas := host.MoveHubToDatabase(t, env, url)
	leaderOf(t, replicas)
	deliver := func(name, cluster string) {
		env.RunWith(t, suspendedJob(name, cluster), "apply", "-f", "-", "--wait")
	}

	// No replica survives, so only an agent can tell.
	setBack := rememberDatabase(t, server, url)
	deliver("twice", away)
	deliver("proof", present)
	thaw := env.Freeze(t, away)
	for _, r := range replicas {
		r.Signal(t, syscall.SIGKILL)
		_ = r.Wait() // it was killed
	}
	setBack()
	for _, r := range replicas {
		r.Start(t)
	}
	waitRecover(t, env, "cluster/"+away+": unconfirmed", "an agent had newer ones", "revoked tokens and admins work again")
	env.RunFails(t, "recover skip "+away, suspendedJob("twice", present), "apply", "-f", "-")
	thaw()
	waitRecover(t, env, "Nothing to settle")
	env.Run(t, "get", "job", "twice")

	// The replicas survive, with the revocation and the cordon in their memory.
	env.Run(t, "token", "create", "leaked", "--role", "viewer")
	setBack = rememberDatabase(t, server, url)
	env.Run(t, "token", "revoke", "leaked")
	env.Run(t, "cordon", away)
	setBack()
	waitRecover(t, env, "Nothing to settle", "its database lacked commits", "It has kept the revocations")
	framework.Eventually(t, "the revocation and the cordon", func(ctx context.Context) error {
		tokens, listed := env.Client.Run(ctx, "", "token", "list")
		clusters, err := env.Client.Run(ctx, "", "get", "clusters")
		kept := !strings.Contains(tokens, "leaked") && strings.Contains(strings.ToLower(clusters), "cordoned")
		return framework.Unless(kept, errors.Join(listed, err), "%s%s", tokens, clusters)
	})
}
