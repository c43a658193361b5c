package render

import (
	"fmt"
	"path"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// addJars finds the program and its libraries. What has to be fetched is the JobManager's to fetch: it has the job's credentials.
func (r *rendering) addJars() (err error) {
	j := r.launch.Spec.Jar
	if r.ownProgram() == "" {
		if r.jar, err = imagePath(j.URI); err != nil {
			return fmt.Errorf("spec.jar.uri: %w", err)
		}
	}
	r.jars, err = jarsText(r.launch.Spec)
	return err
}

func jarsText(s flink.Spec) (string, error) {
	return s.JarsText(func(i int) (string, error) { return imagePath(s.Jar.Libraries[i].URI) })
}

// mirrorVariables tell a JobManager that may download jars where the Maven repository is.
func (r *rendering) mirrorVariables() []corev1.EnvVar {
	m := r.place.Maven
	if m.URL == "" || !r.launch.Spec.Downloads() && !r.shared() {
		return nil
	}
	env := []corev1.EnvVar{{Name: connector.EnvMirror, Value: dollar(m.URL)}}
	if m.Secret != "" {
		env = append(env, secretEnv(connector.EnvUsername, m.Secret, corev1.BasicAuthUsernameKey),
			secretEnv(connector.EnvPassword, m.Secret, corev1.BasicAuthPasswordKey))
		for _, e := range env[1:] {
			e.ValueFrom.SecretKeyRef.Optional = new(true) // a job that has copies of its jars recovers without it
		}
	}
	return env
}

// ownProgram is the file of the agent's own jar that stands for the program; empty: none does.
func (r *rendering) ownProgram() string {
	switch {
	case r.launch.Spec.SQL != "", r.shared(): // its jobs may have statements too, and their jars are on their class paths
		return sql.FileName
	case flink.IsRemote(r.launch.Spec.Jar.URI), r.launch.Spec.Python != "":
		return launcher.NoProgramName
	}
	return ""
}

// imagePath is the path of a jar in the image.
func imagePath(uri string) (string, error) {
	if file, is := strings.CutPrefix(uri, "local://"); is && path.IsAbs(file) && file == path.Clean(file) && path.Ext(file) == ".jar" {
		return file, nil
	}
	if file, is := strings.CutPrefix(uri, "file://"); is {
		return "", fmt.Errorf("%q is a file on a host, which pods cannot read: put the jar into the image and write local://%s/%s", uri, flink.UserLib, path.Base(file))
	}
	return "", fmt.Errorf("%q cannot be read in a pod: put the jar into the image and write local://%s/NAME.jar", uri, flink.UserLib)
}

// jarLoader copies the program to where its JobManager looks for it. When the
// image has no such file, its last words say which.
func (r *rendering) jarLoader() corev1.Container {
	c := corev1.Container{
		Name: jarLoader, Image: r.image, ImagePullPolicy: r.place.ImagePullPolicy,
		Command: []string{"cp", "--", dollar(r.jar), config.JarPath(uploadDir)},
		// Mounted at its own directory, which the kubelet makes: cp makes none.
		VolumeMounts:             []corev1.VolumeMount{{Name: volumeTmp, MountPath: uploadDir + "/flink-web-upload", SubPath: "web/flink-web-upload"}},
		Resources:                r.resources(r.launch.Spec.JobManager),
		SecurityContext:          restricted(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
	if own := r.ownProgram(); own != "" {
		c.Command = []string{"sh", "-c", checkedCopyScript(own, config.JarPath(uploadDir))}
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeLauncher, MountPath: launcherDir, ReadOnly: true})
	}
	return c
}
