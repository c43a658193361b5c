package sim

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/waterwheel-io/waterwheel/agent/uploads"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/seal"
)

var _ uploads.Flink = Tools{}

// open opens the secrets of a launch with the key of the place's agent.
func (p *Place) open(l flink.Launch) (seal.Opened, error) {
	if len(l.Spec.SecretNames()) == 0 {
		return seal.Opened{}, nil
	}
	seed, err := os.ReadFile(p.seedFile)
	if err != nil {
		return seal.Opened{}, err
	}
	key, err := seal.KeyFrom(seed)
	if err != nil {
		return seal.Opened{}, err
	}
	return key.OpenAll(l)
}

// Secrets are those of the run in which a job of some name works.
func (p *Place) Secrets(name string) seal.Opened {
	defer p.Storage.lock()()
	for _, c := range p.runs {
		if c.launch.Name == name && c.job.working() {
			return c.secrets
		}
	}
	return seal.Opened{}
}

// LoseJars deletes the uploaded jars of all jobs.
func (s *Storage) LoseJars() {
	defer s.lock()()
	s.jars = nil
}

func jarsDirectory(c *cluster) string {
	return "file:/state/" + c.launch.Tenant + "/" + c.launch.Run.UID + "/jars/uploads"
}

// HandOver implements uploads.Flink. The name of a file is its checksum.
func (Tools) HandOver(_ context.Context, _ string, content io.Reader, _ int64) (string, error) {
	hash := sha256.New()
	_, err := io.Copy(hash, content)
	return fmt.Sprintf("%x", hash.Sum(nil)), err
}

// FindUploads implements uploads.Flink.
func (t Tools) FindUploads(_ context.Context, endpoint string, _ *flink.Seat, q flink.UploadQuery) (found flink.UploadsFound, err error) {
	err = t.callStorage(endpoint, func(c *cluster) error {
		storage, own := t.place.Storage, jarsDirectory(c)
		if storage.jars == nil {
			storage.jars = map[string][]string{}
		}
		for _, jar := range q.Jars {
			isIn := func(directory string) bool {
				return slices.Contains(storage.jars[flink.NormalizePath(directory)], jar.SHA256)
			}
			if !isIn(own) && !slices.ContainsFunc(q.Elsewhere, isIn) && jar.File != jar.SHA256 && !slices.Contains(c.jars, jar.SHA256) {
				found.Missing = append(found.Missing, jar.SHA256)
				continue
			}
			if c.jars = append(c.jars, jar.SHA256); q.Keep && !isIn(own) {
				storage.jars[own] = append(storage.jars[own], jar.SHA256)
			}
			if isIn(own) {
				found.Complete = append(found.Complete, jar.SHA256)
			}
		}
		found.Directory, found.Listed = own, slices.Clone(storage.jars[own])
		return nil
	})
	return found, err
}
