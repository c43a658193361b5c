//go:build long && linux

package logins

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

const (
	jobInImage     = flink.UserLib + "/job.jar"
	terminationLog = "/dev/termination-log"
)

// node runs the containers of pods as processes. Each pod gets a directory that stands for its file system.
type node struct {
	data map[string]map[string][]byte // of ConfigMaps and Secrets, by their names
	env  []string                     // added to that of each container
	user int
}

// pod is one that has started.
type pod struct {
	root  string
	ended chan struct{}
}

// start runs the init containers, and starts Flink's container. That ends with the test.
func (n node) start(t *testing.T, spec corev1.PodSpec, moreArgs ...string) *pod {
	t.Helper()
	p := &pod{root: t.TempDir(), ended: make(chan struct{})}
	p.linkImage(t)
	for _, c := range spec.InitContainers {
		if out, err := n.command(t, p, spec, c).CombinedOutput(); err != nil {
			t.Fatalf("container %s: %v: %s", c.Name, err, out)
		}
	}
	var out bytes.Buffer
	cmd := n.command(t, p, spec, spec.Containers[0])
	cmd.Args = append(cmd.Args, moreArgs...)
	cmd.Stdout = &out
	cmd.Stderr = &out
	framework.Must(t, cmd.Start())
	go func() {
		_ = cmd.Wait() // Tests judge an end by the pod's message.
		close(p.ended)
	}()
	t.Cleanup(func() {
		<-p.ended
		if t.Failed() {
			t.Logf("the log of the %s is in %s", spec.Containers[0].Name, keepLog(t, out.Bytes()))
		}
	})
	return p
}

func keepLog(t *testing.T, log []byte) string {
	t.Helper()
	file, err := os.CreateTemp("", "waterwheel-logins-*.log") //nolint:usetesting // The log has to outlast a test that fails.
	framework.Must(t, err)
	framework.Must(t, file.Close())
	return writeFile(t, file.Name(), log)
}

// linkImage lays out the files of an official image with the job in it.
func (p *pod) linkImage(t *testing.T) {
	t.Helper()
	links := map[string]string{"/opt/flink/lib": fetched.Flink.Lib, jobInImage: fetched.Job}
	for _, jar := range fetched.Plugins {
		links["/opt/flink/opt/"+filepath.Base(jar)] = jar
	}
	for path, target := range links {
		framework.Must(t, os.MkdirAll(filepath.Dir(p.root+path), 0o700))
		framework.Must(t, os.Symlink(target, p.root+path))
	}
}

var pathInPod = regexp.MustCompile(`/(opt/flink|tmp|etc/waterwheel|dev/termination-log)\b`)

// relocate lets the paths in a text lead into the pod's directory.
func (p *pod) relocate(text string) string { return pathInPod.ReplaceAllString(text, p.root+"$0") }

var reference = regexp.MustCompile(`\$\$|\$\(\w+\)`)

// command is that of a container, with its volumes and variables.
func (n node) command(t *testing.T, p *pod, spec corev1.PodSpec, c corev1.Container) *exec.Cmd {
	t.Helper()
	for _, m := range c.VolumeMounts {
		framework.Must(t, os.MkdirAll(p.root+m.MountPath, 0o700))
		volume := spec.Volumes[slices.IndexFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })]
		for name, content := range n.listFiles(volume) {
			if utf8.Valid(content) {
				content = []byte(p.relocate(string(content)))
			}
			writeFile(t, filepath.Join(p.root, m.MountPath, name), content)
		}
	}
	env := append([]string{"PATH=" + os.Getenv("PATH")}, n.env...)
	references := map[string]string{"$$": "$"}
	for _, e := range c.Env {
		value := n.valueOf(t, p, e)
		env = append(env, e.Name+"="+value)
		references["$("+e.Name+")"] = value
	}
	var args []string
	for _, arg := range slices.Concat(c.Command, c.Args) {
		args = append(args, reference.ReplaceAllStringFunc(p.relocate(arg), func(found string) string {
			if value, isKnown := references[found]; isKnown {
				return value
			}
			return found
		}))
	}
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Env = env
	cmd.Dir = p.root + c.WorkingDir
	cmd.SysProcAttr = asUser(n.user)
	return cmd
}

func (n node) valueOf(t *testing.T, p *pod, e corev1.EnvVar) string {
	t.Helper()
	switch {
	case e.Name == config.EnvPodIP:
		return "127.0.0.1"
	case e.Name == config.EnvPodName:
		return "pod-" + filepath.Base(p.root)
	case e.ValueFrom == nil:
		return p.relocate(e.Value)
	}
	from := e.ValueFrom.SecretKeyRef
	value, exists := n.data[from.Name][from.Key]
	if !exists {
		t.Fatalf("the Secret %s has no key %s", from.Name, from.Key)
	}
	return string(value)
}

// listFiles returns the content of the ConfigMaps or the Secret that fill a volume.
func (n node) listFiles(v corev1.Volume) map[string][]byte {
	files := map[string][]byte{}
	switch {
	case v.ConfigMap != nil:
		return n.data[v.ConfigMap.Name]
	case v.Secret != nil:
		return n.data[v.Secret.SecretName]
	case v.Projected != nil:
		for _, source := range v.Projected.Sources {
			maps.Copy(files, n.data[source.ConfigMap.Name])
		}
	}
	return files
}

func (p *pod) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// terminationMessage is what the kubelet reports of a container's end.
func (p *pod) terminationMessage(t *testing.T) string {
	t.Helper()
	const kept = 4096
	message, err := os.ReadFile(p.root + terminationLog)
	framework.Must(t, err)
	return strings.ToValidUTF8(string(message[max(0, len(message)-kept):]), "")
}
