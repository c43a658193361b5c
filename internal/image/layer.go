package image

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// layer is a tar file, not compressed (jars do not shrink), that is written
// again for each reader.
type layer struct {
	write func(io.Writer) error
	hash  v1.Hash
	size  int64
}

// newLayer reads the content once, for its name and size.
func newLayer(write func(io.Writer) error) (*layer, error) {
	h, n := sha256.New(), counter(0)
	if err := write(io.MultiWriter(h, &n)); err != nil {
		return nil, err
	}
	return &layer{write: write, hash: v1.Hash{Algorithm: "sha256", Hex: hex.EncodeToString(h.Sum(nil))}, size: int64(n)}, nil
}

// TarLayer is the layer whose content is a tar file of this machine.
func TarLayer(name string) (v1.Layer, error) {
	return newLayer(func(w io.Writer) error {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		_, err = io.Copy(w, file)
		return err
	})
}

func (l *layer) Digest() (v1.Hash, error)             { return l.hash, nil }
func (l *layer) DiffID() (v1.Hash, error)             { return l.hash, nil }
func (l *layer) Size() (int64, error)                 { return l.size, nil }
func (l *layer) MediaType() (types.MediaType, error)  { return types.DockerUncompressedLayer, nil }
func (l *layer) Compressed() (io.ReadCloser, error)   { return l.Uncompressed() }
func (l *layer) Uncompressed() (io.ReadCloser, error) { return stream(l.write), nil }

// errClosed ends the writer of a stream that nobody reads on.
var errClosed = errors.New("reader closed")

// stream turns a writer into a reader.
func stream(write func(io.Writer) error) io.ReadCloser {
	r, w := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.CloseWithError(write(w)) // nil is an end of file
	}()
	return &pipe{PipeReader: r, done: done}
}

type pipe struct {
	*io.PipeReader
	done chan struct{}
}

// Close returns after the writer has let go of its files.
func (p *pipe) Close() error {
	err := p.CloseWithError(errClosed)
	<-p.done
	return err
}

type counter int64

func (c *counter) Write(p []byte) (int, error) {
	*c += counter(len(p))
	return len(p), nil
}
