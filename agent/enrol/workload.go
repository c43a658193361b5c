package enrol

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/workload"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// bindingFile holds a binding, in place of the keys and the SVID.
const bindingFile = "binding.json"

// binding is the hub's word on which cluster the agent's SPIFFE ID stands for. Its fields are saved.
type binding struct {
	Cluster  string    `json:"cluster"`
	UID      string    `json:"uid"`
	JoinedAt time.Time `json:"joinedAt"`
	Receipt  []byte    `json:"receipt,omitempty"`
}

// loadBinding is zero if there is none.
func loadBinding(from Keeper) (b binding, err error) {
	text, err := from.Load(bindingFile)
	if errors.Is(err, fs.ErrNotExist) {
		return binding{}, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &b)
	}
	if err != nil {
		return binding{}, fmt.Errorf("reading %s in %s: %w", bindingFile, from, err)
	}

	return b, nil
}

// Workload is the membership of an agent whose SVID comes from a Workload API. It saves no key. Its methods are those of Agent, and
// safe for concurrent use; Run is called once.
type Workload struct {
	cfg     Config
	source  *workload.Source
	hubID   string
	rotated chan struct{} // size 1
	joined  chan struct{} // closed when the session may begin

	saving sync.Mutex // held while the binding changes

	mu      sync.Mutex // guards what follows
	binding binding
	message string // why the last request to join failed
}

// NewWorkload reads what an earlier life left. Of cfg it uses Dir or Keeper, Hub, AgentVersion, Dial, Welcomed, Joining and Logger.
func NewWorkload(cfg Config, api workload.Config, hubID string) (*Workload, error) {
	if cfg.Keeper == nil {
		cfg.Keeper = directory(cfg.Dir)
	}
	kept, err := loadBinding(cfg.Keeper)
	if err == nil && kept.Cluster == "" {
		kept.Cluster, err = Joined(cfg.Keeper) // it may have joined with a token before
	}
	if err != nil {
		return nil, err
	}

	return &Workload{
		cfg: cfg, source: workload.New(api, cfg.Logger), hubID: hubID, binding: kept,
		rotated: make(chan struct{}, 1), joined: make(chan struct{}),
	}, nil
}

// TLS is the configuration for connections to the hub.
func (w *Workload) TLS() *tls.Config { return w.source.Client(w.hubID) }

// Wait returns nil when the agent has an SVID and knows its cluster; an error only if ctx ends first.
func (w *Workload) Wait(ctx context.Context) error {
	select {
	case <-w.joined:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Rotated gets a signal (never more than one is held) after each new SVID, and after joining. One receiver.
func (w *Workload) Rotated() <-chan struct{} { return w.rotated }

// Receipt is the hub's signed record of this cluster; nil: it has none.
func (w *Workload) Receipt() []byte { return w.current().Receipt }

// Status is the membership of this moment.
func (w *Workload) Status() Status {
	var st Status
	st.WorkloadID, st.NotAfter = w.source.Current()
	w.mu.Lock()
	st.Cluster, st.Message = w.binding.Cluster, w.message
	w.mu.Unlock()
	if trouble := w.source.Trouble(); trouble != "" {
		st.Message = trouble + ". Jobs keep running"
	} else if w.cfg.Welcomed() {
		st.Message = ""
	}

	return st
}

// Run follows the Workload API and joins, until ctx ends. No trouble with the hub or the Workload API ends it.
func (w *Workload) Run(ctx context.Context) error {
	var following sync.WaitGroup
	defer following.Wait()
	following.Go(func() { _ = w.source.Run(ctx) }) // ends with ctx alone
	release := sync.OnceFunc(func() { close(w.joined) })
	// It asks at the start, and whenever it has no stream: the cluster may have been invited again, or the hub restored.
	for asked := 0; ; {
		wait := look
		switch {
		case w.cfg.Welcomed():
			asked = 0
		case w.source.Valid():
			w.say(w.join(ctx))
			wait = max(wait, run.Backoff{Min: retryMin, Max: joinMax}.Next(asked, rand.Float64()))
			asked++
			if w.current().UID != "" {
				release()
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		case <-w.source.Changed():
			w.signal()
		}
	}
}

func (w *Workload) join(ctx context.Context) error {
	old := w.current()
	var resp *agentv1.JoinResponse
	err := w.cfg.call(ctx, w.TLS(), func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		resp, err = agentv1.NewWorkloadServiceClient(conn).Join(ctx, agentv1.JoinRequest_builder{
			AgentVersion: w.cfg.AgentVersion, Receipt: old.Receipt,
		}.Build())

		return err
	})
	if err != nil {
		return w.explain(err, old.UID != "")
	}
	got := binding{Cluster: resp.GetClusterName(), UID: resp.GetClusterUid(), JoinedAt: resp.GetJoinedAt().AsTime(), Receipt: resp.GetReceipt()}
	fresh := got.UID != old.UID || !got.JoinedAt.Equal(old.JoinedAt)
	if !fresh && string(got.Receipt) == string(old.Receipt) {
		return nil
	}
	// An agent that only lost its binding also begins anew. That costs one transfer of its orders, and changes no job.
	if fresh && w.cfg.Joining != nil {
		if err := w.cfg.Joining(ctx); err != nil {
			return err
		}
	}
	if err := w.save(func(b *binding) { *b = got }); err != nil {
		return err
	}
	if fresh {
		w.signal()
		w.cfg.Logger.Info("joined", telemetry.KeyCluster, got.Cluster)
	}

	return nil
}

// KeepReceipt saves a newer receipt with the binding.
func (w *Workload) KeepReceipt(receipt []byte) error {
	return w.save(func(b *binding) { b.Receipt = receipt })
}

// save changes the binding where it is kept, and then in memory.
func (w *Workload) save(change func(*binding)) error {
	w.saving.Lock()
	defer w.saving.Unlock()
	b := w.current()
	change(&b)
	saved, err := json.MarshalIndent(b, "", "  ")
	if err != nil {
		return err
	}
	if err := w.cfg.Keeper.Replace(bindingFile, saved); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.binding = b

	return nil
}

// explain is what a person has to know of a failed request. It is nil if a member only has no connection: the session says that.
func (w *Workload) explain(err error, member bool) error {
	switch why := text(err); {
	case permanent(err):
		return refusalError(why)
	case strings.Contains(why, "remote error: tls"): // TLS cannot tell a client why
		id, _ := w.source.Current()

		return refusalError(fmt.Sprintf("the hub refused the SVID of %s: its Workload API needs the bundle of that trust domain; see the hub's log", id))
	case member:
		return nil
	default:
		return errors.New(why)
	}
}

// refusalError is an answer of the hub that trying again does not change.
type refusalError string

// Error implements error.
func (r refusalError) Error() string { return string(r) }

// say keeps the outcome of a request to join for Status, and logs when trouble begins and each new refusal.
func (w *Workload) say(err error) {
	message := ""
	if err != nil {
		message = "cannot join: " + err.Error()
	}
	w.mu.Lock()
	before := w.message
	w.message = message
	w.mu.Unlock()
	if _, refused := errors.AsType[refusalError](err); message != "" && (before == "" || refused && message != before) {
		w.cfg.Logger.Warn("membership needs attention", "message", message)
	}
}

func (w *Workload) current() binding {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.binding
}

func (w *Workload) signal() {
	select {
	case w.rotated <- struct{}{}:
	default:
	}
}
