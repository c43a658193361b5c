package flink

import (
	"slices"
	"strings"
	"testing"
)

func TestValidateFailover(t *testing.T) {
	const mode, after = "spec.failover.mode", "spec.failover.after"
	sets := func(key, value string) func(*Spec) {
		return func(s *Spec) { s.FlinkConfiguration = map[string]string{key: value} }
	}
	writes := func(options string) func(*Spec) {
		return func(s *Spec) {
			s.Jar, s.SQL = Jar{}, "CREATE TABLE t (n INT) WITH (\n"+options+");\nINSERT INTO t SELECT 1;"
		}
	}
	const once = "'connector' = 'kafka', 'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = "
	for _, c := range []struct {
		edit                 func(*Spec)
		field, value, remedy string
	}{
		{edit: func(*Spec) {}},
		{edit: func(s *Spec) { s.Failover.After = "20s" }},
		{edit: func(s *Spec) { s.Failover.Mode, s.UpgradeMode = FailoverManual, UpgradeStateless }},
		{edit: writes("'connector' = 'filesystem'")},
		{edit: writes(once + "'a-$(WATERWHEEL_TERM)-tx'")},
		{func(s *Spec) { s.Failover.Mode = "always" }, mode, "always", "auto"},
		{func(s *Spec) { s.Failover.After = "19s" }, after, "19s", "20s"},
		{func(s *Spec) { s.Failover.After = "2h" }, after, "2h", "1h"},
		{func(s *Spec) { s.Failover.After = "soon" }, after, "soon", "duration"},
		{func(s *Spec) { s.UpgradeMode = UpgradeStateless }, mode, "auto", "must be manual for this job. With upgradeMode stateless"},
		{func(s *Spec) { s.JavaOptions = []string{"-Dwaterwheel.fence=off"} }, mode, "auto", "switched off"},
		{sets("execution.runtime-mode", "BATCH"), mode, "auto", "batch job"},
		{sets("execution.checkpointing.file-merging.enabled", "true"), mode, "auto", "file-merging"},
		{sets("state.changelog.enabled", "TRUE"), mode, "auto", "changelog"},
		{sets("execution.checkpointing.mode", "AT_LEAST_ONCE"), mode, "auto", "repeats records"},
		{sets(keyFinalCheckpoint, "false"), mode, "auto", "final checkpoint"},
		{func(s *Spec) {
			writes("'connector' = 'filesystem'")(s)
			s.SQL = "SET 'state.changelog.enabled' = 'true';\n" + s.SQL
		}, mode, "auto", "changelog"},
		{writes(once + "'a'"), mode, "auto", "line 2, the option 'sink.transactional-id-prefix' is the same in each term"},
		{writes("'connector' = 'kafka'"), mode, "auto", "write rows again after a failover: t."},
		{writes("'connector' = 'print'"), mode, "auto", "write rows again after a failover: t."},
	} {
		s := validSpec()
		s.Failover.Mode = FailoverAuto
		c.edit(&s)
		got := Validate("default", "clicks", nil, Default(s))
		named := slices.ContainsFunc(got, func(f Fault) bool {
			return f.Field == c.field && f.Value == c.value && strings.Contains(f.Remedy, c.remedy)
		})
		if c.field == "" && len(got) > 0 || c.field != "" && !named {
			t.Errorf("%+v %s: %v, want %s: %q: %s", s.Failover, s.SQL, got, c.field, c.value, c.remedy)
		}
	}
}

// An older agent refuses an order with a field that it does not know.
func TestNoOrderSaysWhoFailsOver(t *testing.T) {
	spec := validSpec()
	spec.Failover = Failover{FailoverAuto, "1m"}
	earlier := spec
	earlier.Parallelism = 7
	j := Job{Generation: 2, Spec: spec, Requests: []Request{{Spec: &spec}}, Fallback: Fallback{Good: &Version{Generation: 1, Spec: earlier}}}
	o := OrderFor(j, Assignment{})
	if o.Spec.Failover.Auto() || o.Requests[0].Spec.Failover.Auto() || o.Fallback.Good.Spec.Failover.Auto() || !j.Requests[0].Spec.Failover.Auto() {
		t.Errorf("order %+v of %+v", o, j)
	}
}

func TestArgumentsGetTheTerm(t *testing.T) {
	p := Program{Args: []string{"--prefix", "a-$(WATERWHEEL_TERM)-tx"}}
	if got := p.InTerm(12).Args[1]; got != "a-12-tx" || !strings.Contains(p.Args[1], TermVariable) {
		t.Errorf("%q of %q", got, p.Args[1])
	}
}
