package render_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestOnlyJobsThatMayDownloadGetTheMirror(t *testing.T) {
	p := place(func(p *render.Place) {
		p.Maven = render.Mirror{URL: "https://nexus.example.org/maven", Secret: "nexus-login"}
	})
	for name, c := range map[string]struct {
		change func(*flink.Launch)
		want   bool
	}{
		"a jar of the image": {func(l *flink.Launch) { l.Spec.Jar.URI = "local:///app/a.jar" }, false},
		"connectors":         {func(l *flink.Launch) { l.Spec.Connectors = []string{"kafka"} }, true},
		"coordinates":        {func(l *flink.Launch) { l.Spec.Jar.URI = "org.a:b:1" }, true},
		"a shared Flink":     {func(l *flink.Launch) { l.Run = sharedRun }, true},
	} {
		objects, err := render.Run(launch(c.change), p)
		if err != nil {
			t.Fatal(name, err)
		}
		text, err := json.Marshal(objects)
		for _, part := range []string{p.Maven.URL, `{"name":"nexus-login","key":"password"`} {
			if err != nil || strings.Contains(string(text), part) != c.want {
				t.Errorf("%s: want %s: %v; %v", name, part, c.want, err)
			}
		}
	}
}

func TestASeatNamesTheJarsToDownload(t *testing.T) {
	l := sharing()
	l.Spec.Jar.URI, l.Spec.Jar.EntryClass, l.Spec.Connectors = "org.a:b:1", "", []string{"kafka"}
	m, err := render.Seat(l, sharedRun, place(nil))
	if jars := m.Seat.Settings[flink.OptionJars]; err != nil || !strings.Contains(jars, "org/a/b/1/b-1.jar") || !strings.Contains(jars, "kafka-clients") {
		t.Errorf("%s, %v", jars, err)
	}
}
