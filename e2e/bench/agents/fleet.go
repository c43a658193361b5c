package agents

import (
	"context"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// AckAfter is how long the product's agent gathers rows for one ack.
const AckAfter = 50 * time.Millisecond

// sources is the number of loopback addresses that agents dial from: a hub bounds the handshakes of one address.
const sources = 250

// Fleet is the agents of one hub.
type Fleet struct {
	Agents []*Agent
	Told   contest.Told // the rows that were recorded

	ctx    context.Context
	stop   context.CancelFunc
	all    sync.WaitGroup
	addr   string
	failed atomic.Pointer[string] // why a stream ended last

	streams, inSync atomic.Int64
}

// New makes an agent for each cluster of a hub, by the clusters' uids. The hub's directory has the authority that their
// certificates come from. They dial addr once they are started.
func New(ctx context.Context, dir, addr string, uids []string) (*Fleet, error) {
	authority, err := ca.Open(filepath.Join(dir, "ca"))
	if err != nil {
		return nil, err
	}
	roots := identity.Pool(authority.Roots()...)
	f := &Fleet{addr: addr}
	f.ctx, f.stop = context.WithCancel(ctx)
	for i, uid := range uids {
		key, err := identity.NewKey()
		if err != nil {
			return nil, err
		}
		id, err := identity.ClusterID(authority.TrustDomain(), uid)
		if err != nil {
			return nil, err
		}
		chain, err := authority.Issue(id, &key.PublicKey, 24*time.Hour)
		if err != nil {
			return nil, err
		}
		cert, err := identity.TLSCertificate(key, chain...)
		if err != nil {
			return nil, err
		}
		tls := identity.ClientTLS(identity.Client{Source: identity.NewStaticSource(cert, roots), TrustDomain: authority.TrustDomain()})
		f.Agents = append(f.Agents, &Agent{
			fleet: f, site: "site-" + uid, creds: credentials.NewTLS(tls), records: newRecords(),
			from: &net.TCPAddr{IP: net.IPv4(127, 1, 0, byte(1+i%sources))},
		})
	}
	return f, nil
}

// Close ends all agents and waits for them.
func (f *Fleet) Close() {
	f.stop()
	f.all.Wait()
}

// InSync is how many agents have a stream and the hub's rows.
func (f *Fleet) InSync() int { return int(f.inSync.Load()) }

// Streams is how many agents have a stream.
func (f *Fleet) Streams() int { return int(f.streams.Load()) }

// Trouble is why a stream ended last.
func (f *Fleet) Trouble() string {
	if s := f.failed.Load(); s != nil {
		return *s
	}
	return "no stream has ended"
}
