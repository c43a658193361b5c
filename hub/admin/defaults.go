package admin

import (
	"context"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// withDefaults fills the fields that may be left out. With Jobs, its methods replace the function fields of the same names.
func (c Config) withDefaults() Config {
	if c.Count == nil {
		c.Count = func(string, string) {}
	}
	if c.Callers == nil {
		c.Callers = certificatesOnly{}
	}
	if c.Explain == nil {
		c.Explain = RefusalOf
	}
	j := c.Jobs
	if j == nil {
		return c
	}
	c.Apply = func(ctx context.Context, who string, want flink.Job, expect *int32) (store.Job, string, error) {
		job, result, err := j.Apply(ctx, who, want, expect)

		return job, string(result), err
	}
	c.Preview = func(ctx context.Context, who string, want flink.Job, expect *int32) (Preview, error) {
		p, err := j.Preview(ctx, who, want, expect)

		return Preview{Result: string(p.Result), Changes: p.Changes, Effects: p.Effects, Lines: p.Lines, Outcome: p.Outcome}, err
	}
	c.Notes, c.Check, c.Delete, c.Restart, c.RestartUnsaved = j.Notes, j.Check, j.Delete, j.Restart, j.RestartUnsaved
	c.Move, c.CancelMove, c.Try = j.Move, j.CancelMove, j.Try
	c.TakeSnapshot, c.ExportSnapshot, c.DeleteSnapshots, c.PruneSnapshots = j.TakeSnapshot, j.ExportSnapshot, j.DeleteSnapshots, j.PruneSnapshots
	c.CreateTenant, c.SetTenantRules = j.CreateTenant, j.SetTenantRules

	return c
}
