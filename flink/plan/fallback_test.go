package plan_test

import (
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// fallback sets the order's fallback as the hub would. good and running make the order's spec that version, and next counts a
// generation before the first run.
func (s *script) fallback(rest string) error {
	o := &s.w.order
	v := &flink.Version{Generation: o.Generation, Spec: o.Spec}
	for word := range strings.FieldsSeq(rest) {
		switch word {
		case "good":
			o.Fallback.Good = v
		case "running":
			o.Fallback.Running = v
		case "next":
			o.Generation++
		case "refused":
			o.Fallback.Refused = flink.SpecRefusal{Reason: "RolledBack", Message: "it failed twice"}
		case "retry":
			o.Fallback = flink.Fallback{Good: o.Fallback.Good}
		case "failover":
			o.Requests[0].Below = "/s/old"
		default:
			return fmt.Errorf("no fallback %q", word)
		}
	}
	return nil
}
