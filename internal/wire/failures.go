package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// FailureGroupsToProto leaves out their keys: a hash can give a text away.
func FailureGroupsToProto(groups []flink.FailureGroup) []*flinkv1.FailureGroup {
	all := make([]*flinkv1.FailureGroup, len(groups))
	for i, g := range groups {
		all[i] = flinkv1.FailureGroup_builder{
			Id: g.ID, Origin: string(g.Origin), Cause: QuoteToProto(g.Cause), ExitCode: g.ExitCode, Count: g.Count, AtLeast: g.AtLeast,
			FirstAt: stamp(g.First), LastAt: stamp(g.Last), Generation: g.Generation, Term: g.Run.Term, Run: g.Run.Run,
			ProcessId: g.ProcessID, StackTrace: g.Stack,
		}.Build()
	}
	return all
}

// FailureLogToProto writes what the hub gets of a log.
func FailureLogToProto(log flink.FailureLog) *agentv1.FailureLog {
	return agentv1.FailureLog_builder{Since: stamp(log.Since), Groups: FailureGroupsToProto(log.Groups)}.Build()
}

// FailureLogFromProto reads the log of the job with that uid; nil is nil.
func FailureLogFromProto(uid string, p *agentv1.FailureLog) *flink.FailureLog {
	if p == nil {
		return nil
	}
	log := &flink.FailureLog{Since: moment(p.GetSince())}
	for _, g := range p.GetGroups()[:min(len(p.GetGroups()), flink.MaxFailureGroups)] {
		log.Groups = append(log.Groups, flink.FailureGroup{
			ID: g.GetId(), Origin: flink.FailureOrigin(g.GetOrigin()), Cause: QuoteFromProto(g.GetCause()), ExitCode: g.GetExitCode(),
			Count: g.GetCount(), AtLeast: g.GetAtLeast(), First: moment(g.GetFirstAt()), Last: moment(g.GetLastAt()),
			Generation: g.GetGeneration(), Run: flink.Run{UID: uid, Term: g.GetTerm(), Run: g.GetRun()},
			ProcessID: g.GetProcessId(), Stack: g.GetStackTrace(),
		})
	}
	return log
}
