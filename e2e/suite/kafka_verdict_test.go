//go:build e2e && !kind

package suite

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

func TestKafkaVerdictOfACheckAndOfAStart(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"paid", "names", "balances", "largest", "named", "copies"}})
	statements := func(count, named, copied string) string {
		return `CREATE TABLE paid (k STRING, v INT) WITH (` + sourceOf(broker, "paid") + `);
CREATE TABLE names (k STRING, v INT) WITH (` + sourceOf(broker, "names") + `);
CREATE TABLE balances (k STRING, v INT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "balances") + `);
CREATE TABLE largest (k STRING, v INT, n BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "largest") + `);
CREATE TABLE named (k STRING, v INT, PRIMARY KEY (k) NOT ENFORCED) WITH (` + keyedSinkOf(broker, "named") + `);
CREATE TABLE copies (k STRING, v INT) WITH (` + sourceOf(broker, "copies") + `);
INSERT INTO balances SELECT k, SUM(v) FROM paid GROUP BY k;
INSERT INTO largest SELECT k, MAX(v), ` + count + ` FROM paid GROUP BY k;
INSERT INTO named SELECT paid.k, SUM(` + named + `) FROM paid JOIN names ON paid.k = names.k GROUP BY paid.k;
INSERT INTO copies SELECT ` + copied + `, v FROM paid`
	}
	listsVerdict := func(output string) {
		t.Helper()
		t.Log(output)
		says(t, output, "spec.sql, line 8, INSERT INTO largest: cannot keep its state\n", `Change: the list of aggregates gets "COUNT(*)"`,
			"State:  the saved state of the aggregation does not fit the new query", "Ways:   a replay is exact",
			"spec.sql, line 9, INSERT INTO named: cannot keep its state\n", "the saved state of the join does not fit",
			"spec.sql, line 10, INSERT INTO copies: keeps its state, and is right only from now on\n", "- Source paid reaches back to")
		saysNoneOf(t, output, "GroupAggregate")
	}
	job := jobWithKafka(t, env, "totals", statements("0", "paid.v", "k"))
	broker.Send(t, "paid", `{"k":"Ann","v":7}`)
	broker.Send(t, "names", `{"k":"Ann","v":1}`)
	job.Start(t)
	waitForLastRow(t, broker.Consume(t, "named"), `{"k":"Ann","v":7}`)
	job.WaitCheckpoint(t)

	job.Spec.SQL = statements("COUNT(*)", "paid.v * names.v", "UPPER(k)")
	listsVerdict(checked(t, env, job))

	// No check comes before an edit that resumes the job, so its start refuses it.
	env.Run(t, "suspend", job.Name, "--wait", timeout)
	listsVerdict(fmt.Sprint(env.Client.Run(framework.Context(t), job.Manifest(), "apply", "-f", "-", "--wait", timeout)))
	listsVerdict(env.Run(t, "why", job.Name))
	listsVerdict(env.Run(t, "describe", "job", job.Name))
	listsVerdict(checked(t, env, job))
}
