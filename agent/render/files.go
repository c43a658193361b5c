package render

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// filesDir is where all of Flink's containers find spec.files.
const filesDir = "/etc/waterwheel/files"

const volumeFiles = "waterwheel-files"

// fileKey is the key of a text among the anchor's data: a path may have more than a key.
func fileKey(i int) string { return fmt.Sprintf("file-%d", i) }

// addFileTexts writes the texts of spec.files into the anchor's data.
func addFileTexts(data map[string]string, files []flink.File) {
	for i, f := range files {
		if f.Sealed == "" && f.Secret == (flink.KeyOf{}) && f.ConfigMap == (flink.KeyOf{}) {
			data[fileKey(i)] = f.Content
		}
	}
}

// filesMounts are the directory of the files, and a file with a fixed path. That one hides nothing else of the image.
func (r *rendering) filesMounts() []corev1.VolumeMount {
	mounts := []corev1.VolumeMount{{Name: volumeFiles, MountPath: filesDir, ReadOnly: true}}
	for _, f := range r.launch.Spec.Files {
		if f.Path == flink.AmazonProperties {
			mounts = append(mounts, corev1.VolumeMount{Name: volumeFiles, MountPath: f.Path, SubPath: strings.TrimPrefix(f.Path, "/"), ReadOnly: true})
		}
	}
	return mounts
}

// filesVolume has all files of the spec in one directory, wherever they come from.
func (r *rendering) filesVolume() corev1.Volume {
	var sources []corev1.VolumeProjection
	named := func(name string) corev1.LocalObjectReference { return corev1.LocalObjectReference{Name: name} }
	for i, f := range r.launch.Spec.AllFiles() {
		var s corev1.VolumeProjection
		switch {
		case f.Sealed != "":
			s.Secret = &corev1.SecretProjection{LocalObjectReference: named(r.names.rest()), Items: []corev1.KeyToPath{{Key: sealedFileKey(f.Sealed), Path: f.Path}}}
		case f.Secret != flink.KeyOf{}:
			s.Secret = &corev1.SecretProjection{LocalObjectReference: named(f.Secret.Name), Items: []corev1.KeyToPath{{Key: f.Secret.Key, Path: f.Path}}}
		case f.ConfigMap != flink.KeyOf{}:
			s.ConfigMap = &corev1.ConfigMapProjection{LocalObjectReference: named(f.ConfigMap.Name), Items: []corev1.KeyToPath{{Key: f.ConfigMap.Key, Path: f.Path}}}
		default:
			s.ConfigMap = &corev1.ConfigMapProjection{LocalObjectReference: named(string(r.names)), Items: []corev1.KeyToPath{{Key: fileKey(i), Path: f.Path}}}
		}
		sources = append(sources, s)
	}
	return corev1.Volume{
		Name:      volumeFiles,
		Projected: &corev1.ProjectedVolumeSource{Sources: sources, DefaultMode: new(int32(0o440))},
	}
}
