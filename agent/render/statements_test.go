package render_test

import (
	"maps"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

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
			if v.Name != "waterwheel-files" {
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
