package wire

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// StatusToProto writes a status. Cluster, freshness and nack are the hub's to
// add. The uid of the job is not part of it: what carries a status names its job.
func StatusToProto(s flink.Status) *flinkv1.JobStatus {
	p := flinkv1.JobStatus_builder{
		ObservedGeneration: s.ObservedGeneration,
		RecordedGeneration: s.RecordedGeneration,
		RecordedRestart:    s.RecordedRestart,
		Skipping:           s.Skipping,
		State:              string(s.State),
		Term:               s.Term,
		Run:                s.Run,
		Situation:          s.Situation,
		Message:            s.Message,
		AsOf:               stamp(s.AsOf),
		Gone:               s.Gone,
	}
	if f := s.Flink; f != (flink.FlinkStatus{}) {
		p.Flink = flinkv1.FlinkStatus_builder{
			JobId: f.JobID, State: f.State, TasksRunning: f.TasksRunning, TasksTotal: f.TasksTotal, Version: f.Version,
			StartTime: stamp(f.StartTime), Parallelism: f.Parallelism, Checkpoints: int32(min(f.Checkpoints, math.MaxInt32)),
			Image: f.Image, ImageDigest: f.ImageDigest, FeaturesOff: f.FeaturesOff.Names(), Speed: strings.Fields(f.Speed),
		}.Build()
	}
	if n := s.Snapshot; !n.IsZero() {
		snapshot := flinkv1.Snapshot_builder{
			Path: n.Path, Kind: n.Kind, CompletedAt: stamp(n.CompletedAt), Term: n.Run.Term, Run: n.Run.Run,
		}
		if n.ID != 0 {
			snapshot.Id = strconv.FormatInt(n.ID, 10)
		}
		p.Snapshot = snapshot.Build()
	}
	if r := s.Restored; r != (flink.RestoredStatus{}) {
		p.Restored = flinkv1.Restored_builder{Intended: r.Intended, Actual: r.Actual, Proven: r.Proven}.Build()
	}
	for _, c := range s.Conditions {
		p.Conditions = append(p.Conditions, flinkv1.Condition_builder{
			Type: c.Type, Status: c.Status, Reason: c.Reason, Message: c.Message, LastTransitionTime: stamp(c.LastTransitionTime),
		}.Build())
	}
	for _, t := range s.Transitions {
		p.Transitions = append(p.Transitions, flinkv1.Transition_builder{
			At: stamp(t.At), Situation: t.Situation, State: string(t.State), Message: t.Message, Run: t.Run,
			Headline: t.Headline, Generation: t.Generation, Node: t.Node,
		}.Build())
	}
	if l := s.Links; l.FlinkUI != "" || l.CheckpointsDir != "" || l.SavepointsDir != "" || len(l.Logs) > 0 {
		p.Links = flinkv1.Links_builder{
			FlinkUi: l.FlinkUI, Logs: list(l.Logs), CheckpointsDir: l.CheckpointsDir, SavepointsDir: l.SavepointsDir,
		}.Build()
	}
	if !s.Inventory.At.IsZero() || s.Inventory.Trouble != "" || s.Inventory.Scrub != (flink.Scrub{}) {
		p.Inventory = InventoryToProto(s.Inventory)
	}
	if c := s.Check; c != (flink.Check{}) {
		p.Check = CheckToProto(c)
	}
	for _, d := range s.Decisions {
		p.Decisions = append(p.Decisions, decisionToProto(d))
	}
	p.Overrides, p.Fence = overridesToProto(s.Overrides), fenceToProto(s.Fence)
	p.RefusedChange, p.Explanation = RefusedChangeToProto(s.RefusedChange), explanationToProto(s.Explanation)
	p.History = HistoryToProto(s.History)
	p.Verdict = stateVerdictToProto(s.Verdict)
	p.SettledGenerations, p.SettledRestart, p.Outdated = slices.Clone(s.Settled), s.SettledRestart, OutdatedToProto(s.Outdated)
	p.Replay, p.Findings, p.TaskLimit = replayToProto(s.Replay), FindingsToProto(s.Findings), taskLimitToProto(s.TaskLimit)
	p.Claims = ClaimsToProto(s.Claims)
	p.Inputs = inputsToProto(s.Inputs)
	p.Sources, p.ReadAnewAt = sourcesToProto(s.Sources), stamp(s.ReadAnewAt)
	p.Slots, p.SlotsKnown = slotsToProto(s.Slots), s.SlotsKnown
	if f := s.Files; f != (flink.StateFiles{}) {
		p.StateFiles = flinkv1.StateFiles_builder{Bytes: f.Bytes, Obstacle: string(f.Obstacle), Final: f.Final}.Build()
	}
	if s.Outage > 0 {
		p.LastOutage = durationpb.New(s.Outage)
	}
	return p.Build()
}

// StatusFromProto reads the status of the job with that uid; nil is the zero
// Status. Times come back in UTC.
func StatusFromProto(uid string, p *flinkv1.JobStatus) flink.Status {
	s := flink.Status{
		ObservedGeneration: p.GetObservedGeneration(),
		RecordedGeneration: p.GetRecordedGeneration(),
		RecordedRestart:    p.GetRecordedRestart(),
		Skipping:           p.GetSkipping(),
		State:              flink.JobState(p.GetState()),
		Term:               p.GetTerm(),
		Run:                p.GetRun(),
		Situation:          p.GetSituation(),
		Message:            p.GetMessage(),
		AsOf:               moment(p.GetAsOf()),
		Gone:               p.GetGone(),
		Restored: flink.RestoredStatus{
			Intended: p.GetRestored().GetIntended(), Actual: p.GetRestored().GetActual(), Proven: p.GetRestored().GetProven(),
		},
		Links: flink.Links{
			FlinkUI: p.GetLinks().GetFlinkUi(), Logs: list(p.GetLinks().GetLogs()),
			CheckpointsDir: p.GetLinks().GetCheckpointsDir(), SavepointsDir: p.GetLinks().GetSavepointsDir(),
		},
		Inventory: inventoryFromProto(p.GetInventory()),
		Check: flink.Check{
			ID: p.GetCheck().GetId(), Done: p.GetCheck().GetDone(), Passed: p.GetCheck().GetPassed(), Message: p.GetCheck().GetMessage(),
			Report: p.GetCheck().GetReport(), RefusedChange: RefusedChangeFromProto(p.GetCheck().GetRefusedChange()),
			StateProven: p.GetCheck().GetStateProven(), NoRoom: p.GetCheck().GetNoRoom(), Fetched: p.GetCheck().GetFetched(),
			OtherFormat: flink.SwitchObstacle(p.GetCheck().GetOtherFormat()), Shown: p.GetCheck().GetShown(),
			Verdict: StateVerdictFromProto(p.GetCheck().GetVerdict()),
		},
		Explanation: explanationFromProto(p.GetExplanation()),
		Files: flink.StateFiles{
			Bytes: p.GetStateFiles().GetBytes(), Obstacle: flink.SwitchObstacle(p.GetStateFiles().GetObstacle()), Final: p.GetStateFiles().GetFinal(),
		},
		Outage: p.GetLastOutage().AsDuration(), Settled: slices.Clone(p.GetSettledGenerations()),
	}
	f := p.GetFlink()
	s.Flink = flink.FlinkStatus{
		JobID: f.GetJobId(), State: f.GetState(), TasksRunning: f.GetTasksRunning(), TasksTotal: f.GetTasksTotal(),
		Parallelism: f.GetParallelism(), Checkpoints: int64(f.GetCheckpoints()), Version: f.GetVersion(), StartTime: moment(f.GetStartTime()),
		Image: f.GetImage(), ImageDigest: f.GetImageDigest(), FeaturesOff: flink.FeaturesOffOf(f.GetFeaturesOff()),
		Speed: strings.Join(f.GetSpeed(), " "),
	}
	s.History = HistoryFromProto(p.GetHistory())
	s.SettledRestart, s.Outdated = p.GetSettledRestart(), OutdatedFromProto(p.GetOutdated())
	if n := p.GetSnapshot(); n.GetPath() != "" {
		id, _ := strconv.ParseInt(n.GetId(), 10, 64) // an unreadable number is no number: the path is what counts
		s.Snapshot = flink.Snapshot{Path: n.GetPath(), Kind: n.GetKind(), ID: id, CompletedAt: moment(n.GetCompletedAt())}
		if n.GetRun() != 0 {
			s.Snapshot.Run = flink.Run{UID: uid, Term: n.GetTerm(), Run: n.GetRun()}
		}
	}
	for _, c := range p.GetConditions() {
		s.Conditions = append(s.Conditions, flink.Condition{
			Type: c.GetType(), Status: c.GetStatus(), Reason: c.GetReason(), Message: c.GetMessage(),
			LastTransitionTime: moment(c.GetLastTransitionTime()),
		})
	}
	for _, t := range p.GetTransitions() {
		s.Transitions = append(s.Transitions, flink.Transition{
			At: moment(t.GetAt()), Situation: t.GetSituation(), State: flink.JobState(t.GetState()), Message: t.GetMessage(), Run: t.GetRun(),
			Headline: t.GetHeadline(), Generation: t.GetGeneration(), Node: t.GetNode(),
		})
	}
	for _, d := range p.GetDecisions() {
		s.Decisions = append(s.Decisions, decisionFromProto(d))
	}
	s.Overrides, s.Fence = overridesFromProto(p.GetOverrides()), fenceFromProto(p.GetFence())
	s.RefusedChange, s.Replay = RefusedChangeFromProto(p.GetRefusedChange()), ReplayFromProto(p.GetReplay())
	s.Verdict = StateVerdictFromProto(p.GetVerdict())
	s.Claims = ClaimsFromProto(p.GetClaims())
	s.Inputs = inputsFromProto(p.GetInputs())
	s.Findings, s.Sources, s.ReadAnewAt = findingsFromProto(p.GetFindings()), sourcesFromProto(p.GetSources()), moment(p.GetReadAnewAt())
	s.Slots, s.SlotsKnown = slotsFromProto(p.GetSlots()), p.GetSlotsKnown()
	s.TaskLimit = flink.TaskLimit{Tasks: p.GetTaskLimit().GetTasks(), Table: p.GetTaskLimit().GetTable()}
	return s
}

// stamp and moment make the zero time and an absent timestamp alike. A timestamp that is no time, such as one after the year
// 9999, is the zero time too: it has no JSON form.
func stamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

func moment(p *timestamppb.Timestamp) time.Time {
	if !p.IsValid() {
		return time.Time{}
	}
	return p.AsTime()
}

// OutdatedToProto is nil if it is not known.
func OutdatedToProto(o flink.Outdated) *flinkv1.Outdated {
	if !o.Known {
		return nil
	}
	return flinkv1.Outdated_builder{Image: o.Image, Launcher: o.Launcher, Settings: o.Settings}.Build()
}

// OutdatedFromProto reads what OutdatedToProto wrote.
func OutdatedFromProto(p *flinkv1.Outdated) flink.Outdated {
	return flink.Outdated{Known: p != nil, Image: p.GetImage(), Launcher: p.GetLauncher(), Settings: p.GetSettings()}
}
