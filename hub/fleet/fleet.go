package fleet

import (
	"context"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/internal/presence"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// Live is what is known of a cluster's agent.
type Live struct {
	Up        bool
	LastSeen  time.Time // zero: not since the hub started
	Total     int64     // bytes of memory that jobs may declare; 0: no limit is known
	Used      int64
	Largest   int64 // bytes of the largest process that fits; 0: not known
	Versions  []string
	StateRoot string
	Tenants   flink.Served
	Fences    bool // its runs can watch and fence another term

	LacksAPIServer bool // its agent says so, and Up is false
}

// Jobs is how jobs are moved: see jobs.Service.
type Jobs interface {
	Move(ctx context.Context, who, tenant, name, to string) (store.Job, error)
	Rescue(ctx context.Context, who, tenant, name, to string) (store.Job, error)
	Try(ctx context.Context, who, tenant, name, to string) (store.Job, error)
}

// Config of a Fleet.
type Config struct {
	Store *store.Store
	Jobs  Jobs
	// Watches is how silent jobs are watched and taken over; nil: they are not.
	Watches Watches
	Live    func(clusterUID string) Live
	// TryEvery is how often other clusters are checked for a job that the hub may place or fail over; 0: never.
	TryEvery time.Duration
	Logger   *slog.Logger
}

// Fleet is all clusters. Make one with New; Run carries out what people ordered.
type Fleet struct {
	Config
	began  time.Time
	idle   map[string]time.Time // clusters that are drained and of which no job can leave, since when; owned by Run
	silent map[string]time.Time // clusters whose jobs may be watched or wait, and when to plan for them again; owned by Run

	mu    sync.Mutex // guards those below
	world *place.World
	of    []place.Cluster // that world was made with
	made  time.Time
}

// New makes a Fleet.
func New(cfg Config) *Fleet {
	return &Fleet{Config: cfg, began: time.Now(), idle: map[string]time.Time{}, silent: map[string]time.Time{}}
}

// Rhythms.
const (
	lookEvery  = time.Second
	tryAtMost  = time.Minute // between two checks that nobody asked for
	worldLasts = 2 * time.Second
)

// Run drains clusters, brings back the jobs of lost and replaced ones and has homes checked, until ctx ends.
func (f *Fleet) Run(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	tried := time.Now()
	f.recallWatches()
	for {
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookEvery)
			defer cancel()
			f.endSilences(last)
			return nil
		case <-tick.C:
		}
		f.endSilences(ctx)
		f.saveSilences(ctx)
		f.drains(ctx)
		f.replacements(ctx)
		f.failovers(ctx)
		if f.TryEvery > 0 && time.Since(tried) >= min(tryAtMost, f.TryEvery) {
			tried = time.Now()
			f.tryNext(ctx)
		}
	}
}

// failed logs what could not be done for a job. It is tried again.
func (f *Fleet) failed(what string, j store.Job, err error) {
	f.Logger.Warn("job cannot be moved yet", "for", what, telemetry.KeyJob, j.Tenant+"/"+j.Name, telemetry.Err(err))
}

// reader is a view, or a write under way.
type reader interface {
	command.Clusters
	ClusterByName(name string) (store.Cluster, bool)
	JobsOf(clusterUID string) []string
	Job(uid string) (store.Job, bool)
	CannotOpen(c store.Cluster, tenant string, specs ...flink.Spec) string
	NeededIn(c store.Cluster, j store.Job) []flink.Spec
}

// clusters are those that are not removed, as they are now.
func (f *Fleet) clusters(r reader) []place.Cluster {
	var out []place.Cluster
	for _, c := range r.Clusters() {
		if command.IsRemoved(c) {
			continue
		}
		l := f.Live(c.UID)
		p := place.Cluster{
			UID: c.UID, Name: c.Name, Labels: c.Labels, Cordoned: c.Cordoned,
			Versions: l.Versions, Total: l.Total, Used: l.Used, Largest: l.Largest, Storage: l.StateRoot,
			Tenants: c.Tenants, Agent: l.Tenants,
		}
		switch {
		case c.State == store.ClusterInvited:
			p.Away = "its agent has not joined yet"
		case c.Awaited():
			p.Away = "it has not confirmed its jobs since the hub was restored"
		case l.LacksAPIServer && f.agent(l).GetsNoJobs():
			p.Away = "its API server does not answer"
		case f.agent(l).GetsNoJobs():
			p.Away = "it is not connected"
		}
		out = append(out, p)
	}
	return out
}

// Away reports whether a cluster has been silent for too long to get jobs.
func (f *Fleet) Away(clusterUID string) bool { return f.agent(f.Live(clusterUID)).GetsNoJobs() }

func (f *Fleet) agent(l Live) presence.Agent {
	return presence.Agent{Up: l.Up, LastSeen: l.LastSeen, HubStarted: f.began, Now: time.Now()}
}

// census is the world of now, and the jobs in it.
func (f *Fleet) census(r reader) (*place.World, []place.Job) {
	clusters := f.clusters(r)
	var all []place.Job
	declared := map[string]int64{}
	for _, c := range clusters {
		for _, uid := range r.JobsOf(c.UID) {
			if j, ok := r.Job(uid); ok {
				p := f.jobOf(r, j, c.UID)
				declared[c.UID] += p.Memory
				declared[p.StandsBy] += p.Memory
				all = append(all, p)
			}
		}
	}
	for i, c := range clusters {
		clusters[i].Used = max(c.Used, declared[c.UID]) // what was given to it lately may not be there yet
	}
	return place.New(clusters, all), all
}

// placeable is a job for which the clusters are unfit that cannot open its secrets.
func placeable(r reader, j store.Job, at string) place.Job {
	p := place.JobOf(j.Job, at)
	if len(j.Spec.SecretVersions)+len(j.RunningSpec().SecretVersions) == 0 {
		return p
	}
	p.Unfit = map[string]string{}
	for _, c := range r.Clusters() {
		if c.Serves(j.Tenant) {
			p.Unfit[c.UID] = r.CannotOpen(c, j.Tenant, r.NeededIn(c, j)...)
		}
	}
	return p
}

// jobOf is a job as it is placed, and why it cannot leave.
func (f *Fleet) jobOf(r reader, j store.Job, at string) place.Job {
	p := placeable(r, f.Store.Reported(j, at), at)
	row, _ := f.Store.Status(j.UID)
	if j.Watched() {
		p.StandsBy = j.Trial.To
	}
	held := row.Status.Condition(flink.ConditionHeld)
	switch stage := command.StageOf(r, j, row); {
	case stage == command.Unclear:
		p.Held = "the job " + string(stage) + ": see `waterwheel recover`"
	case command.Admit(stage, command.Upkeep) == command.Refused:
		p.Held = "the job " + string(stage)
	case held.Status == flink.True:
		p.Held = held.Message
	case row.Status.State == flink.Finished:
		p.Held = "the job has finished: delete it if you no longer need it"
	}
	return p
}

// Choose finds a cluster for a job with spec.placement. It counts the running jobs every few seconds only, and adds those that it has
// placed since: many jobs can come at once.
func (f *Fleet) Choose(t *store.Txn, want flink.Job, at string) (store.Cluster, string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if now := f.clusters(t); f.world == nil || time.Since(f.made) > worldLasts || !reflect.DeepEqual(now, f.of) {
		f.world, _ = f.census(t)
		f.of, f.made = now, time.Now()
	}
	j := placeable(t, store.Job{Job: want, SecretsChosen: t.Revision()}, at)
	if c, ok := f.world.Place(&j); ok {
		found, _ := t.Cluster(c.UID)
		return found, ""
	}
	against := []string{"no cluster can run the job"}
	owns := t.OwnsClusters(j.Tenant)
	for _, v := range f.world.Explain(j) {
		if c, _ := t.ClusterByName(v.Cluster); len(against) <= 3 && c.OwnedBy(j.Tenant) == owns { // its callers may not see open clusters
			against = append(against, v.Cluster+": "+v.Against)
		}
	}
	if len(against) == 1 {
		against[0] += ": tenant " + j.Tenant + " has none"
	}
	return store.Cluster{}, strings.Join(against, "; ")
}
