package cli

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/internal/printable"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// appendToTexts adds a suffix to each text that a message has, at any depth.
func appendToTexts(m protoreflect.Message, suffix string) {
	changed := func(fd protoreflect.FieldDescriptor, v protoreflect.Value) protoreflect.Value {
		if fd.Kind() == protoreflect.StringKind {
			return protoreflect.ValueOfString(v.String() + suffix)
		}
		if fd.Kind() == protoreflect.MessageKind {
			appendToTexts(v.Message(), suffix)
		}
		return v
	}
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case fd.IsMap():
			v.Map().Range(func(key protoreflect.MapKey, item protoreflect.Value) bool {
				v.Map().Set(key, changed(fd.MapValue(), item))
				return true
			})
		case fd.IsList():
			for i := range v.List().Len() {
				v.List().Set(i, changed(fd, v.List().Get(i)))
			}
		default:
			m.Set(fd, changed(fd, v))
		}
		return true
	})
}

func TestNoTextOfTheHubReachesTheTerminalUnescaped(t *testing.T) {
	const readable = "👩\u200d💻שלום"
	commands := []string{
		"get jobs -o wide", "get job clicks -o yaml", "get jobs -o json", "describe job clicks", "why clicks",
		"get clusters -o wide", "get clusters -o yaml", "get clusters -o json",
	}
	escaped := rapid.SampledFrom([]rune("\x00\a\b\v\f\x1b\x7f\u0085\u009b\u061c\u200f\u202a\u202e\u2028\u2029\u2066\u2069"))
	rapid.Check(t, func(rt *rapid.T) {
		suffix := rapid.StringOfN(escaped, 1, 3, -1).Draw(rt, "characters") + readable
		job, hub := runningJob(), &fakeHub{clusters: sampleClusters()}
		hub.jobs = []*flinkv1.Job{job}
		job.GetMetadata().SetAnnotations(map[string]string{"note": suffix})
		for _, m := range []proto.Message{job.GetSpec(), job.GetStatus(), hub.clusters[0]} {
			appendToTexts(m.ProtoReflect(), suffix)
		}
		command := rapid.SampledFrom(commands).Draw(rt, "command")
		got := hub.do(t.Context(), "", strings.Fields(command)...)
		output := got.out + got.err
		if strings.ContainsFunc(strings.ReplaceAll(output, "\n", ""), printable.MustEscape) || !strings.Contains(output, readable) {
			rt.Fatalf("%s prints %q", command, output)
		}
	})
}
