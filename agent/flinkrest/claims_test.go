package flinkrest_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

const toldClaims = `[{"address":11,"count":1,"exists":true,"name":14,"operator":"Source: orders[1]","option":"slot.name","process":13,"server":12}]`

var readClaims = &flink.Claims{All: []flink.Claim{
	{Option: "slot.name", Operator: "Source: orders[1]", Count: 1, Address: 11, Server: 12, Process: 13, Name: 14, Exists: true},
}}

func TestAStartThatAsksIsAnsweredWithItsClaims(t *testing.T) {
	thrown := "org.apache.flink.client.program.ProgramInvocationException: The main method caused an error\n" +
		"Caused by: dev.waterwheel.launcher.submit.ClaimsOpen: This is no failure. The job starts when the agent has granted its claims: " +
		toldClaims + "\n\tat dev.waterwheel.launcher.submit.Step.awaitClaims(Step.java:1)"
	w := newWorld(t, "2.3.0").says("POST /jars/job.jar/run", 400, fmt.Sprintf(`{"errors":[%q]}`, thrown))
	err := client().Submit(t.Context(), w.URL, flink.Submission{Claims: flink.ClaimAtFirstStart, JobID: job1})
	if open, is := errors.AsType[*flink.OpenClaimsError](err); !is || !open.Claims.Equal(readClaims) {
		t.Errorf("got %#v", err)
	}
}

func TestOnlyACheckThatTellsClaimsHasAny(t *testing.T) {
	for answer, want := range map[string]*flink.Claims{`{"claims":` + toldClaims + `}`: readClaims, `{"statements":[]}`: nil, "a program's own name": nil} {
		w := newWorld(t, "2.3.0").says(plan, 200, fmt.Sprintf(`{"plan":{"name":%q}}`, answer))
		graph, err := client().Plan(t.Context(), w.URL, flink.Program{Claims: flink.ClaimAtEdit}, "")
		if err != nil || !graph.Claims.Equal(want) {
			t.Errorf("%s: got %+v, %v", answer, graph.Claims, err)
		}
	}
}
