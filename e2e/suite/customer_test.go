//go:build e2e

package suite

import (
	"path/filepath"
	"testing"
)

func TestACustomerRunsAJobWithItsTokenInItsOwnCluster(t *testing.T) {
	env := setup(t)
	env.Run(t, "cluster", "tenants", env.Clusters[0], "--add", "default")
	t.Cleanup(func() { env.Run(t, "cluster", "tenants", env.Clusters[0], "--open") })
	customer := *env
	customer.Client.Config = filepath.Join(t.TempDir(), "customer.yaml")
	env.Run(t, "token", "create", "ci", "--tenant", "default", "--role", "operator", "--out", customer.Client.Config)

	job := env.NewJob("customer")
	customer.RunWith(t, job.Manifest(), "apply", "-f", "-", "--wait", timeout)
	customer.RunFails(t, "has no such cluster", "", "move", job.Name, "--to", env.Clusters[1])
	env.Run(t, "token", "revoke", "ci", "--tenant", "default")
	customer.RunFails(t, "revoked", "", "get", "jobs")
}
