package render

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// Run writes the objects of a run. An error is a *flink.Refusal: nothing but
// another spec or another place helps, and it names the field.
func Run(l flink.Launch, p Place) (Objects, error) {
	p = p.withDefaults()
	if err := errors.Join(checkNames(l), p.check()); err != nil {
		return Objects{}, refuse(flink.RefusedProgram, err)
	}
	if err := p.checkSurroundings(l.Spec); err != nil {
		return Objects{}, refuse(flink.RefusedPlace, err)
	}
	if account := l.Spec.ServiceAccount; account != "" {
		p.Accounts = p.JobAccounts[account]
	}
	r := rendering{launch: l, place: p, names: names(Name(l.Run))}
	var err error
	if r.image, err = image(l.Spec, p.Images); err != nil {
		return Objects{}, refuse(flink.RefusedVersion, err)
	}
	if err := r.addJars(); err != nil {
		return Objects{}, refuse(flink.RefusedJar, err)
	}
	if err := r.addTemplate(); err != nil {
		return Objects{}, refuse(flink.RefusedPlace, err)
	}
	o, err := r.objects()
	if err != nil {
		return Objects{}, refuse(flink.RefusedProgram, err)
	}
	return o, nil
}

func refuse(kind flink.RefusalKind, err error) *flink.Refusal {
	return &flink.Refusal{Kind: kind, Cause: flink.Cause{Message: err.Error()}}
}

// rendering is one call of Run.
type rendering struct {
	launch flink.Launch
	place  Place
	names  names
	image  string
	jar    string // path in the image; empty: see ownProgram
	jars   string // value of flink.EnvJars; empty: it is not set
	ha     bool
	config config.Config
}

func (r *rendering) objects() (Objects, error) {
	root := config.StateRoot(r.launch.Spec, r.place.StateRoot)
	if err := r.reachable(root); err != nil {
		return Objects{}, err
	}
	r.ha = root != "" && !r.shared() // its jobs come back as new runs, each from its own newest checkpoint
	c, err := config.For(r.launch, config.Place{
		FlinkVersion: r.launch.Spec.FlinkVersion, StateRoot: r.place.StateRoot, Upload: uploadDir, Settings: r.place.Settings,
		Kubernetes: &config.Kubernetes{
			ClusterID: string(r.names), Namespace: r.place.Namespace, HA: r.ha, RPC: r.names.rpc(), Lease: r.place.Lease,
			KeyStore: keysDir + "/" + KeyStore, TrustStore: keysDir + "/" + TrustStore, Metrics: PortMetrics, JSONLogs: r.place.JSONLogs,
		},
	})
	if err != nil {
		return Objects{}, err
	}
	r.config = c
	o := Objects{
		ConfigMap: &corev1.ConfigMap{
			TypeMeta: typeMeta("v1", "ConfigMap"), ObjectMeta: r.meta(string(r.names), ""),
			Data: map[string]string{
				keyConfig: c.YAML, keyLog4j: c.Log4j, keyPlugins: plugins.Script, keyClassPath: config.ClassPathScript,
				keySharedJars: r.sharedJarsText(),
			},
		},
		REST:     r.restService(),
		Policies: r.policies(),
	}
	addFileTexts(o.ConfigMap.Data, r.launch.Spec.AllFiles())
	if !r.ha {
		o.RPC = r.rpcService()
	}
	if o.JobManager, err = r.deployment(r.names.jobManager(), JobManager, 1+r.launch.Spec.Spares(), r.jobManagerPod(), r.place.JobManager); err != nil {
		return Objects{}, err
	}
	workers := r.launch.Spec.TaskManagers() + r.launch.Spec.Spares()
	if o.TaskManager, err = r.deployment(r.names.taskManager(), TaskManager, workers, r.taskManagerPod(), r.place.TaskManager); err != nil {
		return Objects{}, err
	}
	return o, remember(o, r.launch)
}

// shared reports whether several jobs share the run.
func (r *rendering) shared() bool { return share.Is(r.launch.Run.UID) }

// image is that of the spec's version, else the spec's own, else the place's for its Flink.
func image(s flink.Spec, images map[string]string) (string, error) {
	if s.Base.Image != "" {
		return s.Base.Reference(), nil
	}
	if s.Image != "" {
		return s.Image, nil
	}
	if ref := images[s.FlinkVersion]; ref != "" {
		return ref, nil
	}
	known := "no images at all"
	if len(images) > 0 {
		known = "images for " + strings.Join(slices.Sorted(maps.Keys(images)), ", ")
	}
	return "", fmt.Errorf("spec.flinkVersion: this cluster has no image for Flink %s, it has %s: set spec.image, or flink.images of the agent's chart", s.FlinkVersion, known)
}

// reachable refuses state on a path of a pod that nobody but the pod sees, and that goes with it.
func (r *rendering) reachable(root string) error {
	dir, local := flink.AddressOf(root).LocalPath()
	if !local {
		return nil
	}
	for _, t := range []struct {
		template corev1.PodTemplateSpec
		name     string
	}{{r.place.JobManager, JobManager}, {r.place.TaskManager, TaskManager}} {
		if !mounted(t.template, t.name, dir) {
			return fmt.Errorf("spec.stateStorage.root: %s is inside the pod and is lost with it: use object storage such as s3://bucket/prefix, or mount a volume there with podTemplate of the agent's chart", root)
		}
	}
	return nil
}

// mounted reports whether a template mounts a volume at or above dir in its main container.
func mounted(t corev1.PodTemplateSpec, container, dir string) bool {
	for _, c := range t.Spec.Containers {
		for _, m := range c.VolumeMounts {
			at := path.Clean(m.MountPath)
			if c.Name == container && !m.ReadOnly && (dir == at || strings.HasPrefix(dir, at+"/")) {
				return true
			}
		}
	}
	return false
}

func typeMeta(version, kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: version, Kind: kind}
}

// meta is the metadata of an object of the run.
func (r *rendering) meta(name, component string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name: name, Namespace: r.place.Namespace,
		Labels: labels(r.launch, r.place.Cluster, component), Annotations: facts(r.launch),
	}
}

// deadline is after how long a Deployment calls itself stuck. Nothing follows
// from it: how long a start may take is the planner's to say.
const deadline = 3600

// deployment keeps pods of one component. Recreate, since a surge would take more than was declared.
func (r *rendering) deployment(name, component string, replicas int32, pod corev1.PodSpec, more corev1.PodTemplateSpec) (*appsv1.Deployment, error) {
	template := corev1.PodTemplateSpec{
		Labels: labels(r.launch, r.place.Cluster, component), Annotations: r.annotations(),
		Spec: pod,
	}
	if err := merge(&template, more, component); err != nil {
		return nil, err
	}
	r.enablePlugins(&template.Spec)
	r.allowLowerCPU(&template.Spec)
	r.tolerateLostNodes(&template.Spec, component)
	r.spreadOverNodes(&template.Spec, component)
	r.addGrace(&template.Spec)
	return &appsv1.Deployment{
		TypeMeta: typeMeta("apps/v1", "Deployment"), ObjectMeta: r.meta(name, component),
		Spec: appsv1.DeploymentSpec{
			Replicas:                new(replicas),
			Selector:                &metav1.LabelSelector{MatchLabels: Selector(r.launch.Run, component)},
			Template:                template,
			Strategy:                appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType},
			RevisionHistoryLimit:    new(int32(0)), // a run never goes back to earlier pods
			ProgressDeadlineSeconds: new(int32(deadline)),
		},
	}, nil
}
