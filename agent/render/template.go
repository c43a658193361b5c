package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// FlinkContainer is the name of Flink's own container in the pod template of a job, which is for both components.
const FlinkContainer = "flink"

// addTemplate adds the job's pod template to those of the cluster's owner, who has the last word. An error names the field.
func (r *rendering) addTemplate() error {
	text := r.launch.Spec.PodTemplate
	if text == "" {
		return nil
	}
	var t corev1.PodTemplateSpec
	read := json.NewDecoder(strings.NewReader(text))
	read.DisallowUnknownFields()
	if err := read.Decode(&t); err != nil {
		return fmt.Errorf("spec.podTemplate: is no pod template of Kubernetes: %w", err)
	}
	if err := r.place.checkTemplate(t); err != nil {
		return fmt.Errorf("spec.podTemplate.%w", err)
	}
	for component, owners := range map[string]*corev1.PodTemplateSpec{JobManager: &r.place.JobManager, TaskManager: &r.place.TaskManager} {
		both, err := below(*owners, t, component)
		if err != nil {
			return fmt.Errorf("spec.podTemplate.%w", err)
		}
		*owners = both
	}
	return nil
}

// checkTemplate refuses what only the owner of the cluster may set, and Secrets that are not the job's. merge refuses the rest.
func (p Place) checkTemplate(t corev1.PodTemplateSpec) error {
	s := t.Spec
	if account := cmp.Or(s.ServiceAccountName, s.DeprecatedServiceAccount); account != "" { //nolint:staticcheck // a template can still have the old field
		return fmt.Errorf("spec.serviceAccountName: %q: cannot be set in the pod template: set spec.serviceAccount of the job", account)
	}
	left := corev1.PodSpec{
		PriorityClassName: s.PriorityClassName, SchedulerName: s.SchedulerName, RuntimeClassName: s.RuntimeClassName,
		DNSConfig: s.DNSConfig, DNSPolicy: s.DNSPolicy, HostAliases: s.HostAliases, ImagePullSecrets: s.ImagePullSecrets,
	}
	if field := firstField(&left); field != "" {
		return fmt.Errorf("spec.%s: only the owner of the cluster can set it, with podTemplate of the agent's chart", field)
	}
	for _, v := range s.Volumes {
		field := fmt.Sprintf("spec.volumes[%s]", v.Name)
		if v.CSI != nil || v.PersistentVolumeClaim != nil || v.Ephemeral != nil {
			return fmt.Errorf("%s: only the owner of the cluster can add volumes that last: use emptyDir, secret, configMap or projected", field)
		}
		if err := p.checkSources(field, v); err != nil {
			return err
		}
	}
	for _, c := range slices.Concat(s.InitContainers, s.Containers) {
		for _, e := range c.EnvFrom {
			if err := p.checkObjects("spec.containers["+c.Name+"].envFrom", nameOf(e.SecretRef), nameOf(e.ConfigMapRef)); err != nil {
				return err
			}
		}
		for _, e := range c.Env {
			if f := e.ValueFrom; f != nil {
				if err := p.checkObjects("spec.containers["+c.Name+"].env["+e.Name+"]", nameOf(f.SecretKeyRef), nameOf(f.ConfigMapKeyRef)); err != nil {
					return err
				}
			}
		}
		field := "spec.containers[" + c.Name + "]"
		if err := cmp.Or(p.checkVariables(field, c), p.checkMounts(field, c)); err != nil {
			return err
		}
	}
	return nil
}

func (p Place) checkSources(field string, v corev1.Volume) error {
	secret, configMap := "", nameOf(v.ConfigMap)
	if v.Secret != nil {
		secret = v.Secret.SecretName
	}
	if err := p.checkObjects(field, secret, configMap); err != nil || v.Projected == nil {
		return err
	}
	for _, source := range v.Projected.Sources {
		if source.ServiceAccountToken != nil || source.ClusterTrustBundle != nil || source.PodCertificate != nil {
			return fmt.Errorf("%s.projected: may have Secrets, ConfigMaps and the downward API", field)
		}
		if err := p.checkObjects(field, nameOf(source.Secret), nameOf(source.ConfigMap)); err != nil {
			return err
		}
	}
	return nil
}

// checkObjects refuses a Secret or ConfigMap by its name; empty: none is used.
func (p Place) checkObjects(field, secret, configMap string) error {
	switch {
	case policy.IsOwnSecret(secret):
		return fmt.Errorf("%s: Secret %q belongs to Waterwheel: name one of your own", field, secret)
	case secret != "" && !p.allows(AllowSecrets):
		return policy.Forbidden(field, AllowSecrets)
	case configMap != "" && !p.allows(AllowConfigMaps):
		return policy.Forbidden(field, AllowConfigMaps)
	}
	return nil
}

// nameOf is the name of an object that a reference means; empty: there is no reference.
func nameOf(ref any) string {
	switch r := ref.(type) {
	case *corev1.SecretEnvSource:
		if r != nil {
			return r.Name
		}
	case *corev1.ConfigMapEnvSource:
		if r != nil {
			return r.Name
		}
	case *corev1.SecretKeySelector:
		if r != nil {
			return r.Name
		}
	case *corev1.ConfigMapKeySelector:
		if r != nil {
			return r.Name
		}
	case *corev1.ConfigMapVolumeSource:
		if r != nil {
			return r.Name
		}
	case *corev1.SecretProjection:
		if r != nil {
			return r.Name
		}
	case *corev1.ConfigMapProjection:
		if r != nil {
			return r.Name
		}
	}
	return ""
}

// below puts the template of a job below that of the owner: where both say something, the owner's counts.
func below(owners, jobs corev1.PodTemplateSpec, component string) (corev1.PodTemplateSpec, error) {
	out, job := *owners.DeepCopy(), jobs.DeepCopy()
	for key, value := range job.Spec.NodeSelector {
		if own, set := out.Spec.NodeSelector[key]; set && own != value {
			return out, fmt.Errorf("spec.nodeSelector[%s]: the owner of the cluster has set it to %s", key, own)
		}
	}
	out.Labels, out.Annotations = over(job.Labels, out.Labels), over(job.Annotations, out.Annotations)
	out.Spec.NodeSelector = over(job.Spec.NodeSelector, out.Spec.NodeSelector)
	out.Spec.Tolerations = slices.Concat(out.Spec.Tolerations, job.Spec.Tolerations)
	out.Spec.TopologySpreadConstraints = slices.Concat(out.Spec.TopologySpreadConstraints, job.Spec.TopologySpreadConstraints)
	switch {
	case job.Spec.Affinity == nil:
	case out.Spec.Affinity != nil:
		return out, fmt.Errorf("spec.affinity: the owner of the cluster has set one")
	default:
		out.Spec.Affinity = job.Spec.Affinity
	}
	for i := range job.Spec.Containers {
		if c := &job.Spec.Containers[i]; c.Name == FlinkContainer {
			c.Name = component
		}
	}
	names := map[string]bool{}
	for _, c := range slices.Concat(out.Spec.Containers, out.Spec.InitContainers) {
		names[c.Name] = c.Name != component
	}
	for _, c := range slices.Concat(job.Spec.Containers, job.Spec.InitContainers) {
		if names[c.Name] {
			return out, fmt.Errorf("spec.containers[%s]: a container of that name already exists", c.Name)
		}
		names[c.Name] = c.Name != component
	}
	out.Spec.Volumes = slices.Concat(out.Spec.Volumes, job.Spec.Volumes)
	out.Spec.InitContainers = slices.Concat(out.Spec.InitContainers, job.Spec.InitContainers)
	out.Spec.Containers = slices.Concat(job.Spec.Containers, out.Spec.Containers) // of two variables the later one counts
	left := jobs.Spec.DeepCopy()
	left.NodeSelector, left.Tolerations, left.Affinity, left.TopologySpreadConstraints = nil, nil, nil, nil
	left.Volumes, left.Containers, left.InitContainers = nil, nil, nil
	if field := firstField(left); field != "" {
		return out, fmt.Errorf("spec.%s: cannot be set in the pod template: Waterwheel sets it", field)
	}
	return out, nil
}

// over is a table with another one laid over it.
func over(lower, upper map[string]string) map[string]string {
	if len(lower) == 0 {
		return upper
	}
	out := maps.Clone(lower)
	maps.Copy(out, upper)
	return out
}
