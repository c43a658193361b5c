package maven

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/connector"
)

const (
	central   = "https://repo.maven.apache.org/maven2"
	maxBytes  = 256 << 20
	timeLimit = 30 * time.Minute
)

// Repository is a mirror with its login, if it needs one. Without a URL it is Maven Central.
type Repository struct{ URL, Username, Password string }

// Progress is told how many bytes have arrived, and how many the jar has. That size is negative if it is not known.
type Progress func(arrived, size int64)

// Download puts a jar at a path, by one rename. Progress may be nil.
func (r Repository) Download(ctx context.Context, jar connector.Jar, path string, progress Progress) error {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	in, size, err := r.open(ctx, jar.Path())
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(path + ".part")
	if err != nil {
		return err
	}
	defer os.Remove(out.Name())
	sum := sha256.New()
	_, err = io.Copy(io.MultiWriter(out, sum, &counter{size: size, progress: progress}), io.LimitReader(in, maxBytes))
	if err := errors.Join(err, out.Sync(), out.Close()); err != nil {
		return err
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)); got != jar.SHA256 {
		return fmt.Errorf("its SHA-256 is %s, want %s", got, jar.SHA256)
	}
	return os.Rename(out.Name(), path)
}

func (r Repository) open(ctx context.Context, path string) (_ io.ReadCloser, size int64, _ error) {
	if dir, ok := strings.CutPrefix(r.URL, "file://"); ok {
		file, err := os.Open(filepath.Join(dir, path))
		return file, -1, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimRight(cmp.Or(r.URL, central), "/")+"/"+path, nil)
	if err != nil {
		return nil, 0, err
	}
	if r.Username != "" && r.URL != "" {
		req.SetBasicAuth(r.Username, r.Password)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, 0, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, 0, errors.Join(fmt.Errorf("%s: %s", req.URL, resp.Status), resp.Body.Close())
	}
	return resp.Body, resp.ContentLength, nil
}

type counter struct {
	arrived, size int64
	progress      Progress
}

func (c *counter) Write(b []byte) (int, error) {
	c.arrived += int64(len(b))
	if c.progress != nil {
		c.progress(c.arrived, c.size)
	}
	return len(b), nil
}
