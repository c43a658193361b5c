package flink

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// maxPodTemplate is how many bytes spec.podTemplate may have.
const maxPodTemplate = 32 << 10

// podTemplate holds what can be said without Kubernetes: the agent of the cluster says the rest before a run is changed.
func (f *faults) podTemplate(text string) {
	if text == "" {
		return
	}
	if len(text) > maxPodTemplate {
		f.add("spec.podTemplate", "", fmt.Sprintf("is %d bytes, must be at most %d", len(text), maxPodTemplate))
		return
	}
	var template map[string]any
	if err := json.Unmarshal([]byte(text), &template); err != nil {
		f.add("spec.podTemplate", text, "must be a mapping")
		return
	}
	f.noSecrets("spec.podTemplate", template)
}

// noSecrets refuses secrets anywhere in a value, also in variables with a name that tells.
func (f *faults) noSecrets(field string, v any) {
	switch v := v.(type) {
	case string:
		f.secret(field, v, credentialIn(v))
	case []any:
		flag := ""
		for i, item := range v {
			at := fmt.Sprintf("%s[%d]", field, i)
			arg, _ := item.(string)
			if !secret.AfterFlag(flag, arg) || !f.secret(at, arg, "the value of "+shown(flag)) {
				f.noSecrets(at, item)
			}
			flag = arg
		}
	case map[string]any:
		name, _ := v["name"].(string)
		if value, is := v["value"].(string); is && f.secret(field+".value", value, secret.InOption(name, value)) {
			return
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			f.noSecrets(field+"."+key, v[key])
		}
	}
}
