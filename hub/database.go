package hub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

// Database is the PostgreSQL database that the replicas of a hub share. Without URLFile there is none.
type Database struct {
	// URLFile holds the URL, with the password. It is read again for each new connection.
	URLFile string `yaml:"urlFile,omitempty"`
	// Lease is how long a leader may be silent before another replica takes over. 0: 3 s.
	Lease time.Duration `yaml:"lease,omitempty"`
	// ReplicaHost is the name or address at which other replicas reach this one. Empty: where it listens, or else the machine's name.
	ReplicaHost string `yaml:"replicaHost,omitempty"`
}

func (d Database) isSet() bool          { return d.URLFile != "" }
func (d Database) lease() time.Duration { return cmp.Or(d.Lease, 3*time.Second) }

func (d Database) validate() error {
	var errs []error
	if !d.isSet() && d != (Database{}) {
		errs = append(errs, errors.New("database.urlFile: is required for replicas: a file with a URL such as postgres://USER:PASSWORD@HOST/NAME"))
	}
	if strings.Contains(d.URLFile, "://") { // not quoted: it may have the password
		errs = append(errs, errors.New("database.urlFile: is a URL: must be the name of a file that holds the URL"))
	}
	if d.lease() < time.Second || d.lease() > time.Minute {
		errs = append(errs, fmt.Errorf("database.lease: %s: must be 1s to 1m", d.Lease))
	}
	if h := d.ReplicaHost; strings.ContainsAny(h, " /:") && net.ParseIP(h) == nil {
		errs = append(errs, fmt.Errorf("database.replicaHost: %q: must be a DNS name or an IP address, without a port", h))
	}

	return errors.Join(errs...)
}

func (d Database) url() (string, error) {
	text, err := os.ReadFile(d.URLFile)
	if err != nil {
		return "", fmt.Errorf("database.urlFile: %w", err)
	}

	return strings.TrimSpace(strings.TrimPrefix(string(text), "\ufeff")), nil
}

// addresses are where other replicas reach the ports that listen at agents and admin.
func (d Database) addresses(agents, admin net.Addr) (a postgres.Addresses, err error) {
	if a.Agents, err = d.address(agents); err == nil {
		a.Admin, err = d.address(admin)
	}

	return a, err
}

func (d Database) address(listen net.Addr) (string, error) {
	host, port, err := net.SplitHostPort(listen.String())
	switch {
	case err != nil:
	case d.ReplicaHost != "":
		host = d.ReplicaHost
	case net.ParseIP(host).IsUnspecified():
		host, err = os.Hostname()
	}

	return net.JoinHostPort(host, port), err
}

// openDatabase checks a configuration and its keys, and returns their fingerprint.
func openDatabase(ctx context.Context, cfg Config) (db *postgres.DB, keys string, err error) {
	if err := cfg.Validate(); err != nil {
		return nil, "", err
	}
	if !cfg.Database.isSet() {
		return nil, "", errors.New("database.urlFile: is not set in the hub's configuration: name a file with a URL such as postgres://USER:PASSWORD@HOST/NAME")
	}
	if err := needKeys(cfg.Dir); err != nil {
		return nil, "", err
	}
	if _, err := openAuthority(cfg); err != nil {
		return nil, "", err
	}
	mac, err := openMAC(cfg.Dir)
	if err != nil {
		return nil, "", err
	}
	db, err = postgres.Open(ctx, cfg.Database.url)

	return db, mac.fingerprint(), err
}
