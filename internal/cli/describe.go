package cli

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
	"github.com/waterwheel-io/waterwheel/internal/summary"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) describeCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "describe job|cluster|move NAME", Short: "Show everything about a job, a cluster, or the moves of a job", Args: args(1, 2),
		Example: "  waterwheel describe job clicks\n  waterwheel describe cluster eu-1\n  waterwheel describe move clicks",
		RunE: func(cmd *cobra.Command, args []string) error {
			kind, name, err := object(args, "moves")
			if err != nil {
				return err
			}
			if name == "" {
				return usagef("usage: waterwheel describe job NAME")
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if form == asJSON {
					all, err := h.description(cmd.Context(), kind, name)
					if err != nil {
						return err
					}
					return form.one(cmd.OutOrStdout(), all)
				}
				p := &sheet{now: a.now()}
				if err := p.describe(cmd.Context(), h, kind, name); err != nil {
					if notFound(err) && kind == "jobs" {
						a.saySlotsOfDeleted(cmd, h, name)
					}
					return err
				}
				_, err := fmt.Fprint(cmd.OutOrStdout(), asText(a.scoped(p.String())))
				return err
			})(cmd, args)
		},
	}
	return jsonFlag(cmd, &form, "a JobDescription or a ClusterDescription")
}

// sheet is a description being written.
type sheet struct {
	bytes.Buffer
	now time.Time
}

func (p *sheet) describe(ctx context.Context, h *hub, kind, name string) error {
	if kind == "clusters" {
		resp, err := h.clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: name}.Build())
		if err != nil {
			return err
		}
		jobs, err := h.allJobs(ctx, name)
		if err == nil {
			p.cluster(resp.GetCluster(), jobs)
		}
		return err
	}
	j, err := h.job(ctx, name)
	if err != nil {
		return err
	}
	if kind == "moves" {
		p.moves(j)
		return nil
	}
	p.job(ctx, h, j)
	p.flow(ctx, h, name)
	if err := p.figures(ctx, h, j); err != nil {
		return err
	}
	return p.past(ctx, h, name)
}

// field writes one line, or nothing for an empty value.
func (p *sheet) field(name, format string, args ...any) {
	if value := oneLine(fmt.Sprintf(format, args...)); value != "" {
		fmt.Fprintf(p, "%-18s %s\n", name+":", value)
	}
}

func (p *sheet) section(name string) { fmt.Fprintf(p, "\n%s\n", name) }

func (p *sheet) at(t *timestamppb.Timestamp) string {
	if t == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s ago)", t.AsTime().Format(time.RFC3339), age(p.now, t))
}

func (p *sheet) job(ctx context.Context, h *hub, j *flinkv1.Job) {
	m, spec, s := j.GetMetadata(), j.GetSpec(), j.GetStatus()
	p.field("Name", "%s", m.GetName())
	p.field("Tenant", "%s", m.GetTenant())
	p.field("UID", "%s", m.GetUid())
	p.field("Labels", "%s", pairs(m.GetLabels()))
	p.field("Annotations", "%s", oneLine(pairs(m.GetAnnotations())))
	p.field("Cluster", "%s", orElse(s.GetCluster(), spec.GetCluster()))
	p.field("Generation", "%d (recorded by the agent: %d, running: %d)", m.GetGeneration(), s.GetRecordedGeneration(), s.GetObservedGeneration())
	p.field("Created", "%s", p.at(m.GetCreatedAt()))
	p.field("Deleted", "%s", p.at(m.GetDeletedAt()))
	p.section("Spec")
	p.spec(m.GetName(), spec)
	p.stateChange(spec.GetStateChange(), s.GetStateChangeUsedUp())
	p.section("Status")
	p.status(s)
	if s.HasFailover() {
		p.field("Failover", "%s. %s%s", failoverMode(j), hasFence(s.GetFence().GetOn()), failoverLimits(s))
	}
	p.verdict(j)
	p.decisions(j)
	p.requests(j)
	p.inputs(s.GetInputs())
	p.speed(s.GetFlink().GetSpeed())
	p.section("Links")
	p.links(s.GetLinks())
	p.storage(ctx, h, j)
	p.section("Conditions")
	p.conditions(s.GetConditions())
	p.section("History, newest last")
	p.transitions(s.GetTransitions())
}

// surroundings are what a program finds around it.
func (p *sheet) surroundings(s flink.Spec) {
	env := make([]string, len(s.Env))
	for i, v := range s.Env {
		env[i] = v.Name + "=" + v.Text()
	}
	p.field("Environment", "%s", strings.Join(env, ", "))
	files := make([]string, len(s.Files))
	for i, f := range s.Files {
		files[i] = fmt.Sprintf("%s (%s)", f.Path, f.Text())
	}
	p.field("Files", "%s", strings.Join(files, ", "))
	p.field("Java options", "%s", strings.Join(s.JavaOptions, " "))
	p.field("Log levels", "%s", pairs(s.LogLevels))
}

func (p *sheet) spec(job string, s *flinkv1.JobSpec) {
	p.field("State", "%s", s.GetState())
	p.field("Flink", "%s %s", s.GetFlinkVersion(), s.GetImage())
	p.field("Jar", "%s", s.GetJar().GetUri())
	var libraries []string
	for _, l := range s.GetJar().GetLibraries() {
		libraries = append(libraries, l.GetUri())
	}
	p.field("Connectors", "%s", strings.Join(s.GetConnectors(), ", "))
	p.field("Libraries", "%s", strings.Join(libraries, ", "))
	p.field("Entry class", "%s", s.GetJar().GetEntryClass())
	p.field("Arguments", "%s", strings.Join(s.GetJar().GetArgs(), " "))
	p.field("SQL files", "%s", strings.Join(sql.FilesOf(s.GetSql()).Names(), ", "))
	for name, text := range map[string]string{"SQL": s.GetSql(), "Python": s.GetPython()} { // a job has one of them
		if lines := strings.Count(strings.TrimSpace(text), "\n"); text != "" {
			p.field(name, "%d lines; `waterwheel get job %s -o yaml` shows them", lines+1, job)
		}
	}
	p.field("Parallelism", "%d", s.GetParallelism())
	p.field("Upgrade mode", "%s, %s", s.GetUpgradeMode(), s.GetSwitch())
	p.field("Checkpoints", "every %s", s.GetCheckpointing().GetInterval())
	p.field("Optimize", "%s", s.GetOptimize())
	p.field("Max delay", "%s", s.GetMaxDelay())
	p.field("State storage", "%s", orElse(s.GetStateStorage().GetRoot(), "the agent's"))
	if at := s.GetPlacement(); at != nil {
		p.field("Placement", "selector %s; prefer %s; spread %s", orElse(pairs(at.GetSelector()), "none"), orElse(pairs(at.GetPrefer()), "none"), orElse(at.GetSpread(), "none"))
	}
	p.surroundings(wire.SpecFromProto(s))
	if s.GetPriority() != 0 {
		p.field("Priority", "%d", s.GetPriority())
	}
	p.field("JobManager", "cpu %s, memory %s", s.GetJobManager().GetCpu(), s.GetJobManager().GetMemory())
	tm := s.GetTaskManager()
	p.field("TaskManager", "cpu %s, memory %s, slots %d", tm.GetCpu(), tm.GetMemory(), tm.GetSlots())
	p.field("CPU while quiet", "%s", s.GetMinCpu())
	p.field("Disk", "%s", tm.GetDisk())
	p.field("Service account", "%s", s.GetServiceAccount())
	p.tuning(s)
	p.field("Configuration", "%s", pairs(s.GetFlinkConfiguration()))
	p.field("First snapshot", "%s", s.GetStartFrom().GetSnapshot())
	if s.GetAllowNonRestoredState() {
		p.field("Unmatched state", "dropped (allowNonRestoredState)")
	}
}

func (p *sheet) stateChange(c *flinkv1.StateChange, isUsedUp bool) {
	switch {
	case isUsedUp:
		p.field("State change", "%s with state: %s is used up, and allows nothing; you can remove it", c.GetId(), c.GetState())
	case c != nil:
		p.field("State change", "%s is allowed with state: %s", c.GetId(), c.GetState())
		p.field("Replay since", "%s", c.GetSince())
		p.field("May lose history", "%s", c.GetLoseHistory())
	}
}

func (p *sheet) status(s *flinkv1.JobStatus) {
	p.field("State", "%s", stateCell(s).text)
	p.field("Situation", "%s", s.GetSituation())
	if headline := s.GetSummary().GetHeadline(); headline != "" {
		p.field("Summary", "%s", headline)
	}
	if !isRefusedByVerdict(s) {
		p.field("Message", "%s", summary.Sentence(s))
	}
	p.field("Replay", "%s", wire.ReplayFromProto(s.GetReplay()).Progress)
	p.field("Inexact replay", "%s", s.GetReplay().GetLacks())
	p.field("Only from now on", "%s", s.GetReplay().GetFromNowOn())
	p.hold(s)
	if at := s.GetDecisionsPausedUntil(); at != nil {
		p.field("Decisions", "paused until %s", moment(p.now, at))
	}
	p.field("As of", "%s", freshness(p.now, s))
	p.field("Run", "%s", runName(s))
	f := s.GetFlink()
	p.field("Flink job", "%s %s %s", f.GetJobId(), f.GetState(), f.GetVersion())
	p.field("Flink patch", "%s", patchNote(f.GetVersion()))
	p.field("Features off", "%s", featuresOffNote(f.GetFeaturesOff()))
	p.field("Image", "%s", imageText(f, true))
	if s.HasOutdated() {
		p.field("Outdated", "%s", wire.OutdatedFromProto(s.GetOutdated()))
	}
	if t := tasks(s); t != "" {
		p.field("Tasks", "%s running, parallelism %d", t, f.GetParallelism())
	}
	p.cost(s)
	if f.GetCheckpoints() > 0 {
		p.field("Checkpoints", "%d completed since the JobManager started", f.GetCheckpoints())
	}
	if n := s.GetSnapshot(); n != nil {
		p.field("Newest snapshot", "%s %s %s", n.GetKind(), n.GetPath(), p.at(n.GetCompletedAt()))
	}
	if m := s.GetMove(); m != nil {
		p.field("Last move", "%s to %s, %s %s", m.GetFrom(), m.GetTo(), strings.ToLower(m.GetPhase()), p.at(m.GetSince()))
	}
	if r := s.GetRestored(); r.GetIntended() != "" || r.GetActual() != "" {
		word := "not confirmed"
		if r.GetProven() {
			word = "confirmed"
		}
		p.field("Started from", "%s (%s)", orElse(r.GetActual(), "not known yet; requested: "+r.GetIntended()), word)
	}
}

// verdict has the remedies if it stands in for the message.
func (p *sheet) verdict(j *flinkv1.Job) {
	lines := layOutStatusVerdict(j.GetStatus())
	if len(lines) == 0 {
		return
	}
	if isRefusedByVerdict(j.GetStatus()) {
		lines = slices.Concat(lines, []string{""}, remedyLines(j, "", ""))
	}
	p.section("What the edit does to the state")
	fmt.Fprintln(p, strings.Join(lines, "\n"))
}

func (p *sheet) links(l *flinkv1.Links) {
	p.flinkUI(l.GetFlinkUi())
	for _, log := range l.GetLogs() {
		p.field("Log", "%s", logPlace(log))
	}
	p.field("Checkpoints", "%s", pathWord(l.GetCheckpointsDir()))
	p.field("Savepoints", "%s", pathWord(l.GetSavepointsDir()))
}

func (p *sheet) conditions(all []*flinkv1.Condition) {
	if len(all) == 0 {
		fmt.Fprintln(p, "none yet")
		return
	}
	t := newTable("TYPE", "STATUS", "SINCE", "REASON", "MESSAGE")
	for _, c := range all {
		t.add(plain(c.GetType()), plain(c.GetStatus()), plain(age(p.now, c.GetLastTransitionTime())), plain(c.GetReason()), plain(c.GetMessage()))
	}
	_ = t.write(p, false) // a Buffer takes everything
}

func (p *sheet) transitions(all []*flinkv1.Transition) {
	if len(all) == 0 {
		fmt.Fprintln(p, "none yet")
		return
	}
	t := newTable("TIME", "AGO", "RUN", "STATE", "SITUATION", "MESSAGE")
	for _, x := range all {
		run := ""
		if x.GetRun() > 0 {
			run = fmt.Sprintf("r%d", x.GetRun())
		}
		t.add(plain(x.GetAt().AsTime().Format(time.RFC3339)), plain(age(p.now, x.GetAt())), plain(run), plain(x.GetState()),
			plain(x.GetSituation()), plain(x.GetMessage()))
	}
	_ = t.write(p, false) // a Buffer takes everything
}

func (p *sheet) cluster(c *adminv1.Cluster, jobs []*flinkv1.Job) {
	p.field("Name", "%s", c.GetName())
	p.field("UID", "%s", c.GetUid())
	p.field("State", "%s", stateOfCluster(c).text)
	if d := c.GetDrain(); d != nil {
		p.field("Drain", "begun by %s %s, %d at once, to %s", d.GetBy(), p.at(d.GetSince()), d.GetAtOnce(), orElse(strings.Join(d.GetTo(), ", "), "where spec.placement allows"))
	}
	p.field("Tenants", "%s%s", strings.Join(c.GetTenants(), ", "), sharedText(c))
	p.field("Agent serves", "%s", strings.Join(c.GetAgentTenants(), ", "))
	p.field("Warning", "%s", c.GetWarning())
	p.field("Labels", "%s", pairs(c.GetLabels()))
	p.field("Connected", "%s", connectedCell(c).text)
	p.field("Message", "%s", c.GetMessage())
	p.field("Created", "%s", p.at(c.GetCreatedAt()))
	p.field("Joined", "%s", p.at(c.GetJoinedAt()))
	p.field("Last seen", "%s", p.at(c.GetLastSeen()))
	p.field("Agent version", "%s", c.GetAgentVersion())
	if c.GetCertificateExpiresAt() != nil {
		p.field("Certificate until", "%s (%s)", c.GetCertificateExpiresAt().AsTime().Format(time.RFC3339), until(p.now, c.GetCertificateExpiresAt()))
	}
	p.field("Changes pending", "%s of %d", pending(c), c.GetRows())
	p.field("Reconnects", "%d since the hub started", c.GetResumes())
	p.field("Memory", "%s", memory(c))
	if n := c.GetLargestProcess(); n > 0 {
		p.field("Largest process", "%s", Bytes(n))
	}
	p.field("State storage", "%s", c.GetStateRoot())
	p.field("Flink", "%s", strings.Join(c.GetFlinkVersions(), ", "))
	p.agentHealth(c)
	p.policy(c.GetPolicy())
	p.section("Jobs")
	if len(jobs) == 0 {
		fmt.Fprintln(p, "none")
		return
	}
	a := app{now: func() time.Time { return p.now }}
	_ = a.jobTable(jobs, false).write(p, false) // a Buffer takes everything
}

// freshness says how old a status is and what that is worth.
func freshness(now time.Time, s *flinkv1.JobStatus) string {
	if s.GetAsOf() == nil {
		return "no report yet"
	}
	seen := fmt.Sprintf("reported %s ago", age(now, s.GetAsOf()))
	switch s.GetFreshness() {
	case freshnessLive:
		return "live, " + seen
	case "frozen":
		return "frozen, " + seen + ": the cluster was removed"
	}
	return "stale, " + seen + ": the cluster is not connected, the job may have changed since"
}

func pairs(m map[string]string) string {
	out := make([]string, 0, len(m))
	for _, k := range slices.Sorted(maps.Keys(m)) {
		out = append(out, k+"="+m[k])
	}
	return strings.Join(out, ", ")
}
