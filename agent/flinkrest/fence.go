package flinkrest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/speed"
)

// fence asks for a job's fence. If that has canceled the job, it is the job's cause. It may also know a newer snapshot.
func (c *Client) fence(ctx context.Context, endpoint string, job *flink.JobObserved) error {
	var a struct {
		On        bool              `json:"on"`
		Limits    []flink.Limit     `json:"limits"`
		Repeating []string          `json:"repeating"`
		Sinks     []flink.SinkLimit `json:"sinks"` // nil: an older launcher
		Outputs   []flink.Output    `json:"outputs"`
		TakenOver bool              `json:"takenOver"`
		SavedAs   string            `json:"savedAs"`

		FeaturesOff []string `json:"featuresOff"`
		Speed       string   `json:"speed"`

		Files        flink.SwitchObstacle `json:"files"`
		Reprocessing flink.SwitchObstacle `json:"reprocessing"`
		Layout       flink.StateLayout    `json:"layout"`
	}
	a.Files, a.Reprocessing = flink.SwitchOlderRun, flink.SwitchOlderRun // unless the answer has the fields
	err := c.Tool(ctx, endpoint, "FenceState", []string{job.ID}, &a)
	if errors.Is(err, ErrNoTools) {
		a.Limits, err = []flink.Limit{flink.LimitOlderRun}, nil
	}
	if err != nil {
		return err
	}
	job.Fence = flink.Fence{On: a.On, Limits: append([]flink.Limit(nil), a.Limits...), SinksChecked: a.Sinks != nil}
	job.Files, job.Fence.Reprocessing, job.Layout = a.Files.Known(), a.Reprocessing.Known(), a.Layout.Known()
	for _, s := range a.Sinks[:min(len(a.Sinks), flink.MaxRepeating)] {
		job.Fence.Sinks = append(job.Fence.Sinks, flink.SinkLimit{Name: failure.OneLine(s.Name), Limit: s.Limit})
	}
	for _, name := range a.Repeating[:min(len(a.Repeating), flink.MaxRepeating)] {
		job.Fence.Repeating = append(job.Fence.Repeating, failure.OneLine(name))
	}
	for _, o := range a.Outputs[:min(len(a.Outputs), flink.MaxOutputs)] {
		job.Fence.Outputs = append(job.Fence.Outputs, flink.Output{Name: failure.OneLine(o.Name), Writing: o.Writing.Known()})
	}
	job.FeaturesOff, job.Speed = flink.FeaturesOffOf(a.FeaturesOff).Known(), speed.Known(a.Speed)
	if a.SavedAs != "" {
		job.Latest = flink.Snapshot{Path: flink.NormalizePath(a.SavedAs), Kind: flink.KindSavepoint}
	}
	if a.TakenOver {
		job.Cause = &flink.Cause{Class: flink.FencedClass}
	}
	return nil
}

// fenceOfArchived asks the fence of a job that ended, and that Flink lists no more, as 1.20 does once its JobManager was
// elected again. The archive does not tell whether the fence ended the job. A JobManager that has started again has no fence,
// and what it answers is not about the job.
func (c *Client) fenceOfArchived(ctx context.Context, endpoint string, job *flink.JobObserved) error {
	told := *job
	told.Latest = flink.Snapshot{}
	if err := c.fence(ctx, endpoint, &told); err != nil || !told.Fence.On {
		return err
	}
	if told.Latest.IsZero() {
		told.Latest = job.Latest
	} else if !told.Cause.IsFence() {
		told.Cause = &flink.Cause{Class: flink.SavedClass}
	}
	*job = told
	return nil
}

// stopWithin is well below the time for which Fence.java expects a stop that it was told of.
const stopWithin = 20 * time.Second

// stop triggers a stop. The job's fence must announce it in the state storage, since its savepoint commits without passing a gate.
func (c *Client) stop(ctx context.Context, endpoint, jobID, triggerID string, body map[string]any) error {
	ctx, cancel := context.WithTimeout(ctx, stopWithin)
	defer cancel()
	if err := c.Tool(ctx, endpoint, "ExpectStop", []string{jobID}, new(any)); err != nil && !errors.Is(err, ErrNoTools) {
		return err
	}
	return c.savepoint(ctx, endpoint, jobID, "/stop", triggerID, body)
}

// Witness has a JobManager of one term read what the job's directory shows of an earlier one. With fence, it first writes the
// marker that ends all earlier terms. A shared Flink of an older agent cannot do either, and sees nothing.
func (c *Client) Witness(ctx context.Context, endpoint, directory string, watched, own int32, fence bool) (failover.Look, error) {
	var a struct {
		Beat       string         `json:"beat"`
		Run        int32          `json:"run"`
		Every      int64          `json:"every"`
		State      string         `json:"state"`
		Echo       bool           `json:"echo"`
		Age        int64          `json:"age"`
		LastRun    int32          `json:"lastRun"`
		Origin     string         `json:"origin"`
		Stopping   bool           `json:"stopping"`
		SamePrefix bool           `json:"samePrefix"`
		Limited    bool           `json:"limited"`
		Progress   progressAnswer `json:"progress"`

		SavedElsewhere  bool   `json:"savedElsewhere"`
		NewestElsewhere string `json:"newestElsewhere"`
		Continued       bool   `json:"continued"`
	}
	how := "watch"
	if fence {
		how = "fence"
	}
	switch err := c.tool(ctx, listLimit, endpoint, "Witness", []string{directory, fmt.Sprint(watched), fmt.Sprint(own), how}, &a); {
	case errors.Is(err, ErrNoTools):
		return failover.Look{}, nil
	case err != nil:
		return failover.Look{}, err
	}
	l := failover.Look{
		Beat: a.Beat, BeatRun: a.Run, Every: time.Duration(a.Every) * time.Millisecond, Age: time.Duration(a.Age) * time.Millisecond,
		Echo: a.Echo, LastRun: a.LastRun, Marked: fence, Stopping: a.Stopping, SamePrefix: a.SamePrefix,
		Limited: a.Limited, Progress: a.Progress.parsed(), SavedElsewhere: a.SavedElsewhere, Continued: a.Continued,
	}
	// Programs can write to the storage, and these three reach the hub as they are.
	switch a.State {
	case flink.BeatRunning, flink.BeatStopped, flink.BeatEnded, flink.BeatFinished:
		l.State = a.State
	}
	switch origin := flink.AddressOf(a.Origin).String(); {
	case flink.IsNothing(origin):
		l.Origin = flink.FromNothing
	case origin != "" && len(flink.ValidateSnapshot("", origin)) == 0:
		l.Origin = origin
	}
	if newest := flink.AddressOf(a.NewestElsewhere).String(); newest != "" && len(flink.ValidateSnapshot("", newest)) == 0 {
		l.NewestElsewhere = newest
	}
	return l, nil
}

// progressAnswer is the part of a heartbeat that Progress.java writes. Times are in milliseconds.
type progressAnswer struct {
	Tasks           string `json:"tasks"`
	TasksFor        int64  `json:"tasksFor"`
	SinceCheckpoint int64  `json:"sinceCheckpoint"`
	CheckpointEvery int64  `json:"checkpointEvery"`
}

func (a progressAnswer) parsed() flink.Progress {
	switch a.Tasks {
	case flink.TasksRunning, flink.TasksStarting, flink.TasksUnplaced:
		return flink.Progress{
			Tasks:           a.Tasks,
			TasksFor:        time.Duration(a.TasksFor) * time.Millisecond,
			SinceCheckpoint: time.Duration(a.SinceCheckpoint) * time.Millisecond,
			CheckpointEvery: time.Duration(a.CheckpointEvery) * time.Millisecond,
		}
	}
	return flink.Progress{}
}
