package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"sigs.k8s.io/yaml"
)

// imageValues matches image.repository and image.digest in values.yaml. A change of the text keeps its comments as they are.
var imageValues = regexp.MustCompile(`(?m)^(image:\n  repository: ).*(\n(?:  .*\n)*  digest: )""`)

// pinnedChart is a packed chart that names its image by digest, so that a signature of the chart covers the image too.
func pinnedChart(packed []byte, chart, repository string, digest v1.Hash) (v1.Image, error) {
	tree, err := unpack(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	values := tree[chart+"/values.yaml"]
	if !imageValues.MatchString(values.Content) {
		return nil, errors.New("image in values.yaml must begin with repository, and have an empty digest")
	}
	values.Content = imageValues.ReplaceAllString(values.Content, fmt.Sprintf("${1}%q${2}%q", repository, digest))
	tree[chart+"/values.yaml"] = values
	var pinned bytes.Buffer
	zip := gzip.NewWriter(&pinned)
	if err := errors.Join(tree.Write(zip), zip.Close()); err != nil {
		return nil, err
	}
	metadata, err := yaml.YAMLToJSON([]byte(tree[chart+"/Chart.yaml"].Content))
	if err != nil {
		return nil, err
	}

	return partial.CompressedToImage(ociChart{metadata, static.NewLayer(pinned.Bytes(), "application/vnd.cncf.helm.chart.content.v1.tar+gzip")})
}

// ociChart is a chart in Helm's format for registries. `helm push` would set the tag before there is a signature.
type ociChart struct {
	metadata []byte
	archive  v1.Layer
}

func (c ociChart) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }

func (c ociChart) RawConfigFile() ([]byte, error) { return c.metadata, nil }

func (c ociChart) LayerByDigest(v1.Hash) (partial.CompressedLayer, error) { return c.archive, nil }

func (c ociChart) RawManifest() ([]byte, error) {
	config, err := partial.Descriptor(static.NewLayer(c.metadata, "application/vnd.cncf.helm.config.v1+json"))
	if err != nil {
		return nil, err
	}
	layer, err := partial.Descriptor(c.archive)
	if err != nil {
		return nil, err
	}

	return json.Marshal(v1.Manifest{SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: *config, Layers: []v1.Descriptor{*layer}})
}
