package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/share"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
)

// Limits of what is told of one run.
const (
	maxEnded = 16 // pods that have ended
	maxDrift = 8
)

// jarContainer is the init container that brings the program's jar.
const jarContainer = "jar"

// seen is what the watches show of one run.
type seen struct {
	run         flink.Run
	anchor      *corev1.ConfigMap // nil: none
	jobManager  *appsv1.Deployment
	taskManager *appsv1.Deployment
	pods        []*corev1.Pod // oldest first
	stranded    []*corev1.Pod // not in pods; see setStrandedAside
	ha          []*corev1.ConfigMap

	evictedAfterSilence bool // see flink.Eviction.MayFollowSilence
}

// Observe implements reconcile.Runtime.
func (r *Runtime) Observe(ctx context.Context, uid string) ([]flink.RunObserved, flink.Room, error) {
	own, spaces, err := r.settled(uid)
	if err != nil {
		return nil, flink.Room{}, fmt.Errorf("observe: %w", err)
	}
	var out []flink.RunObserved
	var room flink.Room
	for _, s := range spaces {
		runs := s.seen(uid)
		for _, x := range runs {
			o, err := r.observed(ctx, s, x)
			if err != nil {
				return nil, flink.Room{}, fmt.Errorf("observe run %s: %w", x.run, err)
			}
			out = append(out, o)
		}
		if s.namespace == own.namespace || own.namespace == "" && len(runs) > 0 {
			room = s.room()
			room.Pods = s.podRoom(runs)
		}
	}
	room.Place, room.Gives, room.Disks = own.namespace, own.gives, own.disks
	room.Defaults, room.Equipment.Settings = own.defaults, own.settings
	slices.SortStableFunc(out, func(a, b flink.RunObserved) int { return compareRuns(a.Run, b.Run) })
	return out, room, nil
}

func compareRuns(a, b flink.Run) int {
	return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Run, b.Run))
}

// seen collects what there is of a job, by run.
func (s *space) seen(uid string) []*seen {
	var runs []*seen
	of := func(run flink.Run) *seen {
		for _, x := range runs {
			if x.run == run {
				return x
			}
		}
		x := &seen{run: run}
		runs = append(runs, x)
		return x
	}
	for _, cm := range each[*corev1.ConfigMap](s.anchors, uid) {
		if run, ok := runOf(cm); ok && cm.Name == render.Name(run) {
			of(run).anchor = cm
		}
	}
	for _, d := range each[*appsv1.Deployment](s.deployments, uid) {
		run, ok := runOf(d)
		switch {
		case ok && d.Name == render.JobManagerName(run):
			of(run).jobManager = d
		case ok && d.Name == render.TaskManagerName(run):
			of(run).taskManager = d
		}
	}
	for _, p := range each[*corev1.Pod](s.pods, uid) {
		if run, ok := runOf(p); ok {
			x := of(run)
			x.pods = append(x.pods, p)
		}
	}
	for _, cm := range each[*corev1.ConfigMap](s.ha, uid) {
		if run, ok := runOf(cm); ok {
			x := of(run)
			x.ha = append(x.ha, cm)
		}
	}
	for _, x := range runs {
		slices.SortFunc(x.pods, func(a, b *corev1.Pod) int {
			return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
		})
	}
	return s.setStrandedAside(runs)
}

// observed puts together what is told of one run.
func (r *Runtime) observed(ctx context.Context, s *space, x *seen) (flink.RunObserved, error) {
	o := flink.RunObserved{Run: x.run, Endpoint: render.Endpoint(x.run, s.namespace)}
	found := &reading{}
	if x.anchor != nil {
		var err error
		if found, err = r.read(ctx, x.anchor); err != nil {
			return o, err
		}
	}
	taskManagers, spares := 0, 0
	if o.Launch = found.launched(); o.Launch != nil {
		*o.Launch = s.resized(*o.Launch)
		spares = int(o.Launch.Spec.Spares())
		taskManagers = int(o.Launch.Spec.TaskManagers())
	}
	if share.Is(x.run.UID) {
		taskManagers = 0 // as many as its Deployment has now
	}
	jms := x.processes(x.jobManager, render.JobManager, 1+spares)
	r.lookUp(ctx, x.pods, jms)
	o.JobManager, o.Standbys = x.leaderAndStandbys(jms)
	for _, p := range x.stranded {
		o.Stranded = append(o.Stranded, processOf(p))
	}
	if o.Entropy = found.entropy; o.JobManager.Exists() {
		o.Archive = found.archive // the agent has no credentials for it
	}
	if d := x.taskManager; d != nil && taskManagers == 0 && d.Spec.Replicas != nil {
		taskManagers = int(*d.Spec.Replicas)
	}
	o.TaskManagers = x.processes(x.taskManager, render.TaskManager, taskManagers+spares)
	r.lookUp(ctx, x.pods, o.TaskManagers)
	explainClaims(s.resourceQuotas, x.pods, o.TaskManagers)
	if o.HA = haOf(x.run, x.ha, found.ha); o.HA != nil {
		o.HA.Renewed = r.memo.renewed(time.Now(), x.ha...)
	}
	o.Reservation = r.observeReservation(s, x)
	o.Base, o.ImageID = x.image()
	o.Pin, o.HasUnpinnedPods = x.pin(found.launch, s.pinOf(x.run))
	if o.Launch != nil && rehearsal.IsMarked(o.Launch.Annotations) {
		o.PodChanges = x.podChanges()
	}
	o.Eviction, o.Departure = x.eviction(), x.departure()
	if o.Alive() && o.Launch != nil {
		o.Memory = o.Launch.Spec.MemoryBytes()
	}
	for _, p := range x.pods {
		if words := cmp.Or(jarMissing(p, jarContainer), jarMissing(p, render.PluginLoader)); words != "" && p.DeletionTimestamp == nil {
			o.JarMissing = words
		}
	}
	var err error
	if o.Drift, err = r.driftOf(s, x, found); err != nil {
		return o, err
	}
	r.observeJars(s, x, &o)
	if x.anchor != nil && r.secretMissing(x) {
		o.Drift = append(o.Drift, "Secret "+render.RESTName(x.run)+" is missing")
	}
	return o, nil
}

// processes are the pods of one component, ended ones first, and one for each
// replica that has no pod: a Deployment brings it sooner or later. Without a
// Deployment its pods still exist until they do not.
func (x *seen) processes(d *appsv1.Deployment, component string, wanted int) []flink.Process {
	var ended, alive []flink.Process
	for _, p := range x.pods {
		if p.Labels[render.LabelComponent] != component {
			continue
		}
		switch proc := processOf(p); {
		case x.isEvicted(p):
			proc.Waiting, proc.WaitingReason = "", ""
			alive = append(alive, proc)
		case proc.Exists():
			alive = append(alive, proc)
		case !hasLeft(p):
			ended = append(ended, proc)
		}
	}
	ended = ended[max(len(ended)-maxEnded, 0):]
	if d == nil {
		return append(ended, alive...)
	}
	reason, words, wantsRoom := "Waiting", "no pod yet", false
	switch {
	case d.DeletionTimestamp != nil:
		reason, words = "Ending", "its Deployment has been terminating since "+clock(deletedAt(d))
		wanted = max(len(alive), 1) // it exists until the Deployment does not
	default:
		if c := podsRefused(d); c != nil {
			words, wantsRoom = limited("its pod cannot be created: "+c.Message), quotaFull(c.Message)
			if reason = "PodRefused"; strings.Contains(c.Message, "quota") {
				reason = flink.WaitsForQuota
			}
		}
	}
	for len(alive) < wanted {
		alive = append(alive, flink.Process{
			State: flink.ProcessRunning, StartedAt: d.CreationTimestamp.Time, Waiting: words, WaitingReason: reason, WantsRoom: wantsRoom,
		})
	}
	return append(ended, alive...)
}

// lookUp asks the events of pods that say nothing themselves why a container of theirs is not there.
func (r *Runtime) lookUp(ctx context.Context, pods []*corev1.Pod, procs []flink.Process) {
	for i := range procs {
		if procs[i].Waiting != "" || procs[i].State != flink.ProcessRunning {
			continue
		}
		for _, p := range pods {
			if since := creating(p); p.Name == procs[i].ID && !since.IsZero() && time.Since(since) > creatingLimit {
				event := r.events.why(ctx, p)
				reason, _, _ := strings.Cut(event, ": ") // as Kubernetes names the event
				procs[i].WaitingReason, procs[i].Waiting = cmp.Or(reason, "Waiting"), cmp.Or(event, "its container has been starting since "+clock(since))
			}
		}
	}
}

// driftOf lists what of a run is missing or not as it was made. A run without an
// anchor is on its way out: its objects go with it.
func (r *Runtime) driftOf(s *space, x *seen, found *reading) ([]string, error) {
	if x.anchor == nil {
		if x.jobManager == nil && x.taskManager == nil {
			return nil, nil
		}
		return []string{"ConfigMap " + render.Name(x.run) + " is missing"}, nil
	}
	if x.anchor.DeletionTimestamp != nil {
		return []string{"ConfigMap " + x.anchor.Name + " is being deleted"}, nil
	}
	now := s.versions(x.anchor, found.names) // a change while it is compared makes another of it
	if now != "" && now == found.agreed {
		return nil, nil
	}
	objects, err := r.made(x.anchor, found)
	if err != nil {
		return []string{err.Error()}, nil //nolint:nilerr // that is what is seen of the run
	}
	objects = s.withSize(objects, found.launch, s.resized(found.launch))
	objects = withPin(objects, s.pinOf(x.run))
	var out []string
	for _, want := range s.lessWithheld(s.sized(objects, x.run, 0)) {
		d, err := s.drift(want)
		if err != nil {
			return nil, err
		}
		if d != "" && len(out) < maxDrift {
			out = append(out, d)
		}
	}
	if len(out) == 0 && now != "" {
		r.agree(x.anchor, found, now)
	}
	return out, nil
}

// secretMissing reports whether the run's Secret is known to be gone. Secrets
// cannot be read here; a pod that waits for it says so, and goes on saying so for
// a while after it was made again.
func (r *Runtime) secretMissing(x *seen) bool {
	if r.memo.madeLately(x.run, time.Now()) {
		return false
	}
	missing := fmt.Sprintf("%q not found", render.RESTName(x.run))
	return slices.ContainsFunc(x.pods, func(p *corev1.Pod) bool {
		s := mainStatus(p)
		if s.State.Running != nil || p.DeletionTimestamp != nil {
			return false
		}
		_, words := waiting(p)
		return strings.Contains(words, missing) || strings.Contains(r.events.last(p.UID), missing)
	})
}

func (s *space) resourceQuotas() []*corev1.ResourceQuota {
	var quotas []*corev1.ResourceQuota
	for _, o := range s.quotas.GetStore().List() {
		if q, ok := o.(*corev1.ResourceQuota); ok {
			quotas = append(quotas, q)
		}
	}
	return quotas
}

// room is what the namespace's quotas leave.
func (s *space) room() flink.Room {
	quotas := s.resourceQuotas()
	if len(quotas) == 0 {
		return flink.Room{}
	}
	held := map[flink.Run]int64{} // by pods
	for _, o := range s.pods.GetStore().List() {
		if p, ok := o.(*corev1.Pod); ok && !s.stranded.has(p) { // its replacement needs room too
			if run, ok := runOf(p); ok {
				held[run] += memoryOf(p)
			}
		}
	}
	declared := map[flink.Run]int64{}
	for _, o := range s.deployments.GetStore().List() {
		d, ok := o.(*appsv1.Deployment)
		run, known := flink.Run{}, false
		if ok && d.DeletionTimestamp == nil {
			run, known = runOf(d)
		}
		if known && d.Spec.Replicas != nil {
			declared[run] += int64(*d.Spec.Replicas) * memoryOf(&corev1.Pod{Spec: d.Spec.Template.Spec})
		}
	}
	var missing int64
	for run, n := range declared {
		missing += max(n-held[run], 0)
	}
	return roomOf(s.namespace, quotas, missing)
}
