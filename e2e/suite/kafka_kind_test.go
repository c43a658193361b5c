//go:build e2e && kind

package suite

import "testing"

func TestKafkaThroughFaults(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	p.through(t, p.faults()...)
}
