package render

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
)

// LabelJar marks the ConfigMap of a SharedJar. Its value is the name of the file.
const LabelJar = "waterwheel.dev/jar"

// SharedJar is one build of one of the agent's jars. All runs of a namespace that need it mount the same ConfigMap.
type SharedJar struct {
	File   string // such as launcher.jar
	Digest string // SHA-256, in hexadecimal digits
}

// SharedJarOf identifies the content of a file.
func SharedJarOf(file string, content []byte) SharedJar {
	sum := sha256.Sum256(content)
	return SharedJar{File: file, Digest: hex.EncodeToString(sum[:])}
}

// SharedJarsOf lists the jars that an anchor names. The anchors of older agents name none.
func SharedJarsOf(anchor *corev1.ConfigMap) []SharedJar {
	var jars []SharedJar
	for line := range strings.Lines(anchor.Data[keySharedJars]) {
		if words := strings.Fields(line); len(words) == 2 {
			jars = append(jars, SharedJar{Digest: words[0], File: words[1]})
		}
	}
	return jars
}

// Name is that of the jar's ConfigMap.
func (j SharedJar) Name() string {
	return fmt.Sprintf("waterwheel-%s-%.16s", strings.TrimSuffix(j.File, ".jar"), j.Digest)
}

// ConfigMap holds the jar. It has no owner, since it outlives each run. It is nil for a jar that this agent was not built with.
func (j SharedJar) ConfigMap(namespace string) *corev1.ConfigMap {
	own := embeddedJars[j.File]
	if own.SharedJar != j {
		return nil
	}
	return &corev1.ConfigMap{
		TypeMeta: typeMeta("v1", "ConfigMap"),
		ObjectMeta: metav1.ObjectMeta{
			Name: j.Name(), Namespace: namespace, Labels: map[string]string{LabelManagedBy: ManagedBy, LabelJar: j.File},
		},
		Immutable: new(true), BinaryData: map[string][]byte{j.File: own.content},
	}
}

type embeddedJar struct {
	SharedJar
	content []byte
}

// embeddedJars are this agent's jars, by the names of their files.
var embeddedJars = func() map[string]embeddedJar {
	jars := map[string]embeddedJar{}
	for file, content := range map[string][]byte{launcher.FileName: launcher.Jar, sql.FileName: sql.Jar, launcher.NoProgramName: launcher.NoProgram} {
		jars[file] = embeddedJar{SharedJarOf(file, content), content}
	}
	return jars
}()

// ownJars are the launcher, and the jar that stands for the program if one does.
func (r *rendering) ownJars() []embeddedJar {
	jars := []embeddedJar{embeddedJars[launcher.FileName]}
	if file := r.ownProgram(); file != "" {
		jars = append(jars, embeddedJars[file])
	}
	return jars
}

// sharedJarsText is what SharedJarsOf reads, in the format of sha256sum.
func (r *rendering) sharedJarsText() string {
	var lines []string
	for _, jar := range r.ownJars() {
		lines = append(lines, jar.Digest+"  "+jar.File+"\n")
	}
	return strings.Join(lines, "")
}

// launcherVolume has the mains of both components, and what the JobManager needs to run the program.
func (r *rendering) launcherVolume() corev1.Volume {
	volume := corev1.ProjectedVolumeSource{DefaultMode: new(int32(0o444))}
	for _, jar := range r.ownJars() {
		volume.Sources = append(volume.Sources, corev1.VolumeProjection{ConfigMap: &corev1.ConfigMapProjection{
			LocalObjectReference: corev1.LocalObjectReference{Name: jar.Name()},
			Items:                []corev1.KeyToPath{{Key: jar.File, Path: jar.File}},
		}})
	}
	return corev1.Volume{Name: volumeLauncher, VolumeSource: corev1.VolumeSource{Projected: &volume}}
}

// checkedCopyScript copies one of the agent's jars out of its volume, and ends the shell if the copy has another digest.
//
// Programs of jobs can replace ConfigMaps. So the script is a part of the pod, and Java reads only the copy: the kubelet may
// change the volume later. Images have never needed sha256sum, so one without it still starts.
func checkedCopyScript(file, target string) string {
	jar := embeddedJars[file]
	return fmt.Sprintf(`cp -f %[1]s %[2]s || exit
if ! command -v sha256sum >/dev/null; then
  echo '%[3]s is not checked: the image has no sha256sum'
elif ! echo '%[4]s  %[2]s' | sha256sum -c >/dev/null; then
  echo 'ConfigMap %[5]s was replaced: its %[3]s has another digest' >&2
  exit 1
fi
`, launcherDir+"/"+file, target, file, jar.Digest, jar.Name())
}
