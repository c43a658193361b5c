package session

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/policy"
	"github.com/waterwheel-io/waterwheel/internal/run"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Store is what the session needs of the agent's store. Its methods may be called from any goroutine.
type Store interface {
	Records
	Outbox
}

// Records are the rows of the hub.
type Records interface {
	// Standing is what the agent says of its records when it greets, and in each Tick.
	Standing() feed.Standing
	// Record takes a frame whole or not at all, durably, or refuses it with feed.ErrFenced.
	Record(ctx context.Context, f feed.Frame) (feed.Recorded, error)
	// Rejected is a nack for each row on record that is not in force: the hub may have missed it.
	Rejected() []feed.Nack
}

// RowRecorder starts to record the rows of a frame without its cursor, and does not block. It keeps the rows of each job in the
// order of its calls, and wakes a job as soon as its order is durable.
type RowRecorder func(ctx context.Context, f feed.Frame, wake func(uids []string)) (wait func() (feed.Recorded, error))

// Outbox is what the hub must not miss.
type Outbox interface {
	// PutReport keeps a status durably until it is settled.
	PutReport(ctx context.Context, uid string, st flink.Status) (feed.Report, error)
	// Reports are the statuses not settled yet, oldest first, at most one a job.
	Reports() []feed.Report
	// Settle forgets reports that the hub has on disk; the jobs among them that are gone are forgotten and returned.
	Settle(ctx context.Context, done []feed.Report) ([]string, error)
}

// Facts is what an agent says about its place.
type Facts struct {
	MemoryTotal   int64 // bytes of declared memory; 0: unlimited
	MemoryUsed    int64
	FlinkVersions []string
	Largest       int64         // bytes of the largest process that fits; 0: not known
	StateRoot     string        // of the state storage
	Tenants       flink.Served  // the same for as long as the agent runs
	Policy        *policy.Owner // likewise; nil: it is not reported
	SealingKey    []byte        // the public one. Empty: the owner allows no sealed secrets. nil: it is not known now
}

func (f Facts) equal(o Facts) bool {
	return f.MemoryTotal == o.MemoryTotal && f.MemoryUsed == o.MemoryUsed && slices.Equal(f.FlinkVersions, o.FlinkVersions) &&
		f.Largest == o.Largest && f.StateRoot == o.StateRoot && slices.Equal(f.SealingKey, o.SealingKey)
}

// Measured is what was measured of one job, oldest first.
type Measured struct {
	UID     string
	Term    int32
	Figures []flink.Figures
}

// Config of a Client. Store, Address, Credentials, Wake and Encode are required.
type Config struct {
	Store Store
	// RecordRows is for a store that writes each job by itself. With it the session receives on while the store writes, so one slow
	// write delays no order of another job. nil: each frame waits for the one before.
	RecordRows RowRecorder

	// Address of the hub, host:port. HTTP CONNECT proxies are used as the environment says.
	Address string
	// DialContext replaces the network, as in tests and behind relays. nil: TCP.
	DialContext func(ctx context.Context, addr string) (net.Conn, error)
	// Credentials of new connections; they must read the certificate anew at each handshake.
	Credentials credentials.TransportCredentials
	// Rotated is signalled when there is a new certificate. nil: never.
	Rotated <-chan struct{}
	// Jitter spreads the retries and ticks of many agents: a number in [0, 1). nil: a random one.
	Jitter func() float64

	// Wake is called with the uids whose order changed, from any goroutine. It must not block.
	Wake func(uids []string)
	// Copied is called each time the hub refuses this agent as a copy of another one. nil: nobody has to know.
	Copied func()
	// LiveRows are offered to a hub that has lost changes. nil: this agent offers none.
	LiveRows func(ctx context.Context) ([]feed.Row, error)
	// Receipt is the hub's signed record of the cluster. nil: there is none.
	Receipt func() []byte
	// KeepReceipt saves a newer one. nil: it is dropped.
	KeepReceipt func([]byte) error
	// Encode brings a status to the wire.
	Encode func(flink.Status) *flinkv1.JobStatus
	// Censor changes each text about a job before it is sent. Credentials are masked also without one.
	Censor Censor
	// Withhold makes the messages of a status anew, without any text of the job. They are not given to Censor then. It may be nil.
	Withhold func(uid string, st flink.Status) flink.Status
	// Facts about the place, asked at each Tick. nil: nothing is said.
	Facts func() Facts
	// Health of the agent, asked for the Hello and at each Tick. It must not block. nil, also as its result: nothing is said.
	Health func() *agenthealth.Report
	// Figures are what was measured of at most so many jobs since the last call. They are sent when nothing else is to be said.
	// nil: nothing is measured.
	Figures func(most int) []Measured
	// FiguresReady has them sent before the next Tick. It may be nil.
	FiguresReady <-chan struct{}
	// Answer answers a call for logs or a page of Flink. nil: the hub is not offered that.
	Answer Answerer
	// Fences says that the runs here can watch and fence another term.
	Fences bool
	// Uploads says that the runs here get uploaded jars, see FetchJar.
	Uploads bool

	AgentVersion string
	Metrics      *telemetry.Agent // nil: none
	Logger       *slog.Logger     // nil: none
}

func (c Config) validate() error {
	var errs []error
	for what, missing := range map[string]bool{
		"store": c.Store == nil, "address": c.Address == "", "credentials": c.Credentials == nil,
		"wake": c.Wake == nil, "encode": c.Encode == nil,
	} {
		if missing {
			errs = append(errs, errors.New("session: "+what+" is required"))
		}
	}

	return errors.Join(errs...)
}

// The pace of the client.
const (
	ackDelay     = 50 * time.Millisecond  // an ack waits so long for others
	ackBytes     = feed.FrameTarget       // or until so many bytes wait for it
	reportGap    = 250 * time.Millisecond // between two reports without a change of state
	refreshGap   = 10 * time.Second       // before a status is sent of which only the time is new
	reportRows   = 500
	reportBytes  = feed.FrameTarget
	welcomeAfter = 30 * time.Second // a hub that does not answer a Hello within it is none
	rotateRetry  = 30 * time.Second // between tries to open the second stream
	refusedRetry = time.Minute      // before the next stream, where the place did not let something be put on record
	settledAfter = 30 * time.Second // a stream that lived so long was a good one: back-off begins anew
	freshAfter   = 5 * time.Hour    // a stream is followed by the next before the hub ends its connection for its age
)

// reconnect is how long the client waits between two streams.
func reconnect() run.Backoff { return run.Backoff{Min: feed.ReconnectMin, Max: feed.ReconnectMax} }
