package wire

import (
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// maxLimits is more than a run can have.
const maxLimits = 20

func fenceToProto(f flink.Fence) *flinkv1.Fence {
	if f.Equal(flink.Fence{}) {
		return nil
	}
	p := flinkv1.Fence_builder{On: f.On, RepeatingSinks: list(f.Repeating), SinksChecked: f.SinksChecked, Reprocessing: string(f.Reprocessing)}
	for _, s := range f.Sinks {
		p.Sinks = append(p.Sinks, flinkv1.SinkLimit_builder{Name: s.Name, Limit: string(s.Limit)}.Build())
	}
	for _, o := range f.Outputs {
		p.Outputs = append(p.Outputs, flinkv1.Output_builder{Name: o.Name, Writing: string(o.Writing)}.Build())
	}
	for _, l := range f.Limits {
		p.Limits = append(p.Limits, string(l))
	}
	return p.Build()
}

func fenceFromProto(p *flinkv1.Fence) flink.Fence {
	sinks, limits := p.GetRepeatingSinks(), p.GetLimits()
	f := flink.Fence{On: p.GetOn(), Repeating: list(sinks[:min(len(sinks), flink.MaxRepeating)]), SinksChecked: p.GetSinksChecked()}
	f.Reprocessing = flink.SwitchObstacle(p.GetReprocessing())
	for _, s := range p.GetSinks()[:min(len(p.GetSinks()), flink.MaxRepeating)] {
		f.Sinks = append(f.Sinks, flink.SinkLimit{Name: s.GetName(), Limit: flink.Limit(s.GetLimit())})
	}
	for _, o := range p.GetOutputs()[:min(len(p.GetOutputs()), flink.MaxOutputs)] {
		f.Outputs = append(f.Outputs, flink.Output{Name: o.GetName(), Writing: flink.Writing(o.GetWriting())})
	}
	for _, l := range limits[:min(len(limits), maxLimits)] {
		f.Limits = append(f.Limits, flink.Limit(l))
	}
	return f
}

func signToProto(s flink.LifeSign) *flinkv1.Sign {
	if s == (flink.LifeSign{}) {
		return nil
	}
	return flinkv1.Sign_builder{
		Request: s.Request, State: s.State, Every: durationpb.New(s.Every), Age: durationpb.New(s.Age), Watched: durationpb.New(s.Watched), Interrupted: s.Interrupted,
		Storage: s.Storage, Marked: s.Marked, Stopping: s.Stopping, Run: s.Run, Origin: s.Origin, SamePrefix: s.SamePrefix,
		Progress: progressToProto(s.Progress), Limited: s.Limited, SavedElsewhere: s.SavedElsewhere, NewestElsewhere: s.NewestElsewhere,
		Continued: s.Continued,
	}.Build()
}

func signFromProto(p *flinkv1.Sign) flink.LifeSign {
	return flink.LifeSign{
		Request: p.GetRequest(), State: p.GetState(), Every: p.GetEvery().AsDuration(), Age: p.GetAge().AsDuration(),
		Watched: p.GetWatched().AsDuration(), Interrupted: p.GetInterrupted(), Storage: p.GetStorage(), Marked: p.GetMarked(),
		Stopping: p.GetStopping(), Run: p.GetRun(), Origin: p.GetOrigin(), SamePrefix: p.GetSamePrefix(),
		Progress: progressFromProto(p.GetProgress()), Limited: p.GetLimited(),
		SavedElsewhere: p.GetSavedElsewhere(), NewestElsewhere: p.GetNewestElsewhere(), Continued: p.GetContinued(),
	}
}

func progressToProto(p flink.Progress) *flinkv1.JobProgress {
	if !p.Known() {
		return nil
	}
	return flinkv1.JobProgress_builder{
		Tasks: p.Tasks, TasksFor: durationpb.New(p.TasksFor),
		SinceCheckpoint: durationpb.New(p.SinceCheckpoint), CheckpointEvery: durationpb.New(p.CheckpointEvery),
	}.Build()
}

func progressFromProto(p *flinkv1.JobProgress) flink.Progress {
	return flink.Progress{
		Tasks: p.GetTasks(), TasksFor: p.GetTasksFor().AsDuration(),
		SinceCheckpoint: p.GetSinceCheckpoint().AsDuration(), CheckpointEvery: p.GetCheckpointEvery().AsDuration(),
	}
}
