package ca

import (
	"context"
	"crypto/ecdsa"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Refusals of Reattest. ErrUnproven is the same for a cluster that never was, for one with no enrolment key on record and
// for a wrong key, so that a stranger learns nothing; only who holds the enrolment key learns more.
var (
	ErrUnproven = errors.New("this hub has no record of this agent's enrolment")
	ErrClone    = errors.New("the enrolment belongs to another site: the agent was copied, or its records were deleted")
	ErrCrowded  = errors.New("too many requests from this address; ask again later")
)

// Reattest implements EnrolService. It needs no client certificate: the enrolment key is the proof.
func (e *enrolment) Reattest(ctx context.Context, req *agentv1.ReattestRequest) (*agentv1.ReattestResponse, error) {
	m := e.members
	if !m.sources.allow(sourceOf(ctx), time.Now()) {
		m.count(outcomeOf(ErrCrowded))

		return nil, status.Error(codes.ResourceExhausted, ErrCrowded.Error())
	}
	ask, err := m.question(ctx, req)
	if err != nil {
		m.count("malformed")

		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	c, chain, err := m.reattest(ctx, ask)
	m.count(outcomeOf(err))
	if errors.Is(err, ErrClone) {
		m.suspect(ask.id.Name(), time.Now())
	}
	if err != nil {
		return nil, m.refuse("Reattest", err)
	}
	m.log.Info("issued a new certificate to a cluster whose certificate had expired", telemetry.KeyCluster, c.Name, "cluster_uid", c.UID,
		"agent_version", req.GetAgentVersion(), telemetry.KeySerial, identity.SerialOf(chain[0]))

	return agentv1.ReattestResponse_builder{
		Chain: raw(chain), Bundle: raw(m.authority.Roots()), NotAfter: timestamppb.New(chain[0].NotAfter), Receipt: m.receiptFor(c.UID),
	}.Build(), nil
}

// question is a request to reattest, well formed. proven tells that who asks holds the key that it names by keyHash;
// nothing yet says whose that is.
type question struct {
	id      identity.ID
	site    string
	pub     *ecdsa.PublicKey // of the new certificate
	keyHash string           // of the enrolment key
	proven  bool
	receipt []byte
}

// question reads a request, and costs the same whatever is in it and whomever it names: two signatures are checked.
func (m *Members) question(ctx context.Context, req *agentv1.ReattestRequest) (question, error) {
	pub, err := identity.ParseCSR(req.GetCsr())
	if err != nil {
		return question{}, err
	}
	id, err := identity.ParseID(req.GetSpiffeId())
	if err != nil {
		return question{}, err
	}
	claim := identity.Claim{Purpose: identity.ToReattest, Subject: id.String(), Site: req.GetSiteUid(), CSR: req.GetCsr()}
	keyHash, err := m.proven(ctx, claim, pub, req.GetEnrolmentKey())
	if err != nil && !errors.Is(err, identity.ErrClaim) {
		return question{}, err
	}

	return question{id: id, site: req.GetSiteUid(), pub: pub, keyHash: keyHash, proven: err == nil, receipt: req.GetReceipt()}, nil
}

// proven is the hash of an enrolment key that signed a claim for the connection of this call. csr is the key of the
// certificate that is asked for: it must be another one.
func (m *Members) proven(ctx context.Context, claim identity.Claim, csr *ecdsa.PublicKey, der []byte) (string, error) {
	key, err := identity.ParsePublicKey(der)
	if err != nil {
		return "", err
	}
	if key.Equal(csr) {
		return "", errors.New("the enrolment key cannot be used for a certificate")
	}
	keyHash, err := identity.KeyHash(key)
	if err != nil {
		return "", err
	}
	if claim.Hub, err = identity.HubID(m.authority.domain); err != nil {
		return "", err
	}
	conn, err := connectionOf(ctx)
	if err != nil {
		return "", err
	}
	signature := ""
	if sent := metadata.ValueFromIncomingContext(ctx, identity.ProofKey); len(sent) == 1 {
		signature = sent[0]
	}

	return keyHash, claim.Verify(conn, key, []byte(signature))
}

// reattest gives a cluster whose certificate ended a further one.
func (m *Members) reattest(ctx context.Context, q question) (store.Cluster, []*x509.Certificate, error) {
	if r, ok := m.readReceipt(q.id.Name(), q.receipt); ok && q.proven && r.EnrolmentKey == q.keyHash {
		if err := m.readmit(ctx, r, "", time.Time{}); err != nil {
			return store.Cluster{}, nil, err
		}
	}
	view := m.store.View()
	c, err := welcome(&view, m.authority.domain, q)
	if err != nil {
		return store.Cluster{}, nil, err
	}
	chain, err := m.issue(c.UID, q.pub)
	if err != nil {
		return store.Cluster{}, nil, err
	}
	serial := identity.SerialOf(chain[0])
	_, err = m.store.Write(ctx, audit(q.id.String(), "cluster.reattest", c.UID, serial), func(txn *store.Txn) error {
		// The same question again: it may have been removed or invited meanwhile.
		now, err := welcome(txn, m.authority.domain, q)
		if err != nil {
			return err
		}
		if m.justGiven(now, txn.Now()) {
			return ErrTooSoon
		}
		now.CertSerial, now.CertNotAfter, now.CertRoot = serial, chain[0].NotAfter, m.authority.numberOf(chain[0])
		txn.PutCluster(now)
		c = now

		return nil
	})
	if err != nil {
		return store.Cluster{}, nil, err
	}

	return c, chain, nil
}

// welcome decides on a question: who may have a certificate again.
func welcome(r reader, domain string, q question) (store.Cluster, error) {
	c, known := r.Cluster(q.id.Name())
	known = known && q.id.Role() == identity.RoleCluster && q.id.TrustDomain() == domain
	if !known {
		c = store.Cluster{}
	}
	same := subtle.ConstantTimeCompare([]byte(c.EnrolmentKey), []byte(q.keyHash)) == 1 // never of an empty one
	if !known || !same || !q.proven {
		return store.Cluster{}, ErrUnproven
	}
	if err := standing(c); err != nil {
		return store.Cluster{}, err
	}
	if c.SiteUID != "" && c.SiteUID != q.site {
		return store.Cluster{}, ErrClone
	}

	return c, nil
}

// justGiven bounds the writes that the certificates of one cluster cost.
func (m *Members) justGiven(c store.Cluster, now time.Time) bool {
	age := now.Sub(c.CertNotAfter.Add(-m.life))

	return 0 <= age && age < min(minRenewal, m.life/4)
}

// suspicion is how long a clone that was refused is spoken of: its agent asks again each hour.
const suspicion = 3 * time.Hour

// suspect remembers that somebody with the enrolment key of a cluster came from another site. There is one entry a
// cluster at most.
func (m *Members) suspect(clusterUID string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.suspects[clusterUID] = now
}

// Suspected is what a person has to know of a cluster whose enrolment was shown from another site; "" if there is
// nothing.
func (m *Members) Suspected(clusterUID string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	at, known := m.suspects[clusterUID]
	if !known {
		return ""
	}
	if time.Since(at) > suspicion {
		delete(m.suspects, clusterUID)

		return ""
	}

	view := m.store.View()
	c, _ := view.Cluster(clusterUID)

	return fmt.Sprintf("On %s the hub refused a certificate to a second agent with the identity of this cluster. It may be a copy: then stop it. "+
		"If the first agent is gone, run `waterwheel-agent takeover` where the second one runs, or give it the token of `waterwheel cluster invite %s --replace`",
		at.UTC().Format(time.RFC3339), c.Name)
}

// outcomeOf is the label that counts an answer.
func outcomeOf(err error) string {
	switch {
	case err == nil:
		return "given"
	case errors.Is(err, ErrUnproven):
		return "unproven"
	case errors.Is(err, ErrBanned):
		return "banned"
	case errors.Is(err, ErrClone):
		return "clone"
	case errors.Is(err, ErrTooSoon):
		return "too_soon"
	case errors.Is(err, ErrCrowded):
		return "crowded"
	default:
		return "failed"
	}
}

// sourceOf is where a call comes from.
func sourceOf(ctx context.Context) string {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return ""
	}

	return SourceOf(p.Addr)
}

// SourceOf is whom an address counts as, where strangers are bounded: it has no port.
func SourceOf(addr net.Addr) string {
	if addr == nil {
		return ""
	}
	from, err := netip.ParseAddrPort(addr.String())
	if err != nil {
		return addr.String()
	}
	ip := from.Addr().Unmap()
	if ip.Is4() {
		return ip.String()
	}

	return netip.PrefixFrom(ip.WithZone(""), 64).Masked().String() // one host has all of a /64
}

// connectionOf is the TLS connection under a call.
func connectionOf(ctx context.Context) (*tls.ConnectionState, error) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil, errors.New("call without a connection")
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok {
		return nil, errors.New("call without TLS")
	}

	return &info.State, nil
}
