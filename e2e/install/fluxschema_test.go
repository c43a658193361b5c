//go:build long

package install

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/cel-go/cel"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"golang.org/x/mod/modfile"
	"sigs.k8s.io/yaml"
)

// checkFluxSchema fails unless Flux's own CRD accepts an object, and refuses it with each of some mistakes.
func checkFluxSchema(t *testing.T, kind, text string) {
	t.Helper()
	var crd fluxCRD
	mistakes := map[string]string{"interval: 10m": "interval: soon", "\nspec:": "\nspec:\n  unknown: 1", "fluxcd.io/v": "fluxcd.io/v9"}
	if kind == "HelmRelease" {
		crd = readFluxCRD(t, "helm-controller", "helm.toolkit.fluxcd.io_helmreleases.yaml")
		mistakes["name: RetryOnFailure"] = "{name: RemediateOnFailure, retryInterval: 1m}" // only a rule in CEL refuses this
	} else {
		crd = readFluxCRD(t, "source-controller", "source.toolkit.fluxcd.io_ocirepositories.yaml")
	}
	check(t, crd.validate(t, text))
	for right, wrong := range mistakes {
		if crd.validate(t, strings.Replace(text, right, wrong, 1)) == nil {
			t.Errorf("%s is accepted with %q", kind, wrong)
		}
	}
}

type fluxCRD struct {
	Spec struct {
		Group    string
		Versions []struct {
			Name   string
			Schema struct{ OpenAPIV3Schema map[string]any }
		}
	}
}

func readFluxCRD(t *testing.T, controller, file string) (crd fluxCRD) {
	t.Helper()
	const pins = ".ci/tools/long/flux.mod"
	text, err := os.ReadFile("../../" + pins)
	check(t, err)
	pinned, err := modfile.Parse(pins, text, nil)
	check(t, err)
	// The go command does not even download a module that needs a later Go.
	toolchain := []string{"GOTOOLCHAIN=go" + pinned.Go.Version}
	var module struct{ Dir string }
	check(t, json.Unmarshal(goCommand(t, toolchain, "mod", "download", "-json", "-modfile="+pins, "github.com/fluxcd/"+controller), &module))
	text, err = os.ReadFile(filepath.Join(module.Dir, "config/crd/bases", file))
	check(t, err)
	check(t, yaml.Unmarshal(text, &crd))

	return crd
}

func (crd fluxCRD) validate(t *testing.T, text string) error {
	t.Helper()
	var object map[string]any
	check(t, yaml.Unmarshal([]byte(text), &object))
	for _, version := range crd.Spec.Versions {
		if object["apiVersion"] == crd.Spec.Group+"/"+version.Name {
			schema, compiler := version.Schema.OpenAPIV3Schema, jsonschema.NewCompiler()
			check(t, compiler.AddResource("crd.json", schema))

			return errors.Join(compiler.MustCompile("crd.json").Validate(object), kubernetesFaults(t, schema, object))
		}
	}

	return fmt.Errorf("the CRD has no %s", object["apiVersion"])
}

// kubernetesFaults are those that JSON Schema alone does not find: unknown fields, and broken rules in CEL.
func kubernetesFaults(t *testing.T, schema map[string]any, value any) (faults error) {
	t.Helper()
	rules, _ := schema["x-kubernetes-validations"].([]any)
	for _, entry := range rules {
		if rule := entry.(map[string]any)["rule"].(string); !holds(t, rule, value) {
			faults = errors.Join(faults, fmt.Errorf("%v breaks %s", value, rule))
		}
	}
	properties, hasProperties := schema["properties"].(map[string]any)
	fields, _ := value.(map[string]any)
	for name, field := range fields {
		if property, isKnown := properties[name].(map[string]any); isKnown {
			faults = errors.Join(faults, kubernetesFaults(t, property, field))
		} else if hasProperties {
			faults = errors.Join(faults, fmt.Errorf("unknown field %s", name))
		}
	}

	return faults
}

func holds(t *testing.T, rule string, self any) bool {
	t.Helper()
	env, err := cel.NewEnv(cel.Variable("self", cel.DynType))
	check(t, err)
	compiled, issues := env.Compile(rule)
	check(t, issues.Err())
	program, err := env.Program(compiled)
	check(t, err)
	result, _, err := program.Eval(map[string]any{"self": self})
	check(t, err)

	return result.Value().(bool)
}
