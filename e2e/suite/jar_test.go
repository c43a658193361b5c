//go:build e2e && !kind

package suite

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// serveJar serves the ledger job on loopback, so many times.
func serveJar(t *testing.T, times int32) (url, sum string) {
	content, sum := ledgerJar(t)
	var served atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if served.Add(1) > times {
			http.Error(w, "it was fetched before", http.StatusGone)
			return
		}
		w.Write(content)
	}))
	t.Cleanup(server.Close)
	return server.URL + "/ledger.jar", sum
}

// brokenSpecs are edits with which no job can start, by the cause that the status must name.
func brokenSpecs(t *testing.T, env *framework.Env) map[string]func(*framework.Spec) {
	url, sum := serveJar(t, math.MaxInt32)
	nowhere := fmt.Sprintf("  startFrom: {snapshot: %q}", env.Output+"/savepoint-nowhere")
	return map[string]func(*framework.Spec){
		"com.example.Missing":   func(s *framework.Spec) { s.Class = "com.example.Missing" },
		"no-such.jar":           func(s *framework.Spec) { s.Jar = env.Output + "/no-such.jar" },
		"has the sha256 " + sum: func(s *framework.Spec) { s.Jar, s.SHA256 = url, strings.Repeat("0", 64) },
		"savepoint-nowhere":     func(s *framework.Spec) { s.Extra = nowhere },
	}
}

func TestBrokenJobFailsWithItsCause(t *testing.T) {
	env := setup(t)
	for cause, edit := range brokenSpecs(t, env) {
		job := env.NewJob("broken")
		edit(&job.Spec)
		job.Apply(t)
		job.Wait(t, "impossible to start", func(o framework.Object) bool { return o.Status.Situation == "StartImpossible" })
		job.WaitStopped(t, "Failed")
		job.WaitWhy(t, cause)
	}
}

func TestUpgradeToABrokenSpecLeavesTheJobAlone(t *testing.T) {
	env := setup(t)
	job := env.NewJob("refused").Start(t)
	before, good := job.WaitCheckpoint(t), job.Spec
	for cause, edit := range brokenSpecs(t, env) {
		job.Spec.Rescale()
		edit(&job.Spec)
		job.Apply(t)
		waitRefused(t, job, cause)
		job.CheckUndisturbed(t, before, 0)
		job.Spec = good
	}
	job.Apply(t)
	job.WaitReady(t)
	job.CheckUndisturbed(t, before, 0)
}

func TestRecoveryNeedsNoSecondDownload(t *testing.T) {
	job := setup(t).NewJob("downloaded")
	job.Spec.Jar, job.Spec.SHA256 = serveJar(t, 1)
	before := job.Start(t).WaitCheckpoint(t)
	job.Kill(t, framework.AllRoles, 2)
	job.WaitRecovered(t, before)
	job.CheckLedger(t)
}
