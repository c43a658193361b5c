package session

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// eachText calls f with each text field below a message, and with what reads and writes it. It creates the messages on the way.
func eachText(m protoreflect.Message, f func(field protoreflect.FieldDescriptor, get func() string, set func(string))) {
	for i := range m.Descriptor().Fields().Len() {
		switch field := m.Descriptor().Fields().Get(i); {
		case field.IsMap():
		case field.IsList() && field.Message() != nil:
			eachText(m.Mutable(field).List().AppendMutable().Message(), f)
		case field.Message() != nil:
			eachText(m.Mutable(field).Message(), f)
		case field.Kind() == protoreflect.StringKind && field.IsList():
			list := m.Mutable(field).List()
			f(field, func() string { return list.Get(0).String() }, func(s string) { list.Append(protoreflect.ValueOfString(s)) })
		case field.Kind() == protoreflect.StringKind:
			f(field, func() string { return m.Get(field).String() }, func(s string) { m.Set(field, protoreflect.ValueOfString(s)) })
		}
	}
}

func TestEachTextOfAFrameIsCensored(t *testing.T) {
	const planted = "record password=hunter2"
	report, ack := new(agentv1.Report), new(agentv1.Ack)
	texts := map[protoreflect.FieldDescriptor]func() string{}
	for _, m := range []protoreflect.Message{report.ProtoReflect(), ack.ProtoReflect()} {
		eachText(m, func(field protoreflect.FieldDescriptor, get func() string, set func(string)) {
			set(planted)
			texts[field] = get
		})
	}
	censor := Censor(func(_, text string, _ bool) string { return strings.ReplaceAll(text, "record", "withheld") })
	Config{Censor: censor}.censoring().censor(agentv1.SyncRequest_builder{Report: report}.Build())
	Config{Censor: censor}.censoring().censor(agentv1.SyncRequest_builder{Ack: ack}.Build())
	for field, get := range texts {
		if got := get(); verbatim.has(field) != (got == planted) || got != planted && strings.Contains(got, "hunter2") {
			t.Errorf("%s is %q", field.FullName(), got)
		}
	}
	st := report.GetStatuses()[0].GetStatus()
	for _, got := range []string{st.GetMessage(), st.GetCheck().GetReport(), st.GetDecisions()[0].GetEvidence(), st.GetHomes()[0].GetMessage()} {
		if got != "withheld password=***" {
			t.Errorf("a text of a job is %q", got)
		}
	}
}
