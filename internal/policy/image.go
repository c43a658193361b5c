package policy

import (
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

func (p Policy) checkImages(j job) error {
	if !limits(p.Images) {
		return nil
	}
	if !p.allowsImage(j.Image) {
		return p.refuse("spec.image", j.Image, "images", p.Images)
	}
	for _, list := range []struct {
		name       string
		containers []container
	}{{"initContainers", j.pod.InitContainers}, {"containers", j.pod.Containers}} {
		for _, c := range list.containers {
			if !p.allowsImage(c.Image) {
				return p.refuse("spec.podTemplate.spec."+list.name+"["+c.Name+"].image", c.Image, "images", p.Images)
			}
		}
	}
	return nil
}

func (p Policy) allowsImage(text string) bool {
	if text == "" {
		return true
	}
	i, ok := parseImage(text)
	return ok && (slices.ContainsFunc(p.OwnImages, func(own string) bool { o, _ := parseImage(own); return o == i }) ||
		slices.ContainsFunc(p.Images, func(entry string) bool { e, ok := parseImageEntry(entry); return ok && e.covers(i) }))
}

// image is a reference as a node understands it: flink:2.2 is index.docker.io/library/flink with the version 2.2.
type image struct {
	repository string // with its registry
	version    string // the digest, since a node ignores a tag beside it, or else the tag; empty in an entry: any
}

func parseImage(text string) (image, bool) {
	ref, err := name.ParseReference(text)
	if err != nil {
		return image{}, false
	}
	i := image{strings.ToLower(ref.Context().Name()), ref.Identifier()}
	return i, !slices.ContainsFunc(strings.Split(i.repository, "/"), func(part string) bool { return strings.Trim(part, ".") == "" })
}

// parseImageEntry also reads a registry alone, and a namespace. On Docker Hub a namespace needs a slash at its end, since
// a single name is an official image.
func parseImageEntry(text string) (image, bool) {
	host, _, _ := strings.Cut(text, ":")
	if strings.HasSuffix(text, "/") || !strings.Contains(text, "/") && (strings.Contains(host, ".") || host == "localhost") {
		const filler = "/any/any"
		i, ok := parseImage(strings.TrimSuffix(text, "/") + filler)
		return image{repository: strings.TrimSuffix(i.repository, filler)}, ok
	}
	i, ok := parseImage(text)
	if !strings.Contains(text[strings.LastIndexByte(text, '/')+1:], ":") {
		i.version = ""
	}
	return i, ok
}

func isImageEntry(text string) bool {
	_, ok := parseImageEntry(text)
	return ok
}

func (e image) covers(i image) bool {
	if e.version != "" {
		return e == i
	}
	return within(i.repository, e.repository, "/")
}

// within reports whether a name is a prefix itself, or goes on after it with a separator.
func within(text, prefix, separator string) bool {
	return text == prefix || strings.HasPrefix(text, prefix+separator)
}
