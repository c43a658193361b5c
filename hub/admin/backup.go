package admin

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

const (
	backupChunk     = 256 << 10   // bytes in one message
	backupHeartbeat = time.Second // between empty messages while the hub copies
	backupStall     = time.Minute // a client that takes no message for so long is cut off
)

type deadlinesKey struct{}

// withDeadlines lets a backup or a watch move the deadlines of its request: it may take longer than other calls.
func withDeadlines(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == adminv1connect.RecoveryServiceCreateBackupProcedure || r.URL.Path == adminv1connect.FleetServiceWatchJobsProcedure {
			r = r.WithContext(context.WithValue(r.Context(), deadlinesKey{}, http.NewResponseController(w)))
		}
		next.ServeHTTP(w, r)
	})
}

// extend gives the request of a stream so much more time.
func extend(ctx context.Context, by time.Duration) error {
	c, ok := ctx.Value(deadlinesKey{}).(*http.ResponseController)
	if !ok {
		return nil
	}
	end := time.Now().Add(by)

	return errors.Join(c.SetReadDeadline(end), c.SetWriteDeadline(end))
}

// CreateBackup implements RecoveryService.
func (s *service) CreateBackup(ctx context.Context, _ *adminv1.CreateBackupRequest, stream adminv1connect.RecoveryServiceCreateBackupServerStream) error {
	send := func(m adminv1.CreateBackupResponse_builder) error {
		if err := extend(ctx, backupStall); err != nil {
			return err
		}

		return stream.Send(m.Build())
	}
	stop := every(backupHeartbeat, func() error { return send(adminv1.CreateBackupResponse_builder{}) })
	copied, revision, err := s.cfg.Backup(ctx)
	if err != nil {
		stop()

		return err
	}
	defer copied.Close()
	summary, err := summarize(copied, revision)
	stop()
	if err != nil {
		return err
	}
	if err := send(adminv1.CreateBackupResponse_builder{Summary: summary}); err != nil {
		return err
	}
	for chunk := make([]byte, backupChunk); ; {
		n, err := copied.Read(chunk)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the backup: %w", err)
		}
		if err := send(adminv1.CreateBackupResponse_builder{Data: chunk[:n]}); err != nil {
			return err
		}
	}
}

// every calls beat at intervals, until it fails or stop is called. stop waits for the last call.
func every(interval time.Duration, beat func() error) (stop func()) {
	var beating sync.WaitGroup
	done := make(chan struct{})
	beating.Go(func() {
		tick := time.NewTicker(interval)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			if beat() != nil {
				return
			}
		}
	})

	return func() {
		close(done)
		beating.Wait()
	}
}

// summarize reads a backup, and rewinds it.
func summarize(copied io.ReadSeeker, revision store.Revision) (*adminv1.BackupSummary, error) {
	hash := sha256.New()
	size, err := io.Copy(hash, copied)
	if err == nil {
		_, err = copied.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, fmt.Errorf("read the backup: %w", err)
	}

	return adminv1.BackupSummary_builder{Size: size, Sha256: hash.Sum(nil), Revision: int64(revision)}.Build(), nil
}
