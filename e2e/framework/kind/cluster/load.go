package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/kind/pkg/cluster/nodeutils"
)

// LoadImage is LoadImageInto for all nodes.
func (c *Cluster) LoadImage(ctx context.Context, archive string) (sent bool, err error) {
	return c.LoadImageInto(ctx, archive, c.Nodes())
}

// LoadImageInto makes the images of an archive (as docker save writes them) known to
// some nodes. Those that a node has already, by content, are not sent again;
// sent says whether any were.
func (c *Cluster) LoadImageInto(ctx context.Context, archive string, to []string) (sent bool, err error) {
	manifest, err := tarball.LoadManifest(func() (io.ReadCloser, error) { return os.Open(archive) })
	if err != nil {
		return false, fmt.Errorf("read %s: %w", archive, err)
	}
	nodes, err := c.provider.ListInternalNodes(c.Name)
	if err != nil {
		return false, err
	}
	var group errgroup.Group
	for _, node := range nodes {
		if !slices.Contains(to, node.String()) || c.hasAll(ctx, node.String(), manifest) {
			continue
		}
		sent = true
		group.Go(func() error {
			f, err := os.Open(archive)
			if err != nil {
				return err
			}
			defer func() { _ = f.Close() }()
			if err := nodeutils.LoadImageArchive(node, f); err != nil {
				return fmt.Errorf("load %s into %s: %w", archive, node, err)
			}
			return nil
		})
	}
	return sent, group.Wait()
}

func (c *Cluster) hasAll(ctx context.Context, node string, manifest tarball.Manifest) bool {
	if len(manifest) == 0 {
		return false
	}
	for _, image := range manifest {
		if len(image.RepoTags) == 0 {
			return false
		}
		for _, tag := range image.RepoTags {
			id, err := c.imageID(ctx, node, tag)
			if err != nil || id != image.Config {
				return false
			}
		}
	}
	return true
}

// imageID returns the digest of the configuration of an image in a node.
func (c *Cluster) imageID(ctx context.Context, node, ref string) (string, error) {
	out, err := c.ExecOn(ctx, node, "crictl", "inspecti", "-o", "json", ref)
	if err != nil {
		return "", err
	}
	var image struct {
		Status struct {
			ID string `json:"id"`
		} `json:"status"`
	}
	if err := json.Unmarshal([]byte(out), &image); err != nil {
		return "", fmt.Errorf("crictl inspecti %s: %w", ref, err)
	}
	return image.Status.ID, nil
}
