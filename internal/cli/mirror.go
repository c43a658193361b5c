package cli

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// mirror has the jobs of a watch. While it has none that works, its user polls: that serves older hubs too, and tells what is wrong.
type mirror struct {
	changed chan struct{}
	stop    func()

	mu   sync.Mutex // guards what follows
	jobs map[jobKey]*flinkv1.Job
	live bool // jobs is complete and up to date
}

type jobKey struct{ tenant, name string }

func (k jobKey) compare(o jobKey) int {
	return cmp.Or(cmp.Compare(k.tenant, o.tenant), cmp.Compare(k.name, o.name))
}

// mirror watches jobs until stop is called, and connects again after each break.
func (h *hub) mirror(ctx context.Context, req *adminv1.WatchJobsRequest) *mirror {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	m := &mirror{changed: make(chan struct{}, 1), jobs: map[jobKey]*flinkv1.Job{}, stop: func() { cancel(); running.Wait() }}
	if h.watches == nil {
		return m
	}
	req = proto.CloneOf(req)
	follow := func() (tooOld bool, _ error) {
		err := m.follow(ctx, h.watches, req)
		m.mu.Lock()
		defer m.mu.Unlock()
		m.live = false
		return unknownCall(err), nil
	}
	running.Go(func() {
		if tooOld, _ := follow(); !tooOld {
			_ = poll(ctx, follow) // it ends with ctx
		}
	})
	return m
}

// follow reads one stream, and keeps its newest token in the request. A hub that is silent for too long counts as away.
func (m *mirror) follow(ctx context.Context, hub adminv1connect.FleetServiceClient, req *adminv1.WatchJobsRequest) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(answerLimit, cancel)
	defer silence.Stop()
	stream, err := hub.WatchJobs(ctx, proto.CloneOf(req))
	if err != nil {
		return err
	}
	defer stream.Close()
	defer cancel() // first, so that Close waits for nothing
	for {
		news, err := stream.Receive()
		if err != nil {
			return err
		}
		silence.Reset(answerLimit)
		if news.GetSnapshot() || news.GetToken() != "" {
			req.SetToken(news.GetToken())
		}
		m.take(news)
	}
}

func (m *mirror) take(news *adminv1.WatchJobsResponse) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if news.GetSnapshot() {
		clear(m.jobs)
	}
	for _, gone := range news.GetRemoved() {
		delete(m.jobs, jobKey{gone.GetTenant(), gone.GetName()})
	}
	for _, j := range news.GetJobs() {
		m.jobs[jobKey{j.GetMetadata().GetTenant(), j.GetMetadata().GetName()}] = j
	}
	if m.live = news.GetToken() != ""; m.live {
		select {
		case m.changed <- struct{}{}:
		default:
		}
	}
}

// now gives the jobs by tenant and name; not ok: ask the hub.
func (m *mirror) now() (jobs []*flinkv1.Job, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.live {
		return nil, false
	}
	for _, key := range slices.SortedFunc(maps.Keys(m.jobs), jobKey.compare) {
		jobs = append(jobs, m.jobs[key])
	}
	return jobs, true
}

// each is poll that also looks after each change.
func (m *mirror) each(ctx context.Context, look func() (done bool, err error)) error {
	return pollOr(ctx, m.changed, look)
}

// mirrorJob watches one job of the tenant.
func (h *hub) mirrorJob(ctx context.Context, name string) *mirror {
	return h.mirror(ctx, adminv1.WatchJobsRequest_builder{Tenant: h.tenant, Filter: adminv1.JobFilter_builder{Name: name}.Build()}.Build())
}

// jobIn is the job of a mirror of one job. If that has none, the hub says why.
func (h *hub) jobIn(ctx context.Context, m *mirror, name string) (*flinkv1.Job, error) {
	if jobs, _ := m.now(); len(jobs) == 1 {
		return jobs[0], nil
	}
	return h.job(ctx, name)
}
