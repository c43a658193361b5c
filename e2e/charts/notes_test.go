package charts_test

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// What a command of the notes names.
var (
	target    = regexp.MustCompile(`\b(deployment|statefulset|service)/([a-z-]+)`)
	namespace = regexp.MustCompile(` -n ([a-z-]+)`)
	inPod     = regexp.MustCompile(` exec ([a-z-]+)-0 -c ([a-z-]+) `)
	forwarded = regexp.MustCompile(` port-forward service/([a-z-]+) \d+:(\d+)`)
	blank     = regexp.MustCompile(`\b[A-Z]{4,}\b`) // a word that the reader has to replace
)

// Each command that the notes print can be pasted: a shell reads it, it names objects of the chart, and leaves nothing to fill in.
func TestTheNotesCommandsCanBePasted(t *testing.T) {
	t.Parallel()
	for _, c := range []chart{{"hub", "minimal"}, {"hub", "full"}, {"agent", "minimal"}, {"agent", "remove"}} {
		out, words, err := helm(t, "install", "ww", c.dir(), "-n", c.namespace(), "-f", c.file(), "--dry-run=client")
		if err != nil {
			t.Fatalf("%s: %v\n%s", c, err, words)
		}
		_, notes, _ := strings.Cut(out, "\nNOTES:\n")
		commands := indented(notes)
		if len(commands) < 4 {
			t.Errorf("%s: commands %q in\n%s", c, commands, notes)
		}
		there := map[string]bool{}
		for _, o := range c.render(t, "--api-versions", "batch/v1/Job") {
			there[o.meta.GetNamespace()+" "+strings.ToLower(o.kind())+"/"+o.meta.GetName()] = true
			for _, part := range parts(o) {
				there[o.meta.GetNamespace()+" "+part] = true
			}
		}
		for _, command := range commands {
			if out, err := exec.CommandContext(t.Context(), "bash", "-n", "-c", command).CombinedOutput(); err != nil {
				t.Errorf("%s: a shell does not read %q: %s", c, command, out)
			}
			if word := blank.FindString(command); word != "" {
				t.Errorf("%s: who pastes %q has to replace %s", c, command, word)
			}
			for _, name := range named(command) {
				if !there[name] {
					t.Errorf("%s: %q names %q, which the chart does not make", c, command, name)
				}
			}
		}
	}
}

// indented are the commands in a text, each in one line.
func indented(notes string) []string {
	var out []string
	for line := range strings.Lines(strings.ReplaceAll(notes, "\\\n", "")) {
		if command, ok := strings.CutPrefix(line, "  "); ok && regexp.MustCompile(`^(kubectl|helm|waterwheel) `).MatchString(command) {
			out = append(out, strings.TrimSpace(command))
		}
	}

	return out
}

// named are the objects, containers and ports in a command, behind their namespace.
func named(command string) []string {
	space := namespace.FindStringSubmatch(command)
	if space == nil || !strings.HasPrefix(command, "kubectl") {
		return nil
	}
	var out []string
	for _, m := range target.FindAllStringSubmatch(command, -1) {
		out = append(out, space[1]+" "+m[0])
	}
	for _, m := range inPod.FindAllStringSubmatch(command, -1) {
		out = append(out, space[1]+" "+m[1]+"-0/"+m[2])
	}
	for _, m := range forwarded.FindAllStringSubmatch(command, -1) {
		out = append(out, space[1]+" "+m[1]+":"+m[2])
	}

	return out
}

// parts are the containers of a StatefulSet's first pod, and the ports of a Service.
func parts(o object) []string {
	var out []string
	switch typed := o.obj.(type) {
	case *appsv1.StatefulSet:
		for _, c := range typed.Spec.Template.Spec.Containers {
			out = append(out, typed.Name+"-0/"+c.Name)
		}
	case *corev1.Service:
		for _, p := range typed.Spec.Ports {
			out = append(out, typed.Name+":"+strconv.Itoa(int(p.Port)))
		}
	}

	return out
}
