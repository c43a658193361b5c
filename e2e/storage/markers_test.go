//go:build long

package storage

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	s3 "github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/e2e/internal/emulator"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

const (
	checkpointsOfARun = 500
	liveFiles         = 1100 // They are more than one request lists.
)

// MinIO lists each deleted checkpoint as a directory. Asking for each one would cost several requests.
func TestListingsStayCheapAmongDeleteMarkers(t *testing.T) {
	const mostRequests = checkpointsOfARun / 5
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkVersion})
	check(t, err)
	server := minio.Start(t, "127.0.0.1", emulator.Bucket)
	prepareJob(t, server)
	for plugin, scheme := range map[string]string{hadoop: "s3", presto: "s3p"} {
		if _, hasPlugin := plugins.Jar(plugin, dist.Version); !hasPlugin {
			continue
		}
		t.Run(plugin, func(t *testing.T) {
			var requests atomic.Int32
			count := func(next http.Handler) http.Handler {
				return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					requests.Add(1)
					next.ServeHTTP(w, r)
				})
			}
			start := func(t *testing.T) emulator.Server {
				return emulator.S3At(emulator.Serve(t, emulator.Proxy(server.Address), count), scheme, server.AccessKey, server.SecretKey)
			}
			wantPass(t)(fileSystem{plugin: plugin, start: start}.run(t, dist, "DeleteMarkersTest", nil))
			t.Logf("%d requests", requests.Load())
			if n := requests.Load(); n == 0 || n > mostRequests {
				t.Errorf("%d requests, want 1 to %d", n, mostRequests)
			}
		})
	}
}

// prepareJob writes the job that DeleteMarkersTest reads. Its first run is deleted, and its second has only its last checkpoint.
func prepareJob(t *testing.T, server *minio.Server) {
	t.Helper()
	var writes errgroup.Group
	writes.SetLimit(8)
	write := func(key string, isDeleted bool) {
		writes.Go(func() error {
			key = "acme/prepared/" + key
			_, err := server.Client.PutObject(t.Context(), emulator.Bucket, key, strings.NewReader("state"), int64(len("state")), s3.PutObjectOptions{})
			if err != nil || !isDeleted {
				return err
			}
			return server.Client.RemoveObject(t.Context(), emulator.Bucket, key, s3.RemoveObjectOptions{})
		})
	}
	for n := 1; n <= checkpointsOfARun; n++ {
		write(fmt.Sprintf("t1/r1/checkpoints/%032d/chk-%d/_metadata", 0, n), true)
		write(fmt.Sprintf("t1/r2/checkpoints/%032d/chk-%d/_metadata", 0, n), n < checkpointsOfARun)
	}
	for n := range liveFiles {
		write(fmt.Sprintf("files/t1-r2/%d", n), false)
	}
	write("plans/t1-r1.json", true)
	write("savepoints/t1-r1-0/savepoint-a/_metadata", true)
	write("savepoints/t1-r2-asked-1/savepoint-b/_metadata", false)
	check(t, writes.Wait())
}
