package convert

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// image is the container image and the Flink version in it.
func (c *conversion) image() {
	spec := c.cluster.get("spec")
	c.text("spec.image", spec.get("image"), &c.Spec.Image)
	c.adopt("spec.image", &c.Spec.Image, "kubernetes.container.image.ref", "kubernetes.container.image")
	for _, container := range spec.get("podTemplate", "spec", "containers").elements() {
		if c.Spec.Image == "" && container.get("name").value() == mainContainer {
			c.text("spec.image", container.get("image"), &c.Spec.Image)
		}
	}
	n := spec.get("flinkVersion")
	if n == nil || !n.leaf {
		c.tell("spec.flinkVersion", cmp.Or(n, spec, c.cluster), "spec.flinkVersion", "is missing: set it to one of "+strings.Join(flink.FlinkVersions(), ", "), true)
		return
	}
	c.text("spec.flinkVersion", n, &c.Spec.FlinkVersion)
	written := strings.ReplaceAll(strings.TrimPrefix(c.Spec.FlinkVersion, "v"), "_", ".")
	c.Spec.FlinkVersion = nearest(written)
	switch {
	case c.Spec.FlinkVersion == "":
		c.need("spec.flinkVersion", n, "is no version of Flink: set spec.flinkVersion to one of "+strings.Join(flink.FlinkVersions(), ", "))
	case c.Spec.FlinkVersion != written:
		text := "Flink " + written + " is not supported, and " + c.Spec.FlinkVersion + " is the nearest version"
		if c.Spec.Image != "" {
			text += ": build the image with it"
		}
		c.need("spec.flinkVersion", n, text)
	}
}

// nearest is the supported version with the same major version and the nearest minor one; empty: none.
func nearest(version string) (best string) {
	major, minor, _ := strings.Cut(version, ".")
	wanted, err := strconv.Atoi(minor)
	if err != nil {
		return ""
	}
	distance := 0
	for _, v := range flink.FlinkVersions() {
		m, n, _ := strings.Cut(v, ".")
		number, _ := strconv.Atoi(n)
		if d := max(number-wanted, wanted-number); m == major && (best == "" || d < distance) {
			best, distance = v, d
		}
	}
	return best
}
