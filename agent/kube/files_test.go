//go:build apiserver

package kube_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The API server takes the files and jars of a job as they are written, so that nothing of the run seems changed.
func TestARunWithFilesAndFetchedJarsIsMadeAsAsked(t *testing.T) {
	c := newCluster(t)
	a := c.agent(c.config())
	l := launchOf(uid(1), 1)
	l.Annotations = map[string]string{"example.org/owner": "team web"}
	l.Spec.Files = []flink.File{
		{Path: "rules/eu.json", Content: "{}\n"},
		{Path: "trust.jks", Secret: flink.KeyOf{Name: "truststore", Key: "trust.jks"}},
		{Path: "site.conf", ConfigMap: flink.KeyOf{Name: "site", Key: "conf"}},
	}
	l.Spec.Jar = flink.Jar{URI: "https://repo.example.org/a.jar?x=1&y=2", SHA256: strings.Repeat("a", 64), Libraries: []flink.Library{
		{URI: "local:///opt/flink/opt/extra.jar"},
	}}
	if err := a.Ensure(t.Context(), l); err != nil {
		t.Fatal(err)
	}
	c.eventually("the run is there as it was asked for", func() string {
		o, ok := a.look(l.Run)
		if !ok || !o.Alive() {
			return "it does not exist"
		}
		return strings.Join(o.Drift, "; ")
	})
}
