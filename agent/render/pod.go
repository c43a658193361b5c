package render

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// Places in a pod. /tmp is the only one that can be written to.
const (
	home      = "/opt/flink"
	confDir   = home + "/conf"
	tmpDir    = "/tmp"
	uploadDir = tmpDir + "/web"
	keysDir   = "/etc/waterwheel/rest"

	launcherDir = "/etc/waterwheel/launcher"
)

// Names of volumes and of the init container that brings the program.
const (
	volumeConf = "conf"
	volumeTmp  = "tmp"
	volumeKeys = "rest-keys"

	volumeLauncher = "waterwheel-launcher"

	jarLoader = "jar"
)

// user runs all processes, unless the cluster chooses: Flink's in its official images.
const user = 9999

func (r *rendering) jobManagerPod() corev1.PodSpec {
	p := r.pod(r.place.Accounts.JobManager)
	c := r.container(JobManager, r.launch.Spec.JobManager, r.config.JobManager)
	c.Env = append(c.Env, secretEnv(config.EnvPassword, r.names.rest(), KeyPassword))
	if !r.shared() { // its jobs name the jars that they need
		c.Env = append(c.Env, corev1.EnvVar{Name: config.EnvUserLib, Value: flink.UserLib})
	}
	if r.jars != "" {
		c.Env = append(c.Env, corev1.EnvVar{Name: flink.EnvJars, Value: strings.ReplaceAll(r.jars, "$(", "$$(")})
	}
	c.Env = append(c.Env, r.mirrorVariables()...)
	if r.ha {
		// The client's own back-off is up to a minute and a half: a JobManager cut
		// off from the API server would lead on for long after its lease is another's.
		c.Env = append(c.Env, corev1.EnvVar{Name: "KUBERNETES_REQUEST_RETRY_BACKOFFLIMIT", Value: "3"})
	}
	c.Ports = []corev1.ContainerPort{
		port(portNameREST, config.PortREST), port("rpc", config.PortJobManagerRPC), port("blob", config.PortBlob),
		port("query", config.PortQuery), port("departure", config.PortDeparture), port(portNameMetrics, PortMetrics),
	}
	probe(&c, portNameREST)
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeKeys, MountPath: keysDir, ReadOnly: true})
	p.Volumes = append(p.Volumes, corev1.Volume{Name: volumeKeys, Secret: &corev1.SecretVolumeSource{
		SecretName: r.names.rest(), DefaultMode: new(int32(0o440)),
		Items: []corev1.KeyToPath{{Key: KeyStore, Path: KeyStore}, {Key: TrustStore, Path: TrustStore}},
	}})
	p.InitContainers = []corev1.Container{r.jarLoader()}
	p.Containers = []corev1.Container{c}
	return p
}

func (r *rendering) taskManagerPod() corev1.PodSpec {
	p := r.pod(r.place.Accounts.TaskManager)
	c := r.container(TaskManager, r.launch.Spec.TaskManager.Resources, r.config.TaskManager)
	c.Ports = []corev1.ContainerPort{
		port("rpc", config.PortTaskManagerRPC), port("data", config.PortData), port("query", config.PortQuery), port(portNameMetrics, PortMetrics),
	}
	probe(&c, "rpc")
	p.Containers = []corev1.Container{c}
	r.reserveDisk(&p)
	return p
}

// pod is what both components have in common.
func (r *rendering) pod(account string) corev1.PodSpec {
	size, _ := resource.ParseQuantity(r.place.TmpSize) // checked by Place.check
	security := corev1.PodSecurityContext{
		RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
	if !r.place.ClusterUser {
		security.RunAsUser, security.RunAsGroup, security.FSGroup = new(int64(user)), new(int64(user)), new(int64(user))
	}
	p := corev1.PodSpec{
		ServiceAccountName: account,
		// Flink reads and writes its high availability data with it; without
		// that, and for the program, there is no reason to have a token.
		AutomountServiceAccountToken: new(r.ha),
		EnableServiceLinks:           new(false),
		SecurityContext:              &security,
		// The first process of a namespace does not get a TERM that it has no handler for yet: a JVM that is ended while it
		// starts would live on for the whole grace, take work, and lose it.
		ShareProcessNamespace: new(true),
		Volumes: []corev1.Volume{
			configMapVolume(volumeConf, string(r.names), keyConfig, keyLog4j, keyPlugins, keyClassPath),
			{Name: volumeTmp, EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &size}},
			r.launcherVolume(),
		},
	}
	if len(r.launch.Spec.AllFiles()) > 0 {
		p.Volumes = append(p.Volumes, r.filesVolume())
	}
	for _, name := range r.place.ImagePullSecrets {
		p.ImagePullSecrets = append(p.ImagePullSecrets, corev1.LocalObjectReference{Name: name})
	}
	return p
}

// configMapVolume holds some of a ConfigMap's data as files.
func configMapVolume(name, configMap string, keys ...string) corev1.Volume {
	source := corev1.ConfigMapVolumeSource{
		Name: configMap, DefaultMode: new(int32(0o444)),
	}
	for _, key := range keys {
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: key})
	}
	return corev1.Volume{Name: name, ConfigMap: &source}
}

// container is one JVM, started by itself: no entrypoint of an image, no script, no shell.
func (r *rendering) container(name string, res flink.Resources, process config.Process) corev1.Container {
	command := process.Command(config.Instance{
		ID: "$(" + config.EnvPodName + ")", Java: "java", ClassPath: "@" + classPathFile, ConfDir: confDir, TmpDir: tmpDir,
	})
	c := corev1.Container{
		Name: name, Image: r.image, ImagePullPolicy: r.place.ImagePullPolicy, WorkingDir: home,
		Command: command[:1], Args: command[1:],
		Env: []corev1.EnvVar{
			fieldEnv(config.EnvPodIP, "status.podIP"), fieldEnv(config.EnvPodName, "metadata.name"),
			// glibc's default, eight pools a core, is memory that no part of Flink's budget counts.
			{Name: "MALLOC_ARENA_MAX", Value: "2"},
			{Name: config.EnvHome, Value: home},
		},
		Resources: r.resources(res),
		VolumeMounts: []corev1.VolumeMount{
			{Name: volumeConf, MountPath: confDir, ReadOnly: true},
			{Name: volumeTmp, MountPath: tmpDir},
			{Name: volumeLauncher, MountPath: launcherDir, ReadOnly: true},
		},
		SecurityContext:          restricted(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
	if r.ha {
		// Each process finds the leader by a watch. A broken one waits up to 32 times this many milliseconds, by default 32 s.
		c.Env = append(c.Env, corev1.EnvVar{Name: "KUBERNETES_WATCH_RECONNECTINTERVAL", Value: "100"})
	}
	for _, v := range (config.Home{Lib: home + "/lib", Conf: confDir, Opt: home + "/opt", Plugins: home + "/plugins"}).Variables() {
		c.Env = append(c.Env, corev1.EnvVar{Name: v.Key, Value: v.Value})
	}
	if len(r.launch.Spec.AllFiles()) > 0 {
		c.Env = append(c.Env, corev1.EnvVar{Name: flink.EnvFiles, Value: filesDir})
		c.VolumeMounts = append(c.VolumeMounts, r.filesMounts()...)
	}
	if !r.shared() { // its jobs have terms of their own
		c.Env = append(c.Env, corev1.EnvVar{Name: flink.EnvTerm, Value: fmt.Sprint(r.launch.Run.Term)})
	}
	if r.ha && r.place.IPv6 {
		// Flink's client of Kubernetes finds no IPv6 address in a certificate, since it compares two spellings of it. It finds a name.
		c.Env = append(c.Env, corev1.EnvVar{Name: "KUBERNETES_SERVICE_HOST", Value: "kubernetes.default.svc"})
	}
	if s := r.place.Credentials.Secret; s != "" {
		for _, key := range r.place.Credentials.Keys {
			c.Env = append(c.Env, secretEnv(key, s, key))
		}
	}
	for _, v := range variables(r.launch.Spec, r.names) { // one that is there already gets the job's own value
		c.Env = slices.DeleteFunc(c.Env, func(have corev1.EnvVar) bool { return have.Name == v.Name })
		c.Env = append(c.Env, v)
	}
	return c
}

// probe looks whether a port is open: for more, Flink wants a certificate, which
// a kubelet has not. A start may take half an hour, when image, storage or API
// server are slow; and an open port is all that is asked of a container later,
// since whether its Flink works is judged by the agent, which knows the job.
func probe(c *corev1.Container, port string) {
	tcp := corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromString(port)}}
	c.StartupProbe = &corev1.Probe{ProbeHandler: tcp, PeriodSeconds: 2, TimeoutSeconds: 2, FailureThreshold: 900}
	c.ReadinessProbe = &corev1.Probe{ProbeHandler: tcp, PeriodSeconds: 5, TimeoutSeconds: 5, FailureThreshold: 3}
	c.LivenessProbe = &corev1.Probe{ProbeHandler: tcp, PeriodSeconds: 30, TimeoutSeconds: 10, FailureThreshold: 6}
}

func restricted() *corev1.SecurityContext {
	return &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), RunAsNonRoot: new(true),
		Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
}

// resources are what is declared, asked for and allowed alike, but for the CPU
// that the place lets a process have beyond. Quantities that do not parse were
// refused when the configuration was written.
func (r *rendering) resources(declared flink.Resources) corev1.ResourceRequirements {
	list := func(factor float64) corev1.ResourceList {
		l := corev1.ResourceList{}
		if milli, err := flink.ParseCPU(declared.CPU); err == nil && milli > 0 {
			l[corev1.ResourceCPU] = *resource.NewMilliQuantity(int64(float64(milli)*factor), resource.DecimalSI)
		}
		if bytes, err := flink.ParseMemory(declared.Memory); err == nil {
			l[corev1.ResourceMemory] = *resource.NewQuantity(bytes, resource.BinarySI)
		}
		return l
	}
	limits := list(r.place.CPULimitFactor)
	if r.place.CPUBurst && limits.Cpu().MilliValue() < burstMilliCPU {
		limits[corev1.ResourceCPU] = *resource.NewMilliQuantity(burstMilliCPU, resource.DecimalSI)
	}
	return corev1.ResourceRequirements{Requests: list(1), Limits: limits}
}

// burstMilliCPU is what a starting JVM can use: one core loads classes, and one compiles. It is still a limit: without one the JVM
// would size its threads and Netty's arenas for all cores of the node, which a small memory cannot hold.
const burstMilliCPU = 2000

func port(name string, n int32) corev1.ContainerPort {
	return corev1.ContainerPort{Name: name, ContainerPort: n, Protocol: corev1.ProtocolTCP}
}

func fieldEnv(name, field string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: field}}}
}

func secretEnv(name, secret, key string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
		Name: secret, Key: key,
	}}}
}
