package render_test

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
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

// maxJarBytes bounds what each build of a jar costs etcd in each namespace, and each pod on its disk. ADR 50 states it.
const maxJarBytes = 8 << 20

var agentJars = map[string][]byte{launcher.FileName: launcher.Jar, sql.FileName: sql.Jar, launcher.NoProgramName: launcher.NoProgram}

// fixJars keeps the golden files the same when the Java code changes.
func fixJars(t *testing.T) {
	t.Helper()
	render.ReplaceJar(t, launcher.FileName, bytes.Repeat([]byte("l"), render.JarPartBytes+1))
	render.ReplaceJar(t, sql.FileName, bytes.Repeat([]byte("s"), render.JarPartBytes+1))
}

func renderSQLRun(t *testing.T) render.Objects {
	t.Helper()
	o, err := render.Run(launch(func(l *flink.Launch) { l.Spec.Jar, l.Spec.SQL = flink.Jar{}, "INSERT INTO t SELECT 1" }), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func listJarSources(pod corev1.PodSpec) []corev1.VolumeProjection {
	volume := slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == "waterwheel-launcher" })
	return pod.Volumes[volume].Projected.Sources
}

func TestNoJarExceedsTheBound(t *testing.T) {
	for file, content := range agentJars {
		if len(content) > maxJarBytes {
			t.Errorf("%s has %d bytes, and may have %d", file, len(content), maxJarBytes)
		}
	}
}

// Otherwise no scenario on kind would join parts.
func TestTheLauncherHasSeveralParts(t *testing.T) {
	if len(launcher.Jar) <= render.JarPartBytes {
		t.Errorf("the launcher has only %d bytes: make the parts smaller", len(launcher.Jar))
	}
}

func TestAPodJoinsJarsOfEachSize(t *testing.T) {
	for size, parts := range map[int]int{1: 1, render.JarPartBytes: 1, render.JarPartBytes + 1: 2, maxJarBytes: 16} {
		content := make([]byte, size)
		rand.Read(content)
		render.ReplaceJar(t, launcher.FileName, content)
		render.ReplaceJar(t, sql.FileName, content)
		for _, programs := range [][]string{{"cat", "sha256sum"}, {"sha256sum"}} {
			p := newLocalPod(t, render.JobManager, programs...)
			if output, err := p.initialize(); err != nil {
				t.Fatalf("%d bytes with %v: %v: %s", size, programs, err, output)
			}
			if mounted := len(listJarSources(p.spec)); mounted != 2*parts {
				t.Errorf("two jars of %d bytes have %d parts, want %d", size, mounted, 2*parts)
			}
			if !bytes.Equal(p.launcher(), content) || !bytes.Equal(p.readProgram(), content) {
				t.Errorf("%d bytes with %v: a copy differs from its jar", size, programs)
			}
		}
	}
}

// An agent of 1.0 deletes each labelled ConfigMap that no line of an anchor names, and compares the others with their lines.
func TestAnAgentOfTheFirstReleaseRecognizesEachPart(t *testing.T) {
	o := renderSQLRun(t)
	var want string
	for _, source := range listJarSources(o.JobManager.Spec.Template.Spec) {
		file := source.ConfigMap.Items[0].Key
		cm := findJarConfigMap(t, o, source.ConfigMap.Name)
		digest := fmt.Sprintf("%x", sha256.Sum256(cm.BinaryData[file]))
		want += digest + "  " + file + "\n"
		if name := "waterwheel-" + strings.TrimSuffix(file, ".jar") + "-" + digest[:16]; cm.Name != name {
			t.Errorf("1.0 looks for %s under the name %s", cm.Name, name)
		}
		if len(cm.Data) > 0 || cm.Labels["waterwheel.dev/jar"] != file {
			t.Errorf("%s has text, which stays in memory, or a wrong label: %v", cm.Name, cm.Labels)
		}
	}
	if got := o.ConfigMap.Data["jars.sha256"]; got != want {
		t.Errorf("the anchor names\n%swant\n%s", got, want)
	}
}

func TestAJarThatTwoReleasesHaveKeepsItsConfigMap(t *testing.T) {
	const released = "waterwheel-no-program-8739c76e681f9009"
	if cm := render.SharedJarOf(launcher.NoProgramName, launcher.NoProgram).ConfigMap("team"); cm == nil || cm.Name != released {
		t.Errorf("got %v, want %s", cm, released)
	}
}

func TestTheJarOfAnotherAgentHasAnotherNameAndNoContent(t *testing.T) {
	ours := render.SharedJarsOf(renderSQLRun(t).ConfigMap)[0]
	theirs := render.SharedJarOf(ours.File, []byte("older"))
	if ours.Name() == theirs.Name() || theirs.ConfigMap("team") != nil {
		t.Errorf("%s passes for %s", theirs.Name(), ours.Name())
	}
}

// findJarConfigMap returns what the agent creates for a run under a name. The API server must be able to take it.
func findJarConfigMap(t *testing.T, o render.Objects, name string) *corev1.ConfigMap {
	t.Helper()
	parts := render.SharedJarsOf(o.ConfigMap)
	i := slices.IndexFunc(parts, func(part render.SharedJar) bool { return part.Name() == name })
	if i < 0 {
		t.Fatalf("the anchor does not name %s", name)
	}
	cm := parts[i].ConfigMap("team")
	if n := dataBytes(cm); n > corev1.MaxSecretSize {
		t.Fatalf("%s has %d bytes, Kubernetes allows %d", name, n, corev1.MaxSecretSize)
	}
	return cm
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
	o := renderSQLRun(t)
	p := localPod{t: t, root: t.TempDir(), spec: o.JobManager.Spec.Template.Spec}
	if component == render.TaskManager {
		p.spec = o.TaskManager.Spec.Template.Spec
	}
	for key, text := range o.ConfigMap.Data {
		p.write("/opt/flink/conf/"+key, []byte(text))
	}
	for _, source := range listJarSources(p.spec) {
		for _, item := range source.ConfigMap.Items {
			p.write(mountedJars+item.Path, findJarConfigMap(t, o, source.ConfigMap.Name).BinaryData[item.Key])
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

func (p localPod) readProgram() []byte {
	content, _ := os.ReadFile(config.JarPath(p.root + "/tmp/web"))
	return content
}

func TestAPodRunsCheckedCopiesOfTheJars(t *testing.T) {
	for _, component := range []string{render.JobManager, render.TaskManager} {
		p := newLocalPod(t, component, "cat", "sha256sum")
		for range 2 { // after a node's restart, the init containers find their earlier files
			if output, err := p.initialize(); err != nil || strings.Contains(output, "not checked") {
				t.Fatalf("%s: %v: %s", component, err, output)
			}
		}
		p.write(mountedJars+listJarSources(p.spec)[0].ConfigMap.Items[0].Path, []byte("replaced later"))
		if !bytes.Equal(p.launcher(), launcher.Jar) {
			t.Errorf("%s: the class path does not end with the launcher", component)
		}
		if component == render.JobManager && !bytes.Equal(p.readProgram(), sql.Jar) {
			t.Error("the program is not the SQL runner")
		}
	}
}

func TestAPodDoesNotStartWithAReplacedPart(t *testing.T) {
	fixJars(t)
	for _, tt := range []struct {
		component, file string
		firstSource     int
	}{{render.JobManager, launcher.FileName, 0}, {render.JobManager, sql.FileName, 2}, {render.TaskManager, launcher.FileName, 0}} {
		p := newLocalPod(t, tt.component, "cat", "sha256sum")
		parts := listJarSources(p.spec)[tt.firstSource:][:2]
		want := fmt.Sprintf("ConfigMap %s or %s was replaced: its %s has another digest\n", parts[0].ConfigMap.Name, parts[1].ConfigMap.Name, tt.file)
		for _, part := range parts {
			file := mountedJars + part.ConfigMap.Items[0].Path
			content, _ := os.ReadFile(p.root + file)
			p.write(file, []byte("replaced"))
			if output, err := p.initialize(); err == nil || !strings.HasSuffix(output, want) {
				t.Errorf("%s of %s: %v: %s", file, tt.component, err, output)
			}
			p.write(file, content)
			if output, err := p.initialize(); err != nil {
				t.Errorf("%s of %s, after the repair: %v: %s", file, tt.component, err, output)
			}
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
