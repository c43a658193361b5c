package cli

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink/place"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// cost shows what a job with processes reserves and uses. The stored bytes stand with its snapshots.
func (p *sheet) cost(s *flinkv1.JobStatus) {
	cost := s.GetCost()
	if cost.GetReservedCores() == 0 {
		return
	}
	used := "its use is not known"
	if cores := s.GetFigures().GetUsedCores(); cores > 0 {
		used = fmt.Sprintf("%.3f used", cores)
	}
	p.field("CPU cores", "%.4g reserved, %s", cost.GetReservedCores(), used)
	p.field("Memory", "%s reserved", place.Size(cost.GetReservedMemoryBytes()))
}
