package render_test

import (
	"bytes"
	"maps"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAJobOfStatementsGetsTheirRunnerAsItsJar(t *testing.T) {
	l := launch(func(l *flink.Launch) { l.Spec.Jar, l.Spec.SQL = flink.Jar{}, "INSERT INTO t SELECT 1" })
	o, err := render.Run(l, place(nil))
	if err != nil {
		t.Fatal(err)
	}
	jars := render.Jars(l, place(nil), o.ConfigMap)
	if !bytes.Equal(jars.BinaryData[sql.FileName], sql.Jar) {
		t.Error("the run's jars have no runner")
	}
	pod := o.JobManager.Spec.Template.Spec
	loader := pod.InitContainers[0]
	from := loader.Command[2]
	mounted := slices.IndexFunc(loader.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath+"/"+sql.FileName == from })
	if mounted < 0 {
		t.Fatalf("%s is in no volume of %+v", from, loader.VolumeMounts)
	}
	volume := slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == loader.VolumeMounts[mounted].Name })
	if volume < 0 || pod.Volumes[volume].ConfigMap.Name != jars.Name || !slices.ContainsFunc(pod.Volumes[volume].ConfigMap.Items, func(k corev1.KeyToPath) bool { return k.Key == sql.FileName }) {
		t.Errorf("the volume does not hold %s: %+v", sql.FileName, pod.Volumes)
	}
}

func TestAProgramInPythonStandsAmongTheFilesOfAllProcesses(t *testing.T) {
	o, err := render.Run(launch(func(l *flink.Launch) {
		l.Spec.Jar, l.Spec.Python, l.Spec.Files = flink.Jar{}, "import rules", []flink.File{{Path: "rules.py", Content: "x = 1"}}
	}), place(nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range []*appsv1.Deployment{o.JobManager, o.TaskManager} {
		files := map[string]string{}
		for _, v := range d.Spec.Template.Spec.Volumes {
			if v.Projected == nil {
				continue
			}
			for _, s := range v.Projected.Sources {
				for _, item := range s.ConfigMap.Items {
					files[item.Path] = o.ConfigMap.Data[item.Key]
				}
			}
		}
		if want := map[string]string{"rules.py": "x = 1", flink.PythonProgram: "import rules"}; !maps.Equal(files, want) {
			t.Errorf("%s has the files %v, want %v", d.Name, files, want)
		}
	}
}
