//go:build e2e && kind

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

func startKafka(t *testing.T, env *framework.Env, o kafka.Options) *kafka.Broker {
	t.Helper()
	return kube.StartKafka(t, env, o)
}
