package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// Options are what a job needs and no object of the operator says.
type Options struct {
	Cluster string
	Tenant  string // empty: the jobs name none
	KeepJar bool   // a job keeps the jar that it runs, also if the jar only runs a program in SQL or Python
}

// Job is a converted one.
type Job struct {
	flink.Job

	From  string // such as FlinkDeployment clicks
	File  string // that it is written in
	Line  int
	Notes []Note
	// NoStopSavepoint says why Spec.StartFrom is not the savepoint with which the operator stopped the job; empty: it is.
	NoStopSavepoint string
}

// Note says what became of a part of an object.
type Note struct {
	Field string // of the job that it is about; empty: none
	File  string
	Line  int
	What  string // the part, such as spec.serviceAccount
	Text  string
	To    bool // a person has to do something before the job can run as it did
}

// String is the note in one line.
func (n Note) String() string {
	return line(fmt.Sprintf("%s:%d: %s: %s", n.File, n.Line, n.What, n.Text))
}

// Left are the notes about what a person has to do even if somebody else stops the job in the operator and starts it here.
func (j Job) Left() []Note {
	return slices.DeleteFunc(slices.Clone(j.Notes), func(n Note) bool {
		return !n.To || strings.HasSuffix(n.Text, takeOver) || n.Field == "spec.state"
	})
}

// Result is what came of all objects. What cannot become a job is a fault; the others are converted nevertheless.
type Result struct {
	Jobs   []Job
	Others []Note // about objects that describe no job
	Faults manifest.Faults
}

const (
	group       = "flink.apache.org/"
	version     = group + "v1beta1"
	deployments = "FlinkDeployment"
	sessionJobs = "FlinkSessionJob"
)

// Convert converts all objects together, because session jobs need their cluster.
func Convert(objects []Object, o Options) Result {
	var r Result
	used, names := map[*node]bool{}, map[string]*node{}
	for _, object := range objects {
		root := object.root
		api, kind := root.get("apiVersion").value(), root.get("kind").value()
		var cluster *node
		switch {
		case !strings.HasPrefix(api, group) || kind != deployments && kind != sessionJobs:
			r.Others = append(r.Others, other(root, api, kind))
			continue
		case api != version:
			r.Faults = append(r.Faults, root.get("apiVersion").fault("apiVersion", "must be %s", version))
			continue
		case kind == deployments && root.get("spec", "job") == nil:
			continue // session clusters are told about below
		case kind == sessionJobs:
			if cluster = sessionCluster(objects, root); cluster == nil {
				r.Faults = append(r.Faults, cmp.Or(root.get("spec", "deploymentName"), root).fault("spec.deploymentName",
					"this session cluster is not among the files: add the file of its FlinkDeployment with -f"))
				continue
			}
			used[cluster] = true
		}
		job, faults := convert(root, cluster, o)
		if first := names[job.Name]; first != nil {
			faults = append(faults, root.fault("metadata.name", "another job at %s has this name: convert them one by one, each for its own --tenant", first.at()))
		}
		if r.Faults = append(r.Faults, faults...); len(faults) == 0 {
			names[job.Name] = root
			r.Jobs = append(r.Jobs, job)
		}
	}
	for _, object := range objects {
		if root := object.root; root.get("apiVersion").value() == version && root.get("kind").value() == deployments &&
			root.get("spec", "job") == nil && !used[root] {
			r.Faults = append(r.Faults, root.fault("spec.job",
				"is missing, so this is a session cluster. Waterwheel runs each job in its own Flink cluster: add the FlinkSessionJobs with -f"))
		}
	}
	return r
}

// other is the note about an object that is no job.
func other(root *node, api, kind string) Note {
	n := Note{File: root.file, Line: root.line, What: strings.TrimSpace(kind + " " + root.get("metadata", "name").value()), Text: "not converted: it describes no job"}
	switch {
	case kind == "":
		n.What, n.Text = "object without kind", "not converted"
	case strings.HasPrefix(api, group) && kind == "FlinkStateSnapshot":
		n.Text = "not converted: use `waterwheel snapshot create NAME`"
	case strings.HasPrefix(api, group) && kind == "FlinkBlueGreenDeployment":
		n.To, n.Text = true, "not converted: save its spec.template as a FlinkDeployment and convert that. "+
			"Waterwheel starts each new version beside the old one by itself"
	}
	return n
}

// sessionCluster is the FlinkDeployment that runs a FlinkSessionJob.
func sessionCluster(objects []Object, job *node) *node {
	for _, o := range objects {
		space, own := o.root.get("metadata", "namespace").value(), job.get("metadata", "namespace").value()
		if o.root.get("kind").value() == deployments && o.root.get("spec", "job") == nil && (space == own || space == "" || own == "") &&
			o.root.get("metadata", "name").value() == job.get("spec", "deploymentName").value() {
			return o.root
		}
	}
	return nil
}
