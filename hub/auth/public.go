package auth

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// rereadAfter is how old the public certificate in memory may be at a handshake.
const rereadAfter = time.Second

// ShowPublicCertificate has a server show the certificate of the configuration to clients that ask for one of its names, unless
// they expect the hub's own. It follows changes of the files, and keeps the last good pair.
func (c Config) ShowPublicCertificate(server *tls.Config, log *slog.Logger) error {
	if c.CertFile == "" {
		return nil
	}
	cert, err := tls.LoadX509KeyPair(c.CertFile, c.KeyFile)
	if err != nil {
		return fmt.Errorf("access.certFile, access.keyFile: %w", err)
	}
	files := &certificateFiles{cfg: c, log: log, warn: rate.Sometimes{Interval: time.Minute}, cert: &cert, readAt: time.Now()}
	own := server.GetCertificate
	server.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		public := files.current()
		if !slices.Contains(hello.SupportedProtos, access.ExpectsSVID) && public.Leaf.VerifyHostname(hello.ServerName) == nil {
			return public, nil
		}

		return own(hello)
	}

	return nil
}

type certificateFiles struct {
	cfg  Config
	log  *slog.Logger
	warn rate.Sometimes

	mu     sync.Mutex // guards those below
	cert   *tls.Certificate
	readAt time.Time
}

func (f *certificateFiles) current() *tls.Certificate {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.readAt) < rereadAfter {
		return f.cert
	}
	f.readAt = time.Now()
	cert, err := tls.LoadX509KeyPair(f.cfg.CertFile, f.cfg.KeyFile)
	if err != nil {
		f.warn.Do(func() {
			f.log.Warn("the public certificate cannot be read; the last one stays in use", telemetry.Err(err))
		})

		return f.cert
	}
	f.cert = &cert

	return f.cert
}
