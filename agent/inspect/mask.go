package inspect

import (
	"context"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

const (
	learnLimit = 8 * time.Second // the hub waits 13 s for an answer to begin
	maxLearned = 16              // Flinks of one job
)

// Run learns the secrets of new runs until ctx ends: a JobManager that has crashed cannot tell them, and its log is wanted most.
func (in *Inspector) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-in.fresh:
		}
		due := in.find(func(j *job) (due bool) {
			due, j.due = j.due, false
			return due
		})
		for _, j := range due {
			for _, r := range j.runs {
				silent := r
				silent.REST = flink.REST{}
				if _, enough := in.cfg.Secrets.Learn(ctx, j.uid, j.spec, silent); !enough { // a job without secrets costs nothing
					in.learn(ctx, j, flinkOf(r))
				}
			}
		}
	}
}

// learn reports whether enough is known of a job's secrets in one Flink.
func (in *Inspector) learn(ctx context.Context, j job, of flink.Run) bool {
	if slices.Contains(j.learned, of) {
		return true
	}
	var run flink.RunObserved
	for _, r := range j.runs {
		if flinkOf(r) == of {
			run = r
		}
	}
	ctx, cancel := context.WithTimeout(ctx, learnLimit)
	defer cancel()
	told, enough := in.cfg.Secrets.Learn(ctx, j.uid, j.spec, run)
	in.mu.Lock()
	defer in.mu.Unlock()
	if now := in.jobs[j.uid]; told && now != nil && !slices.Contains(now.learned, of) {
		now.learned = slices.Concat(now.learned[max(len(now.learned)+1-maxLearned, 0):], []flink.Run{of})
	}
	return enough
}

// sharers are the jobs that write to the logs of a job's Flink, with the job itself.
func (in *Inspector) sharers(j job, of flink.Run) []job {
	if of.UID == j.uid {
		return []job{j}
	}
	return in.find(func(other *job) bool { return other.shared == of.UID })
}

// mask replaces secrets in a text.
type mask func(string) string

// maskOf masks the secrets of all jobs in one Flink. It refuses if the values of some are not known.
func (in *Inspector) maskOf(ctx context.Context, j job, of flink.Run) (mask, error) {
	jobs := in.sharers(j, of)
	for _, other := range jobs {
		there := other.uid == j.uid || slices.ContainsFunc(other.runs, func(r flink.RunObserved) bool { return flinkOf(r) == of })
		if there && !in.learn(ctx, other, of) {
			return nil, refuse("job %s uses Secrets, which the agent cannot mask while the JobManager of run %s has not answered: "+
				"try again, or ask the cluster's owner for `kubectl logs`", other.name, of)
		}
	}
	return func(text string) string {
		for _, other := range jobs {
			text = in.cfg.Secrets.Mask(other.uid, text)
		}
		return secret.Mask(text)
	}, nil
}
