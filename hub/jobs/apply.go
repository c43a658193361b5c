package jobs

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Apply creates the job or changes its labels, annotations and spec; Tenant, Name and these of want count. expect is the
// generation that the caller saw, 0 for "must not exist", nil for any. The same labels and spec as the hub has are no
// change, whatever is expected. A job that belongs to another cluster then moves there, and has its new spec once it starts there.
// Refusals are *Invalid, *Conflict, or the store's.
func (s *Service) Apply(ctx context.Context, who string, want flink.Job, expect *int32) (store.Job, Result, error) {
	want.Spec = s.withDefaults(want)
	uid, err := s.newUID()
	if err != nil {
		return store.Job{}, "", err
	}
	c := change{want: want, expect: expect, heard: s.heard(want.Tenant, want.Name), faults: s.faultsOf(want), needsJars: true}
	var job store.Job // written in the committer's turn: read only after a nil error
	var result Result
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: "job.apply", Object: object(want.Tenant, want.Name)}, func(t *store.Txn) error {
		did, err := s.check(t, &c)
		if err == nil {
			result = did.result()
			job, err = s.saveEdit(t, did, c, who, uid)
		}
		return err
	})
	if err != nil {
		return store.Job{}, "", fmt.Errorf("apply job %s: %w", object(want.Tenant, want.Name), err)
	}
	s.lookAtMoves(job)
	return job, result, nil
}

// saveEdit saves what check has accepted. uid is for a new job.
func (s *Service) saveEdit(t *store.Txn, did outcome, c change, who, uid string) (store.Job, error) {
	switch {
	case did.same:
		return did.have, nil
	case did.corrects:
		return s.correct(t, did, c.want, who)
	case did.moves:
		return s.relocate(t, did, c, who)
	case did.exists:
		t.Did(verbOfEdit(did.have.Spec, c.want.Spec))
		return s.configure(t, did.have, c.want, c.heard)
	}
	j := newJob(t, uid, c.want)
	j.Predecessor = PredecessorOf(t.DeletedJobs(j.Tenant, j.Name), j.Spec).UID
	return s.create(t, j, did.home)
}

// change is what somebody applies.
type change struct {
	want   flink.Job
	expect *int32
	heard  flink.Status // of the job, by its agent
	faults []flink.Fault
	anyway string // see restartsAnyway; set for previews and checks

	needsJars bool // it starts a run, so its uploaded jars must exist
}

// outcome is what a change comes to.
type outcome struct {
	have   store.Job
	exists bool
	same   bool          // there is nothing to change
	moves  bool          // the job goes to another cluster
	home   store.Cluster // where it is then

	corrects  bool   // the job's failover, which waits
	displaced string // why it does not go where the spec says
}

func (o outcome) result() Result {
	switch {
	case o.same:
		return Unchanged
	case o.exists:
		return Configured
	}
	return Created
}

// check says whether a job may be applied, and what that changes. If the job is displaced, it changes c to where the job is.
func (s *Service) check(t *store.Txn, c *change) (o outcome, err error) {
	o.have, o.exists = t.JobByName(c.want.Tenant, c.want.Name)
	have := o.have
	if err := applicable(t, have, c.want); err != nil {
		return o, err
	}
	c.faults = slices.Concat(c.faults, pinSecrets(t, c, have))
	c.want.Annotations = withOwner(c.want.Annotations, have.Annotations)
	d, refusal := s.admit(t, have, command.Command{Verb: command.Edit})
	if d.Action == command.CorrectsFailover {
		return s.checkCorrection(t, c, have)
	}
	if o.displaced = s.displaced(t, have, c.want.Spec); o.displaced != "" {
		c.want.Spec.Cluster, c.want.Spec.Placement = have.Spec.Cluster, have.Spec.Placement
	}
	if d.Stage == command.Deleting {
		return o, refusal
	}
	if refusal != nil {
		// Whoever applies its old spec again does not know of a move that somebody else asked for. But where the move came
		// with another spec, the old one is a change of mind.
		unaware := have.Move.Spec == nil && flink.SpecEqual(have.Spec, c.want.Spec)
		o.same = sameNotes(have.Job, c.want) && (unaware || flink.SpecEqual(destined(t, have), c.want.Spec))
		if o.same {
			return o, nil
		}
		return o, refusal
	}
	home, place := s.home(t, c.want, have)
	o.home = home
	o.moves = o.exists && home.UID != d.Holder.UID && len(place) == 0
	// Where the cluster was removed it is no "unchanged": nobody carries the spec out.
	if o.exists && !o.moves && len(place) == 0 && sameNotes(have.Job, c.want) && flink.SpecEqual(have.Spec, c.want.Spec) {
		o.same = true
		return o, nil
	}
	if err := s.refusal(t, o, *c, place); err != nil || !o.moves {
		return o, err
	}
	return o, d.MayLeave()
}

// refusal is what stands against a change, with the faults of its cluster; nil: nothing.
func (s *Service) refusal(t *store.Txn, o outcome, c change, place []flink.Fault) error {
	have := o.have
	if o.exists && (mayHaveState(c.heard) || s.world(t, have, t.Now()).ArrivedWith() != "") {
		wrote := have.Spec // the state
		f := s.store.Reported(have, holderOf(t, have).UID).Fallback
		if f.IsRefused() {
			wrote = f.Running.Spec
		}
		consent := flink.NeedsConsent(wrote, c.want.Spec)
		if first, hasState := s.store.UndeletedSpec(t, have); hasState && flink.NeedsConsent(first, c.want.Spec) == nil {
			consent = nil // the older Flink of an edit has never had the state
		}
		place = slices.Concat(place, consent, flink.NeedsSavepoint(wrote, c.want.Spec), needsWorkingJob(wrote, c.want.Spec, f.Good, c.heard))
	}
	if isOfSpec := c.heard.ObservedGeneration == have.Generation; o.exists && isOfSpec {
		place = append(place, c.heard.TaskLimit.Refuses(have.Spec, c.want.Spec)...)
	}
	foreign := s.border(t, c.want.Tenant, o.home.UID).Spec(c.want.Spec, have.Spec)
	if faults := slices.Concat(c.faults, place, foreign, unfitForAuto(have, c), s.unsupplied(t, o, c, len(place) == 0)); len(faults) > 0 {
		return &Invalid{Faults: faults}
	}
	if c.expect != nil && *c.expect != have.Generation {
		return generationConflict(*c.expect, have.Generation)
	}
	return s.withinQuota(t, have, c.want)
}

// unsupplied refuses a change whose secrets or uploaded jars would not reach its cluster, or whose replay it cannot do.
// hasHome: that cluster is known.
func (s *Service) unsupplied(t *store.Txn, o outcome, c change, hasHome bool) []flink.Fault {
	spec := c.want.Spec
	faults := s.plainPasswords(o.have.Spec, spec)
	if c.needsJars && len(c.faults) == 0 && !s.mayHaveForgottenJars(t, o.have) {
		faults = append(faults, s.notUploaded(o.have, c.want)...)
	}
	if !hasHome || o.home.UID == "" {
		return faults
	}
	needsValues := o.moves || !maps.Equal(o.have.Spec.SecretVersions, spec.SecretVersions) || s.startsNewVersion(o, spec)
	mayLackSecret := len(c.faults) > 0 // pinSecrets has then said so
	// Nothing is sealed for a removed cluster, and its successor is checked.
	if needsValues && !mayLackSecret && !command.IsRemoved(o.home) {
		faults = append(faults, unopenable(t, o.home, c.want.Tenant, spec)...)
	}
	if why := s.takesNoUploads(o.home, o.have.UID, spec); why != "" && (o.moves || len(o.have.Spec.Uploads()) == 0) {
		faults = append(faults, flink.Fault{Field: "spec.cluster", Value: o.home.Name, Remedy: why})
	}
	if spec.StateChange.State == flink.StateReplay && !s.canReplay(o, spec) {
		remedy := fmt.Sprintf("the agent of cluster %s is too old for a replay: the cluster's owner has to upgrade it", o.home.Name)
		faults = append(faults, flink.Fault{Field: "spec.stateChange.state", Value: flink.StateReplay, Remedy: remedy})
	}
	return faults
}

// canReplay reports whether a job's agent can replay a spec. One that runs unused declarations would not know the request's id.
func (s *Service) canReplay(o outcome, spec flink.Spec) bool {
	replays, _ := s.offers(o.home.UID, o.have.UID, feed.Replays)
	leavesOut, _ := s.offers(o.home.UID, o.have.UID, feed.LeavesOutUnused)
	return replays && (leavesOut || !spec.HasUnusedDeclarations())
}

// startsNewVersion reports whether an edit has a cluster with a key start a new version. An edit that suspends the job starts
// none, and nor does one that goes back to the running or the last good version.
func (s *Service) startsNewVersion(o outcome, spec flink.Spec) bool {
	if spec.State == flink.StateSuspended || o.home.SealingKey.ID == "" || !flink.NeedsNewRun(o.have.Spec, spec) {
		return false
	}
	goesBackTo := func(v *flink.Version) bool { return v != nil && !flink.NeedsNewRun(v.Spec, spec) }
	f := s.store.Reported(o.have, o.home.UID).Fallback
	return !goesBackTo(f.Running) && !goesBackTo(f.Good)
}

// sameNotes reports whether two jobs have the same labels and annotations.
func sameNotes(a, b flink.Job) bool {
	return maps.Equal(a.Labels, b.Labels) && maps.Equal(a.Annotations, b.Annotations)
}

// destined is the spec that a moving job has in the end, as things go.
func destined(t *store.Txn, j store.Job) flink.Spec {
	atSource := j.Move.Phase == move.Preparing || j.Move.Phase == move.Releasing
	spec := j.Spec
	switch {
	case j.Move.Spec != nil && (atSource || j.Move.Phase == move.Returning):
		spec = *j.Move.Spec
	case j.Move.Spec == nil && atSource && spec.Cluster != "":
		spec.Cluster = clusterName(t, j.Move.To)
	}
	return spec
}

func newJob(t *store.Txn, uid string, want flink.Job) store.Job {
	return store.Job{
		DefaultKeep: newJobKeeps, DefaultIndependent: newJobRenews,
		UID: uid, Tenant: want.Tenant, Name: want.Name, Labels: want.Labels, Annotations: want.Annotations, Generation: 1, Spec: want.Spec,
		CreatedAt: t.Now(), UpdatedAt: t.Now(),
	}
}

func (s *Service) create(t *store.Txn, j store.Job, c store.Cluster) (store.Job, error) {
	why := "the spec names the cluster"
	if j.Spec.Placed() {
		why = "chosen by spec.placement"
	}
	if len(j.Spec.SecretVersions) > 0 {
		j.SecretsChosen = t.Revision()
	}
	a := flink.Assignment{JobUID: j.UID, ClusterUID: c.UID, Term: 1, Since: t.Now(), Why: why}
	t.PutAssignment(a)
	t.Note(fmt.Sprintf("created generation 1 as %s on cluster %s, term 1", j.UID, c.Name) + allowedText(flink.Spec{}, j.Spec, flink.Status{}))
	return s.write(t, withConsent(t, j), a)
}

func (s *Service) configure(t *store.Txn, j store.Job, want flink.Job, heard flink.Status) (store.Job, error) {
	return s.rewrite(t, s.configured(t, j, want, heard))
}

func (s *Service) configured(t *store.Txn, j store.Job, want flink.Job, heard flink.Status) store.Job {
	j, what := s.store.WithHistory(t, j), "labels and annotations"
	if diff := flink.Diff(j.Spec, want.Spec); !flink.SpecEqual(j.Spec, want.Spec) {
		j.Fallback = s.edited(j, want.Spec, heard)
		j.Generation, j.ReturnsTo = recovery.CountOn(j.Generation, heard.RecordedGeneration), t.RollsBackTo()
		what = fmt.Sprintf("generation %d: %v", j.Generation, diff) + allowedText(j.Spec, want.Spec, heard)
	}
	if !maps.Equal(j.Spec.SecretVersions, want.Spec.SecretVersions) {
		j.SecretsChosen = t.Revision()
	}
	j.Labels, j.Annotations, j.Spec, j.UpdatedAt = want.Labels, want.Annotations, want.Spec, t.Now()
	t.Note("configured " + what)
	return withConsent(t, j)
}

// verbOfEdit tells a change of nothing but the state from other edits.
func verbOfEdit(before, after flink.Spec) string {
	hasSameState := before.State == after.State
	before.State = after.State
	switch {
	case hasSameState || !flink.SpecEqual(before, after):
		return "job.apply"
	case after.State == flink.StateSuspended:
		return "job.suspend"
	}
	return "job.resume"
}

// allowedText says for the audit log what a new spec.stateChange allows; empty: the spec has no new one.
func allowedText(before, after flink.Spec, heard flink.Status) string {
	way := after.StateChange
	if way.ID == "" || way == before.StateChange {
		return ""
	}
	text := fmt.Sprintf("; allows change %s with state: %s", way.ID, way.State)
	if after.RequestsReplay() {
		text = "; requests replay " + way.ID
	}
	if way.Since != "" {
		text += " since " + way.Since
	}
	if way.LoseHistory != "" {
		text += ", which may lose the history of " + way.LoseHistory
	}
	for _, refused := range []flink.RefusedChange{heard.RefusedChange, heard.Check.RefusedChange} {
		if refused.ID == way.ID && way.State == flink.StateEmpty && refused.Operators != "" {
			return text + " for " + refused.Operators
		}
	}
	return text
}

// relocate has a job move to where its new spec says. From a cluster that never joined it is taken at once: nothing of it is there.
func (s *Service) relocate(t *store.Txn, o outcome, c change, who string) (store.Job, error) {
	j := o.have
	j.Labels, j.Annotations = c.want.Labels, c.want.Annotations
	a, _ := t.Assignment(j.UID)
	if from, _ := t.Cluster(a.ClusterUID); from.State != store.ClusterInvited {
		note := "to " + o.home.Name + allowedText(j.Spec, c.want.Spec, flink.Status{})
		err := s.decide(t, &j, move.Depart{To: o.home.UID, By: who, Spec: &c.want.Spec}, o.home.UID)
		t.Note(note)
		return j, err
	}
	t.DropOrder(a.ClusterUID, j.UID)
	j.Generation, j.Spec, j.LastTerm, j.UpdatedAt = j.Generation+1, c.want.Spec, movable(t, j).NextTerm(), t.Now()
	t.Note(fmt.Sprintf("configured generation %d: now on cluster %s", j.Generation, o.home.Name))
	t.PutAssignment(flink.Assignment{JobUID: j.UID, ClusterUID: o.home.UID, Term: j.LastTerm, Since: t.Now(), Why: neverJoined})
	return s.rewrite(t, j)
}

// heard is what its agent last said of a job.
func (s *Service) heard(tenant, name string) flink.Status {
	view := s.store.View()
	j, _ := view.JobByName(tenant, name)
	row, _ := s.store.Status(j.UID)
	return row.Status
}

// mayHaveState reports whether a job may have state, by what its agent last said.
func mayHaveState(heard flink.Status) bool {
	never := heard.RecordedGeneration > 0 && heard.Run == 0 || heard.State == flink.Failed
	return !never || !heard.Snapshot.IsZero()
}
