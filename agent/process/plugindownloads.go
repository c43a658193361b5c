package process

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/maven"
)

// downloadPatience is how long Ensure waits for a download. Its job, which may have another run, is not looked after meanwhile.
const downloadPatience = 3 * time.Second

// pluginDownloads keeps the plugins that a distribution lacks in one directory, for all runs.
type pluginDownloads struct {
	dir        string
	repository maven.Repository

	mu     sync.Mutex
	byFile map[string]*download // until a caller has taken the result
}

// download is the error of a call that did not wait for its end.
type download struct {
	file          string
	arrived, size atomic.Int64
	done          chan struct{}
	err           error // to be read once done is closed
}

func (d *download) Error() string { return d.Fetching() }

// Fetching says how far the download is. It makes this error one of work in progress, see act.Actor.
func (d *download) Fetching() string {
	text := fmt.Sprintf("downloading the plugin %s: %d", d.file, d.arrived.Load()/1e6)
	if size := d.size.Load(); size > 0 {
		text += fmt.Sprintf(" of %d", size/1e6)
	}
	return text + " MB"
}

// get returns the path of a jar. A slow download goes on after the call, and the next call waits for the same one.
func (p *pluginDownloads) get(ctx context.Context, jar connector.Jar) (string, error) {
	target := filepath.Join(p.dir, path.Base(jar.Path()))
	if _, err := os.Stat(target); err == nil {
		return target, nil
	}
	if err := os.MkdirAll(p.dir, 0o750); err != nil {
		return "", err
	}
	d := p.begin(context.WithoutCancel(ctx), jar, target)
	select {
	case <-ctx.Done():
		return "", context.Cause(ctx)
	case <-time.After(downloadPatience):
		return "", d
	case <-d.done:
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byFile[d.file] == d {
		delete(p.byFile, d.file)
	}
	return target, d.err
}

func (p *pluginDownloads) begin(ctx context.Context, jar connector.Jar, target string) *download {
	p.mu.Lock()
	defer p.mu.Unlock()
	file := filepath.Base(target)
	if p.byFile[file] == nil {
		d := &download{file: file, done: make(chan struct{})}
		p.byFile[file] = d
		go func() {
			defer close(d.done)
			d.err = p.repository.Download(ctx, jar, target, func(arrived, size int64) {
				d.arrived.Store(arrived)
				d.size.Store(size)
			})
		}()
	}
	return p.byFile[file]
}
