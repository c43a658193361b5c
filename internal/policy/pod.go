package policy

// podTemplate is what the policy reads of a pod template of Kubernetes, so that the hub needs none of its types.
type podTemplate struct {
	Spec podSpec `json:"spec"`
}

type podSpec struct {
	InitContainers []container `json:"initContainers"`
	Containers     []container `json:"containers"`
}

type container struct {
	Name  string `json:"name"`
	Image string `json:"image"`
	Env   []struct {
		Name      string `json:"name"`
		ValueFrom struct {
			SecretKeyRef *struct{} `json:"secretKeyRef"`
		} `json:"valueFrom"`
	} `json:"env"`
}
