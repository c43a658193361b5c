package framework

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// restsAfter is longer than a job with the default interval needs for its next checkpoint, unless its checkpoints rest.
const restsAfter = 15 * time.Second

// waker asks a job for checkpoints once a test has waited long for one. It leaves a job alone whose checkpoints may not rest.
type waker struct {
	job  *Job
	next time.Time
}

func (j *Job) newWaker() *waker { return &waker{job: j, next: time.Now().Add(restsAfter)} }

// wake ignores errors, since the wait around it fails if no checkpoint comes.
func (w *waker) wake(ctx context.Context) {
	if time.Now().Before(w.next) {
		return
	}
	w.next = time.Now().Add(2 * time.Second)
	j := w.job
	if _, rules, _ := j.Speed(ctx); !slices.Contains(rules, "rest") {
		return
	}
	address := j.Status.Links.FlinkUI + "/jobs/" + j.Status.Flink.JobID + "/checkpoints"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, strings.NewReader("{}"))
	if err != nil {
		return
	}
	if answer, err := j.env.FlinkClient(j.Spec.Cluster).Do(request); err == nil {
		_ = answer.Body.Close()
	}
}

// WaitRest waits until a running job has completed no checkpoint for over two of its intervals, and returns what Flink says then.
func (j *Job) WaitRest(t *testing.T, interval time.Duration) (last FlinkJob) {
	t.Helper()
	since := time.Now()
	Eventually(t, "the rest of "+j.Name, func(ctx context.Context) error {
		f, err := ReadFlink(ctx, j.env.FlinkClient(j.Spec.Cluster), j.Status)
		if err != nil || !f.Running || f.Checkpoints == 0 || f.Latest != last.Latest {
			since = time.Now()
		}
		last = f
		return Unless(time.Since(since) > interval*5/2, err, "Flink says %+v", f)
	})
	return last
}
