package render_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// dataBytes is what the API server holds against corev1.MaxSecretSize, its limit for ConfigMaps too.
func dataBytes(cm *corev1.ConfigMap) (n int) {
	for _, text := range cm.Data {
		n += len(text)
	}
	for _, content := range cm.BinaryData {
		n += len(content)
	}
	return n
}

func TestTheLargestSpecsFitIntoTheirAnchors(t *testing.T) {
	large := strings.Repeat("x", flink.MaxSpecBytes)
	for name, enlarge := range map[string]func(*flink.Spec){
		"SQL":         func(s *flink.Spec) { s.Jar, s.SQL = flink.Jar{}, "INSERT INTO t SELECT 1 -- "+large },
		"Python":      func(s *flink.Spec) { s.Jar, s.Python = flink.Jar{}, large },
		"an option":   func(s *flink.Spec) { s.FlinkConfiguration = map[string]string{"my.option": large} },
		"a variable":  func(s *flink.Spec) { s.Env = []flink.Variable{{Name: "RULES", Value: large}} },
		"an argument": func(s *flink.Spec) { s.Jar.Args = []string{large} },
	} {
		l, p := launch(func(l *flink.Launch) { enlarge(&l.Spec) }), place(func(p *render.Place) { p.Allow = render.Allowable() })
		o, err := render.Run(l, p)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if n := dataBytes(o.ConfigMap); n > corev1.MaxSecretSize {
			t.Errorf("%s: the anchor has %d bytes, Kubernetes allows %d", name, n, corev1.MaxSecretSize)
		}
	}
}

// After a downgrade, an agent asks the same question, and must not give a new run a ConfigMap that nothing mounts.
func TestOnlyARunThatNamesItsOwnJarsNeedsThem(t *testing.T) {
	o, err := render.Run(launch(nil), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	if render.NeedsJars(o.ConfigMap) {
		t.Error("a new run needs jars of its own")
	}
	if !render.NeedsJars(&corev1.ConfigMap{Data: map[string]string{"jars": "j1-t1-r1-jars"}}) {
		t.Error("a run that names its jars needs none")
	}
}
