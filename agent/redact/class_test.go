package redact_test

import (
	"encoding/json"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/flink"
)

type ownersPolicy struct{}

const forbidsJar = `spec.jar.uri: "s3://b/a.jar": the owner of this cluster does not allow it: jobs.jars of the agent's chart has only [s3://jars]`

func (ownersPolicy) CheckSpec(flink.Spec) error  { return errors.New(forbidsJar) }
func (ownersPolicy) CheckPath(_, _ string) error { return nil }

func TestTheOwnersRefusalLeavesTheCluster(t *testing.T) {
	g := redact.New(nil, nil)
	flink.Observed{Policy: g.Heeding("a", ownersPolicy{})}.ForbidsSpec(flink.Spec{})
	if got := g.ClassOnly("a", forbidsJar, false); got != forbidsJar {
		t.Errorf("got %q", got)
	}
}

// disguises are forms of our own words and of classes, with a customer's data in them.
var disguises = []string{
	"Ada", "`waterwheel restart Ada --from Ada`", "Generation 7 keeps running", "com.Ada.AdaException: ", "AdaError", "java.lang.AdaError",
	`spec.Ada: "Ada": the owner of this cluster does not allow it: jobs.Ada of the agent's chart has only [Ada]`, "The agent tries again at 4711Z",
	"Ada.java.io.FileNotFoundException", ": ", "; ", " (", `"`, "\n", ". ", "Java heap space",
}

func TestNoTextOfAJobPassesAsItsClass(t *testing.T) {
	random := rand.New(rand.NewPCG(39, 2))
	for range 300 {
		var text string
		for range 1 + random.IntN(6) {
			text += disguises[random.IntN(len(disguises))] + " "
		}
		g, cause := redact.New(nil, nil), flink.Cause{Class: "org.postgresql.util.PSQLException", Message: text}
		g.Observed(t.Context(), flink.Order{UID: "a", Name: "clicks"}, flink.Observed{Runs: []flink.RunObserved{{REST: flink.REST{Job: &flink.JobObserved{Cause: &cause}}}}})
		message := "Run t1/r1 has ended (" + text + cause.String() + ")"
		st := g.Withhold("a", flink.Status{
			State: flink.Failed, Situation: "StartImpossible", Message: message,
			Conditions:  []flink.Condition{{Type: flink.ConditionStalled, Message: message}, {Type: flink.ConditionPossibleLoss, Message: "Possible loss: " + text}},
			Transitions: []flink.Transition{{State: flink.Failing, Message: text}},
			Explanation: &flink.Explanation{
				Detail: message, Quote: flink.Quote{Exception: cause.Class, Text: text, Task: text}, Remedies: flink.Remedies(flink.RemedyRestart),
			},
		})
		st.Explanation.Quote.Text = g.ClassOnly("a", st.Explanation.Quote.Text, false) // as the session does
		sent, err := json.Marshal([]any{st, g.ClassOnly("a", message, true)})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(sent), "Ada") || strings.Contains(string(sent), "4711") {
			t.Fatalf("of %q the hub gets %s", text, sent)
		}
		if !strings.Contains(st.Message, cause.Class) || !strings.Contains(st.Message, "`waterwheel restart clicks`") {
			t.Fatalf("class or remedy is missing: %s", st.Message)
		}
	}
}
