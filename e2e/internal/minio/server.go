package minio

import (
	"context"
	"crypto/rand"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Region is that of each bucket.
const Region = "us-east-1"

// Server is one MinIO. Its address and its keys do not change.
type Server struct {
	Address              string // host:port
	AccessKey, SecretKey string
	Client               *minio.Client

	binary, dir string
	process     *exec.Cmd
}

// Start returns a server that answers at an address of this machine, and has the buckets.
func Start(t *testing.T, host string, buckets ...string) *Server {
	t.Helper()
	binary, err := Binary(t.Context())
	framework.Must(t, err)
	s := &Server{Address: framework.FreeAddress(t, host), AccessKey: rand.Text()[:20], SecretKey: rand.Text(), binary: binary, dir: t.TempDir()}
	s.Client, err = minio.New(s.Address, &minio.Options{
		Creds: credentials.NewStaticV4(s.AccessKey, s.SecretKey, ""), Region: Region,
		Transport: &http.Transport{DisableCompression: true}, // It uses no proxy.
	})
	framework.Must(t, err)
	t.Cleanup(s.Stop)
	s.Resume(t)
	for _, bucket := range buckets {
		framework.Must(t, s.Client.MakeBucket(t.Context(), bucket, minio.MakeBucketOptions{Region: Region}))
		framework.Must(t, s.Client.EnableVersioning(t.Context(), bucket))
	}
	return s
}

// Endpoint is the server's URL.
func (s *Server) Endpoint() string { return "http://" + s.Address }

// Settings are the options that a user of MinIO has to give Flink, beside the keys.
func (s *Server) Settings() map[string]string {
	return map[string]string{"s3.endpoint": s.Endpoint(), "s3.path.style.access": "true", "s3.endpoint.region": Region}
}

// Stop kills the server. Connections are refused until Resume.
func (s *Server) Stop() {
	if s.process == nil {
		return
	}
	_ = s.process.Process.Kill() // It may have ended by itself.
	_ = s.process.Wait()
	s.process = nil
}

// Resume starts a stopped server, and returns when it serves.
func (s *Server) Resume(t *testing.T) {
	t.Helper()
	logFile := filepath.Join(s.dir, "server.log")
	out, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	framework.Must(t, err)
	defer out.Close()
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), s.binary,
		"server", "--quiet", "--address", s.Address, "--certs-dir", filepath.Join(s.dir, "certs"), filepath.Join(s.dir, "data"))
	cmd.Env = []string{
		"HOME=" + s.dir, "MINIO_ROOT_USER=" + s.AccessKey, "MINIO_ROOT_PASSWORD=" + s.SecretKey, "MINIO_SITE_REGION=" + Region,
		"MINIO_BROWSER=off", "MINIO_UPDATE=off",
	}
	cmd.Stdout = out
	cmd.Stderr = out
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	framework.Must(t, cmd.Start())
	s.process = cmd
	for deadline := time.Now().Add(2 * time.Minute); ; framework.Pause(t, 100*time.Millisecond) {
		_, err := s.Client.ListBuckets(t.Context())
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			log, _ := os.ReadFile(logFile)
			t.Fatalf("MinIO does not serve at %s: %v\n%s", s.Address, err, log)
		}
	}
}
