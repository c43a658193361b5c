package sim_test

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/dynamic"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/controller"
)

var gitVerbs = []verb{
	{3, func(s *scenario) { s.commitProgram(pick(s, sim.Works, sim.Works, s.badProgram())) }},
	{1, func(s *scenario) { s.leave(); s.waitAMoment(); s.commitProgram(sim.Works) }},
	{1, func(s *scenario) {
		s.commit(func(spec *flink.Spec) { spec.Cluster, spec.Placement = s.other(), flink.Placement{} })
	}},
	{1, func(s *scenario) {
		s.commit(func(spec *flink.Spec) { spec.State = pick(s, flink.StateSuspended, flink.StateRunning) })
	}},
	{1, (*scenario).recreateObject},
}

const gitNamespace = "shop"

// repository is Git with the job's object, and the controller that applies it.
type repository struct {
	spec flink.Spec // knows nothing of failovers, rollbacks or edits by hand
	api  dynamic.Interface
	stop func()
}

func (s *scenario) commitProgram(class string) {
	s.commit(func(spec *flink.Spec) { s.setProgram(spec, class) })
}

// commit changes the job's object. The first commit takes the job as it is.
func (s *scenario) commit(change func(*flink.Spec)) {
	if s.git == nil {
		s.git = &repository{spec: s.spec()}
		s.git.api, s.git.stop = startController(s.t.Context(), s.world, "")
		sleep(time.Second)
	}
	change(&s.git.spec)
	s.uploadJar(jobName, s.git.spec)
	s.log("$ git commit  # %s", outline(s.git.spec))
	s.askByManifest(s.git.spec)
	_, _, err := saveObject(s.t.Context(), s.git.api, gitNamespace, nil, s.manifest(jobName, s.git.spec))
	s.must(err)
	s.askedFor(s.git.spec)
	s.wait(0)
}

// recreateObject deletes the object with its namespace, and Git brings it back.
func (s *scenario) recreateObject() {
	if s.git != nil {
		s.log("! the object is deleted")
		s.must(s.git.api.Resource(controller.Jobs()).Namespace(gitNamespace).Delete(s.t.Context(), jobName, metav1.DeleteOptions{}))
		s.waitAMoment()
	}
	s.commit(func(*flink.Spec) {})
}

func (s *scenario) stopController() {
	if s.git != nil {
		s.git.stop()
	}
}
