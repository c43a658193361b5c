package render

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
)

// LabelJar marks the ConfigMap of a SharedJar. Its value is the name of the file.
const LabelJar = "waterwheel.dev/jar"

// SharedJar is one build of one of the agent's jars, or one part of it. All runs of a namespace that need it mount the same ConfigMap.
type SharedJar struct {
	File   string // such as no-program.jar or launcher-part2
	Digest string // SHA-256, in hexadecimal digits
}

// SharedJarOf identifies the content of a file.
func SharedJarOf(file string, content []byte) SharedJar {
	sum := sha256.Sum256(content)
	return SharedJar{File: file, Digest: hex.EncodeToString(sum[:])}
}

// SharedJarsOf lists the jars and parts that an anchor names. The anchors of older agents name none.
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

// ConfigMap holds the jar or part. It has no owner, since it outlives each run. It is nil for one that this agent was not built with.
func (j SharedJar) ConfigMap(namespace string) *corev1.ConfigMap {
	content, isOwn := findEmbeddedPart(j)
	if !isOwn {
		return nil
	}
	return &corev1.ConfigMap{
		TypeMeta: typeMeta("v1", "ConfigMap"),
		Name:     j.Name(), Namespace: namespace, Labels: map[string]string{LabelManagedBy: ManagedBy, LabelJar: j.File},
		Immutable: new(true), BinaryData: map[string][]byte{j.File: content},
	}
}

// jarPartBytes is the size of a part. A ConfigMap can hold twice as much; this size makes each pod join parts.
const jarPartBytes = 512 << 10

type embeddedJar struct {
	SharedJar
	content []byte
	parts   []jarPart
}

type jarPart struct {
	SharedJar
	content []byte
}

// cutJar describes each part as a SharedJar of its own, so that agents of 1.0 keep and watch the parts too. A jar with one part
// keeps its name, so that each release can restore it for the other.
func cutJar(file string, content []byte) embeddedJar {
	jar := embeddedJar{SharedJar: SharedJarOf(file, content), content: content}
	for part := range slices.Chunk(content, jarPartBytes) {
		name := file
		if len(content) > jarPartBytes {
			name = fmt.Sprintf("%s-part%d", strings.TrimSuffix(file, ".jar"), len(jar.parts)+1)
		}
		jar.parts = append(jar.parts, jarPart{SharedJarOf(name, part), part})
	}
	return jar
}

// embeddedJars are this agent's jars, by the names of their files.
var embeddedJars = map[string]embeddedJar{
	launcher.FileName:      cutJar(launcher.FileName, launcher.Jar),
	sql.FileName:           cutJar(sql.FileName, sql.Jar),
	launcher.NoProgramName: cutJar(launcher.NoProgramName, launcher.NoProgram),
}

func findEmbeddedPart(wanted SharedJar) (content []byte, found bool) {
	for _, jar := range embeddedJars {
		for _, part := range jar.parts {
			if part.SharedJar == wanted {
				return part.content, true
			}
		}
	}
	return nil, false
}

// ownJars are the launcher, and the jar that stands for the program if one does.
func (r *rendering) ownJars() []embeddedJar {
	jars := []embeddedJar{embeddedJars[launcher.FileName]}
	if file := r.ownProgram(); file != "" {
		jars = append(jars, embeddedJars[file])
	}
	return jars
}

func (r *rendering) listJarParts() []jarPart {
	var parts []jarPart
	for _, jar := range r.ownJars() {
		parts = append(parts, jar.parts...)
	}
	return parts
}

// sharedJarsText is what SharedJarsOf reads, in the format of sha256sum.
func (r *rendering) sharedJarsText() string {
	var lines []string
	for _, part := range r.listJarParts() {
		lines = append(lines, part.Digest+"  "+part.File+"\n")
	}
	return strings.Join(lines, "")
}

// launcherVolume has the mains of both components, and what the JobManager needs to run the program.
func (r *rendering) launcherVolume() corev1.Volume {
	volume := corev1.ProjectedVolumeSource{DefaultMode: new(int32(0o444))}
	for _, part := range r.listJarParts() {
		volume.Sources = append(volume.Sources, corev1.VolumeProjection{ConfigMap: &corev1.ConfigMapProjection{
			Name:  part.Name(),
			Items: []corev1.KeyToPath{{Key: part.File, Path: part.File}},
		}})
	}
	return corev1.Volume{Name: volumeLauncher, Projected: &volume}
}

// checkedCopyScript joins the parts of one of the agent's jars into a copy, and ends the shell if the copy has another digest.
//
// Programs of jobs can replace ConfigMaps. So the script is a part of the pod, and Java reads only the copy: the kubelet may
// change the volume later. Images need neither cat nor sha256sum, so one without them still starts.
func checkedCopyScript(file, target string) string {
	jar := embeddedJars[file]
	var paths, configMaps []string
	for _, part := range jar.parts {
		paths = append(paths, launcherDir+"/"+part.File)
		configMaps = append(configMaps, part.Name())
	}
	return fmt.Sprintf(`command -v cat >/dev/null || cat() { for part; do cp "$part" /dev/fd/1; done | cp /dev/fd/0 /dev/fd/1; }
cat %[1]s >%[2]s || exit
if ! command -v sha256sum >/dev/null; then
  echo '%[3]s is not checked: the image has no sha256sum'
elif ! echo '%[4]s  %[2]s' | sha256sum -c >/dev/null; then
  echo 'ConfigMap %[5]s was replaced: its %[3]s has another digest' >&2
  exit 1
fi
`, strings.Join(paths, " "), target, file, jar.Digest, strings.Join(configMaps, " or "))
}
