package convert

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// conversion is that of one job.
type conversion struct {
	Job

	root     *node
	cluster  *node // of a session job; otherwise the same as root
	seen     map[*node]bool
	from     map[string]*node // where the values of the job's fields are written
	settings map[string]setting
	keepJar  bool
}

func convert(root, cluster *node, o Options) (Job, manifest.Faults) {
	c := &conversion{root: root, cluster: cmp.Or(cluster, root), seen: map[*node]bool{}, from: map[string]*node{}, settings: map[string]setting{}, keepJar: o.KeepJar}
	c.From, c.File, c.Line = root.get("kind").value()+" "+root.get("metadata", "name").value(), root.file, root.line
	c.Tenant, c.Spec.Cluster = o.Tenant, o.Cluster
	c.text("metadata.name", root.get("metadata", "name"), &c.Name)
	c.labels(root.get("metadata", "labels"))
	c.annotations(root.get("metadata", "annotations"))
	if cluster != nil {
		c.session()
	}
	c.configuration()
	if faults := c.program(root.get("spec", "job")); len(faults) > 0 {
		return Job{}, faults
	}
	if cluster != nil {
		c.share()
	}
	c.libraries()
	c.image()
	c.resources()
	c.disk()
	c.serviceAccount()
	c.shape()
	c.state(root.get("spec", "job"))
	c.surroundings()
	c.podTemplate()
	c.options()
	c.rest(root)
	c.rest(c.cluster)
	c.check()
	return c.Job, nil
}

// note adds one about a value. field is that of the job.
func (c *conversion) note(field string, n *node, text string) {
	c.tell(field, n, n.name(), text, false)
}

// need is note for what a person has to do.
func (c *conversion) need(field string, n *node, text string) { c.tell(field, n, n.name(), text, true) }

func (c *conversion) tell(field string, n *node, what, text string, to bool) {
	note := Note{Field: field, File: n.file, Line: n.line, What: line(what), Text: text, To: to}
	if note.What == "" {
		note.What = n.get("kind").value()
	}
	if !slices.Contains(c.Notes, note) {
		c.Notes = append(c.Notes, note)
	}
}

// text carries over a scalar.
func (c *conversion) text(field string, n *node, into *string) {
	if n != nil && n.leaf {
		c.seen[n], c.from[field] = true, n
		*into = strings.TrimSpace(n.text)
	}
}

// number carries over a whole number.
func (c *conversion) number(field string, n *node, text string, into *int32) {
	if n == nil {
		return
	}
	c.seen[n] = true
	number, err := strconv.ParseFloat(strings.TrimSpace(text), 64) // 4.0 too, as some programs write 4
	if err != nil || number < 1 || number > math.MaxInt32 || number != math.Trunc(number) {
		c.need(field, n, "is no positive whole number: set "+field)
		return
	}
	c.from[field], *into = n, int32(number)
}
