package render

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// keySeat is where the record of a run's seat stands.
const keySeat = "seat.json"

// SeatName is the name of the ConfigMap that records a run's seat in a shared Flink.
func SeatName(run flink.Run) string { return Name(run) + "-seat" }

// Seat is what a run has in a shared Flink: settings of its own, and its jar on the class path of its program. An error is a
// *flink.Refusal.
func Seat(l flink.Launch, shared flink.Run, p Place) (flink.Member, error) {
	p = p.withDefaults()
	if err := errors.Join(checkNames(l), p.check()); err != nil {
		return flink.Member{}, refuse(flink.RefusedProgram, err)
	}
	paths, err := classPath(l.Spec)
	if err != nil {
		return flink.Member{}, refuse(flink.RefusedJar, err)
	}
	settings, _, err := config.Own(l, config.Place{
		FlinkVersion: l.Spec.FlinkVersion, StateRoot: p.StateRoot, Upload: uploadDir, Settings: p.Settings,
		Kubernetes: &config.Kubernetes{RPC: names(Name(shared)).rpc(), Lease: p.Lease},
	})
	if err != nil {
		return flink.Member{}, refuse(flink.RefusedProgram, err)
	}
	if paths != "" {
		settings["pipeline.classpaths"] = paths
	}
	if l.Spec.Downloads() {
		if settings[flink.OptionJars], err = jarsText(l.Spec); err != nil {
			return flink.Member{}, refuse(flink.RefusedJar, err)
		}
	}
	m := flink.Member{Launch: l, Seat: flink.Seat{Flink: shared, Settings: settings}}
	if len(l.Spec.Files) > 0 {
		m.Seat.Files = filesDir
	}
	return m, nil
}

// classPath has the jars of a program that are in the image of all processes, as Flink's setting for them has them.
func classPath(s flink.Spec) (string, error) {
	var all []string
	add := func(field, uri string) error {
		if flink.IsRemote(uri) {
			return nil
		}
		path, err := imagePath(uri)
		if err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
		all = append(all, (&url.URL{Scheme: "file", Path: path}).String())
		return nil
	}
	if s.SQL == "" && !flink.IsRemote(s.Jar.URI) {
		if s.Jar.EntryClass == "" {
			return "", errors.New("spec.jar.entryClass: is required with spec.shareWith: the full name of the class with main()")
		}
		if err := add("spec.jar.uri", s.Jar.URI); err != nil {
			return "", err
		}
	}
	for i, l := range s.Jar.Libraries {
		if err := add(fmt.Sprintf("spec.jar.libraries[%d]", i), l.URI); err != nil {
			return "", err
		}
	}
	return strings.Join(all, ";"), nil
}

// SeatRecord is the ConfigMap that records a run's seat.
func SeatRecord(m flink.Member, p Place) (*corev1.ConfigMap, error) {
	text, err := json.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("record the seat: %w", err)
	}
	return &corev1.ConfigMap{
		TypeMeta: typeMeta("v1", "ConfigMap"),
		Name:     SeatName(m.Launch.Run), Namespace: p.Namespace, Labels: labels(m.Launch, p.Cluster, ""), Annotations: facts(m.Launch),
		Data: map[string]string{keySeat: string(text)}, Immutable: new(true),
	}, nil
}

// SeatOf reads such a record. ok is false for any other ConfigMap.
func SeatOf(cm *corev1.ConfigMap) (m flink.Member, ok bool, err error) {
	text, ok := cm.Data[keySeat]
	if !ok {
		return flink.Member{}, false, nil
	}
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		return flink.Member{}, true, fmt.Errorf("read %s of ConfigMap %s: %w", keySeat, cm.Name, err)
	}
	if run, is := RunOf(cm.Labels); !is || run != m.Launch.Run || cm.Name != SeatName(run) {
		return flink.Member{}, true, fmt.Errorf("ConfigMap %s records the seat of another run, %s", cm.Name, Name(m.Launch.Run))
	}
	return m, true, nil
}
