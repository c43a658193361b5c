package enrol

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const (
	keyFile       = "agent.key"     // for the next request to join; after that, of the SVID too
	enrolmentFile = "enrolment.key" // never of a certificate, never changed
	svidFile      = "svid.json"
)

// Keeper keeps the keys and the SVID between two lives of the agent.
type Keeper interface {
	// Load returns what is kept under a name, or an error that is fs.ErrNotExist.
	Load(name string) ([]byte, error)
	// Has reports whether something is kept under a name, and is no look at what: see Replace.
	Has(name string) (bool, error)
	// Replace keeps data under a name, whole and durably. It may refuse where another process did since this one loaded it.
	Replace(name string, data []byte) error
	// String says where it keeps things, for people.
	String() string
}

// Token is where the join token comes from.
type Token interface {
	// Read returns the token, "" if there is none.
	Read() (string, error)
	// Discard destroys a token that was used. One that is not there is no error.
	Discard() error
	// String says where it is, for people.
	String() string
}

// directory is a Keeper on a host.
type directory string

// Load implements Keeper.
func (d directory) Load(name string) ([]byte, error) {
	return os.ReadFile(filepath.Join(string(d), name))
}

// Has implements Keeper.
func (d directory) Has(name string) (bool, error) {
	_, err := os.Stat(filepath.Join(string(d), name))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}

	return err == nil, err
}

// Replace implements Keeper. It makes the directory if it is missing.
func (d directory) Replace(name string, data []byte) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return fmt.Errorf("creating the identity directory: %w", err)
	}

	return replace(filepath.Join(string(d), name), data)
}

// String implements Keeper.
func (d directory) String() string { return string(d) }

// tokenFile is a Token in a file.
type tokenFile string

// Read implements Token.
func (f tokenFile) Read() (string, error) { return readToken(string(f)) }

// Discard implements Token.
func (f tokenFile) Discard() error {
	if err := os.Remove(string(f)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	return nil
}

// String implements Token.
func (f tokenFile) String() string { return string(f) }

// svid is one certificate of this agent with all that belongs to it. Never changed once made.
type svid struct {
	cluster string
	id      identity.ID
	key     *ecdsa.PrivateKey
	chain   []*x509.Certificate
	bundle  []*x509.Certificate
	renewAt time.Time
	receipt []byte // the hub's signed record of the cluster; nil: an older hub gave none
}

func (s *svid) notAfter() time.Time { return s.chain[0].NotAfter }

// end says why an SVID can no longer be used.
func (s *svid) end() string {
	if time.Now().Before(s.notAfter()) {
		return "the hub no longer accepts the certificate"
	}

	return "certificate expired " + s.notAfter().UTC().Format(time.RFC3339)
}

// record is the form on disk: one file, so that it is replaced as a whole.
type record struct {
	Cluster string    `json:"cluster"`
	ID      string    `json:"id"`
	RenewAt time.Time `json:"renewAt"`
	Key     string    `json:"key,omitempty"` // PEM; missing in what agents wrote before keys changed: keyFile
	Chain   string    `json:"chain"`         // PEM
	Bundle  string    `json:"bundle"`        // PEM
	Receipt []byte    `json:"receipt,omitempty"`
}

func (s *svid) save(to Keeper) error {
	key, err := identity.EncodeKey(s.key)
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(record{
		Cluster: s.cluster, ID: s.id.String(), RenewAt: s.renewAt.Round(0), Key: string(key), Receipt: s.receipt,
		Chain:  string(identity.EncodeCertificates(s.chain...)),
		Bundle: string(identity.EncodeCertificates(s.bundle...)),
	}, "", "  ")
	if err != nil {
		return fmt.Errorf("encoding the SVID: %w", err)
	}

	return to.Replace(svidFile, text)
}

// loadSVID reads what save wrote. older is the key of one that was written without its key.
func loadSVID(from Keeper, older *ecdsa.PrivateKey) (*svid, error) {
	name := from.String()
	text, err := from.Load(svidFile)
	if err != nil {
		return nil, fmt.Errorf("reading the SVID: %w", err)
	}
	var r record
	if err := json.Unmarshal(text, &r); err != nil {
		return nil, fmt.Errorf("reading the SVID in %s: %w", name, err)
	}
	s := &svid{cluster: r.Cluster, renewAt: r.RenewAt, key: older, receipt: r.Receipt}
	if r.Key != "" {
		if s.key, err = identity.DecodeKey([]byte(r.Key)); err != nil {
			return nil, fmt.Errorf("reading the key of the SVID in %s: %w", name, err)
		}
	}
	if s.chain, err = identity.DecodeCertificates([]byte(r.Chain)); err != nil {
		return nil, fmt.Errorf("reading the SVID in %s: %w", name, err)
	}
	if s.bundle, err = identity.DecodeCertificates([]byte(r.Bundle)); err != nil {
		return nil, fmt.Errorf("reading the roots in %s: %w", name, err)
	}
	if s.id, err = identity.IDOf(s.chain[0]); err != nil {
		return nil, fmt.Errorf("reading the SVID in %s: %w", name, err)
	}

	return s, nil
}

func loadOrMakeKey(in Keeper, name string) (*ecdsa.PrivateKey, error) {
	text, err := in.Load(name)
	if err == nil {
		key, err := identity.DecodeKey(text)
		if err != nil {
			return nil, fmt.Errorf("reading %s in %s: %w", name, in, err)
		}

		return key, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading %s: %w", name, err)
	}
	key, err := identity.NewKey()
	if err != nil {
		return nil, err
	}

	return key, keepKey(in, name, key)
}

func keepKey(in Keeper, name string, key *ecdsa.PrivateKey) error {
	text, err := identity.EncodeKey(key)
	if err != nil {
		return err
	}

	return in.Replace(name, text)
}

// keepEvery is how often it is looked whether the identity is still where it is kept.
const keepEvery = time.Minute

// keep puts the identity back where somebody deleted it: nobody but this process may know it. The SVID comes last, since
// without the keys it is worth nothing.
func (a *Agent) keep(now time.Time) {
	s := a.current()
	if s == nil || now.Sub(a.seenAt) < keepEvery {
		return
	}
	a.seenAt = now
	if there, err := a.cfg.Keeper.Has(svidFile); there || err != nil {
		return
	}
	err := errors.Join(keepKey(a.cfg.Keeper, enrolmentFile, a.enrolment), keepKey(a.cfg.Keeper, keyFile, a.key), s.save(a.cfg.Keeper))
	if err != nil {
		a.cfg.Logger.Error("the identity was deleted and cannot be restored: after a restart this cluster must be invited again", "from", a.cfg.Keeper.String(), telemetry.Err(err))

		return
	}
	a.cfg.Logger.Warn("the identity was deleted; restored it", "into", a.cfg.Keeper.String())
}

// readToken is the join token in a file, "" if there is no file or nothing in it.
func readToken(name string) (string, error) {
	text, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("reading the join token: %w", err)
	}

	return strings.TrimSpace(string(text)), nil
}

func readBundle(name string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("reading trusted roots: %w", err)
	}
	roots, err := identity.DecodeCertificates(text)
	if err != nil {
		return nil, fmt.Errorf("reading trusted roots in %s: %w", name, err)
	}

	return roots, nil
}

// replace puts a file in place whole and durably, readable by its owner alone.
func replace(name string, data []byte) error {
	dir := filepath.Dir(name)
	f, err := os.CreateTemp(dir, filepath.Base(name)+".*") // mode 0600
	if err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", name, errors.Join(err, os.Remove(f.Name())))
	}
	d, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}

	return nil
}

// Joined returns the cluster that an agent with these keys has joined as, "" if it has not.
func Joined(keeper Keeper) (string, error) {
	text, err := keeper.Load(svidFile)
	if errors.Is(err, fs.ErrNotExist) {
		b, err := loadBinding(keeper)

		return b.Cluster, err
	}
	if err != nil {
		return "", fmt.Errorf("reading the SVID: %w", err)
	}
	var r record
	if err := json.Unmarshal(text, &r); err != nil {
		return "", fmt.Errorf("reading the SVID in %s: %w", keeper, err)
	}

	return r.Cluster, nil
}
