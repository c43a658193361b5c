package storage

import (
	"crypto/md5"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
)

// Path is where the object or prefix of that URI lies on this machine.
func (s *Server) Path(uri string) (string, error) {
	u, err := url.Parse(uri)
	if err != nil {
		return "", fmt.Errorf("object storage: %w", err)
	}
	below := path.Join(u.Host, u.Path)
	if u.Scheme != "s3" && u.Scheme != "s3a" || u.Host == "" || !filepath.IsLocal(below) {
		return "", fmt.Errorf("object storage: %q is not a place in a bucket", uri)
	}
	return filepath.Join(s.dir, "data", filepath.FromSlash(below)), nil
}

// Put stores an object as the server itself would.
func (s *Server) Put(uri string, content []byte) error {
	file, err := s.Path(uri)
	if err != nil {
		return err
	}
	below, err := filepath.Rel(filepath.Join(s.dir, "data"), file)
	if err != nil {
		return err
	}
	about := filepath.Join(s.dir, "meta", below, "meta")
	return errors.Join(
		os.MkdirAll(about, 0o755), os.WriteFile(filepath.Join(about, "etag"), fmt.Appendf(nil, `"%x"`, md5.Sum(content)), 0o644),
		os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644),
	)
}
