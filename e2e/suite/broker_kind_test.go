//go:build e2e && kind

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/cluster"
)

func serverHost(t *testing.T) string {
	t.Helper()
	address, err := cluster.HostAddress(t.Context(), kube.Engine)
	framework.Must(t, err)
	return address.String()
}

func startKafka(t *testing.T, env *framework.Env, o kafka.Options) *kafka.Broker {
	t.Helper()
	return kube.StartKafka(t, env, o)
}
