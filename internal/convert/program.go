package convert

import (
	"cmp"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// program is jar, class and arguments, or a text in a file. Without one nothing can run.
func (c *conversion) program(job *node) manifest.Faults {
	if !c.keepJar && (c.statements(job) || c.python(job)) {
		return nil
	}
	entry := job.get("entryClass")
	c.text("spec.jar.entryClass", entry, &c.Spec.Jar.EntryClass)
	uri := job.get("jarURI")
	python := c.Spec.Jar.EntryClass == pythonDriver
	switch {
	case uri != nil && uri.leaf && strings.TrimSpace(uri.text) != "":
		c.text("spec.jar.uri", uri, &c.Spec.Jar.URI)
		c.jar(uri, python)
	case python:
		c.Spec.Jar.URI = "local://" + flink.UserLib + "/flink-python.jar"
		c.need("spec.jar.uri", entry, "copy /opt/flink/opt/flink-python-*.jar to this path in the image")
	default:
		return manifest.Faults{cmp.Or(uri, job, c.root).fault("spec.job.jarURI", "is missing: Waterwheel runs jars. Name the one that has the job's main()")}
	}
	c.arguments(listed(job.get("args")))
	return nil
}

// jar has the program where Waterwheel looks for it.
func (c *conversion) jar(uri *node, python bool) {
	if c.Spec.Jar.URI = jarAddress(c.Spec.Jar.URI); connector.IsCoordinates(c.Spec.Jar.URI) {
		c.note("spec.jar.uri", uri, "the jar comes from the cluster's Maven repository")
		return
	}
	if flink.IsRemote(c.Spec.Jar.URI) {
		c.need("spec.jar.sha256", uri, "set spec.jar.sha256 of this jar: `sha256sum FILE` prints it")
		return
	}
	if _, _, ok := flink.JarPath(c.Spec.Jar.URI); ok {
		return
	}
	u, err := url.Parse(c.Spec.Jar.URI)
	if err != nil || path.Ext(u.Path) != ".jar" {
		c.Spec.Jar.URI = "" // check says what is right
		return
	}
	if u.Scheme == "local" && u.Host == "" && !python {
		c.Spec.Jar.URI = "local://" + path.Clean(u.Path)
		return
	}
	c.Spec.Jar.URI = "local://" + flink.UserLib + "/" + path.Base(u.Path)
	if python {
		c.need("spec.jar.uri", uri, "copy /opt/flink/opt/flink-python-*.jar to this path in the image")
		return
	}
	c.need("spec.jar.uri", uri, "programs are in "+flink.UserLib+": copy the jar there in the image")
}

// variable is a reference as Kubernetes replaces them.
var variable = regexp.MustCompile(`\$[({][A-Za-z_][A-Za-z0-9_]*[)}]`)

func (c *conversion) arguments(args []*node) {
	for _, arg := range args {
		field := "spec.jar.args[" + itoa(len(c.Spec.Jar.Args)) + "]"
		c.seen[arg], c.from[field] = true, arg
		c.Spec.Jar.Args = append(c.Spec.Jar.Args, arg.text)
		if variable.MatchString(arg.text) {
			c.need("spec.jar.args", arg, "variables in arguments are not replaced: write the value, or have the program read the variable")
		}
	}
}
