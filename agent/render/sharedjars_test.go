package render_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

var agentJars = map[string][]byte{launcher.FileName: launcher.Jar, sql.FileName: sql.Jar, launcher.NoProgramName: launcher.NoProgram}

// withoutDigests keeps the golden files the same when the Java code changes.
func withoutDigests(body []byte) []byte {
	for file, content := range agentJars {
		digest := []byte(render.SharedJarOf(file, content).Digest)
		body = bytes.ReplaceAll(body, digest, []byte("DIGEST-OF-"+file))
		body = bytes.ReplaceAll(body, digest[:16], []byte("DIGEST"))
	}
	return body
}

func TestEachJarFitsIntoItsConfigMap(t *testing.T) {
	for file, content := range agentJars {
		if n := dataBytes(render.SharedJarOf(file, content).ConfigMap("team")); n != len(content) || n > corev1.MaxSecretSize {
			t.Errorf("%s has %d bytes and its ConfigMap %d, Kubernetes allows %d", file, len(content), n, corev1.MaxSecretSize)
		}
	}
}

func TestTheJarOfAnotherAgentHasAnotherNameAndNoContent(t *testing.T) {
	ours, theirs := render.SharedJarOf(launcher.FileName, launcher.Jar), render.SharedJarOf(launcher.FileName, []byte("older"))
	if ours.Name() == theirs.Name() || theirs.ConfigMap("team") != nil {
		t.Errorf("%s passes for %s", theirs.Name(), ours.Name())
	}
}

// localPod runs the init containers of a pod in a directory that stands for its file system.
type localPod struct {
	t    *testing.T
	root string
	spec corev1.PodSpec
}

// newLocalPod mounts the ConfigMaps of an SQL job's pod. Its image has only the programs that the manual asks for, and those named.
func newLocalPod(t *testing.T, component string, programs ...string) localPod {
	t.Helper()
	o, err := render.Run(launch(func(l *flink.Launch) { l.Spec.Jar, l.Spec.SQL = flink.Jar{}, "INSERT INTO t SELECT 1" }), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	p := localPod{t: t, root: t.TempDir(), spec: o.JobManager.Spec.Template.Spec}
	if component == render.TaskManager {
		p.spec = o.TaskManager.Spec.Template.Spec
	}
	for key, text := range o.ConfigMap.Data {
		p.write("/opt/flink/conf/"+key, []byte(text))
	}
	contents := map[string]map[string][]byte{}
	for _, jar := range render.SharedJarsOf(o.ConfigMap) {
		cm := jar.ConfigMap("team")
		contents[cm.Name] = cm.BinaryData
	}
	volume := slices.IndexFunc(p.spec.Volumes, func(v corev1.Volume) bool { return v.Name == "waterwheel-launcher" })
	for _, source := range p.spec.Volumes[volume].Projected.Sources {
		for _, item := range source.ConfigMap.Items {
			p.write(mountedJars+item.Path, contents[source.ConfigMap.Name][item.Key])
		}
	}
	for _, file := range []string{"/opt/flink/lib/flink-dist.jar", "/tmp/web/flink-web-upload/.keep", "/bin/.keep"} {
		p.write(file, nil)
	}
	for _, program := range append(programs, "sh", "cp", "ln", "mkdir", "rm") {
		found, err := exec.LookPath(program)
		if err == nil {
			err = os.Symlink(found, p.root+"/bin/"+program)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return p
}

const mountedJars = "/etc/waterwheel/launcher/"

func (p localPod) write(file string, content []byte) {
	p.t.Helper()
	os.MkdirAll(filepath.Dir(p.root+file), 0o755)
	os.Remove(p.root + file)
	if err := os.WriteFile(p.root+file, content, 0o444); err != nil {
		p.t.Fatal(err)
	}
}

// initialize returns what the init containers print, up to the first that fails.
func (p localPod) initialize() (string, error) {
	local := strings.NewReplacer("/tmp/", p.root+"/tmp/", "/opt/", p.root+"/opt/", "/etc/", p.root+"/etc/")
	var output strings.Builder
	for _, c := range p.spec.InitContainers {
		if !slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath+"/" == mountedJars }) {
			p.t.Errorf("container %s does not mount the jars", c.Name)
		}
		cmd := exec.CommandContext(p.t.Context(), c.Command[0])
		for _, arg := range c.Command[1:] {
			if strings.Contains(arg, "$(") || strings.Contains(arg, "$$") {
				p.t.Errorf("the kubelet would change %q", arg)
			}
			cmd.Args = append(cmd.Args, local.Replace(arg))
		}
		cmd.Env, cmd.Stdout, cmd.Stderr = []string{"PATH=" + p.root + "/bin"}, &output, &output
		for _, v := range c.Env {
			cmd.Env = append(cmd.Env, v.Name+"="+local.Replace(v.Value))
		}
		if err := cmd.Run(); err != nil {
			return output.String(), err
		}
	}
	return output.String(), nil
}

// launcher is the last jar on the class path.
func (p localPod) launcher() []byte {
	text, _ := os.ReadFile(p.root + "/tmp/waterwheel-class-path")
	jars := strings.Split(strings.Trim(string(text), "\"\n"), ":")
	content, _ := os.ReadFile(jars[len(jars)-1])
	return content
}

func TestAPodRunsCheckedCopiesOfTheJars(t *testing.T) {
	for _, component := range []string{render.JobManager, render.TaskManager} {
		p := newLocalPod(t, component, "sha256sum")
		for range 2 { // after a node's restart, the init containers find their earlier files
			if output, err := p.initialize(); err != nil || strings.Contains(output, "not checked") {
				t.Fatalf("%s: %v: %s", component, err, output)
			}
		}
		p.write(mountedJars+launcher.FileName, []byte("replaced later"))
		if !bytes.Equal(p.launcher(), launcher.Jar) {
			t.Errorf("%s: the class path does not end with the launcher", component)
		}
		program, _ := os.ReadFile(config.JarPath(p.root + "/tmp/web"))
		if component == render.JobManager && !bytes.Equal(program, sql.Jar) {
			t.Error("the program is not the SQL runner")
		}
	}
}

func TestAPodDoesNotStartWithAReplacedJar(t *testing.T) {
	for _, tt := range []struct{ component, file string }{
		{render.JobManager, launcher.FileName}, {render.JobManager, sql.FileName}, {render.TaskManager, launcher.FileName},
	} {
		p := newLocalPod(t, tt.component, "sha256sum")
		p.write(mountedJars+tt.file, []byte("replaced"))
		want := "ConfigMap " + render.SharedJarOf(tt.file, agentJars[tt.file]).Name() + " was replaced: its " + tt.file + " has another digest\n"
		if output, err := p.initialize(); err == nil || !strings.HasSuffix(output, want) {
			t.Errorf("%v: %v: %s", tt, err, output)
		}
		p.write(mountedJars+tt.file, agentJars[tt.file])
		if output, err := p.initialize(); err != nil {
			t.Errorf("%v, after the repair: %v: %s", tt, err, output)
		}
	}
}

func TestAnImageWithoutSha256sumStartsAndSaysSo(t *testing.T) {
	p := newLocalPod(t, render.JobManager)
	output, err := p.initialize()
	if err != nil || !strings.Contains(output, "launcher.jar is not checked") || !bytes.Equal(p.launcher(), launcher.Jar) {
		t.Errorf("%v: %s", err, output)
	}
}
