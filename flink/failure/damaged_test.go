package failure_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestADamagedMetadataIsNotBlamedOnProgramOrStorage(t *testing.T) {
	var shared struct {
		Cases []struct{ Message, Before string }
	}
	data, err := os.ReadFile("../testdata/damaged.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &shared); err != nil || len(shared.Cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, c := range shared.Cases {
		chain := failure.Parse("org.apache.flink.client.program.ProgramInvocationException: The main method caused an error\n" +
			"Caused by: dev.waterwheel.launcher.state.DamagedSnapshot: " + c.Message)
		cause := failure.Telling(chain, failure.AtStart)
		if v := failure.Classify(chain, failure.AtStart); !v.OfSnapshot() || v.Outside() || v.Sentence != failure.MetadataDamaged {
			t.Errorf("%s: %+v", c.Message, v)
		}
		if before, damaged := failure.Damage(&cause); !damaged || before != c.Before {
			t.Errorf("%s: before it is %q, damaged is %t", c.Message, before, damaged)
		}
	}
}
