//go:build e2e && !kind

package suite

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// serverHost is an address of this machine that jobs reach.
func serverHost(*testing.T) string { return "127.0.0.1" }

// startKafka starts a broker that the jobs of both clusters reach.
func startKafka(t *testing.T, _ *framework.Env, o kafka.Options) *kafka.Broker {
	t.Helper()
	return kafka.Start(t, o)
}
