package admin

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The small graph of a list.
const (
	lagPoints = 20
	lagSpan   = 3 * time.Minute
)

// lagHistory is the lag of the last hour in a few means, from the first that is known; -1: not known. No unit: none is known.
func lagHistory(hour []flink.Figures, now time.Time) (points []float32, unit string) {
	unit, lag := "records", func(f flink.Figures) float64 { return f.Lag }
	if slices.ContainsFunc(hour, func(f flink.Figures) bool { return f.LagSeconds >= 0 }) {
		unit, lag = "seconds", func(f flink.Figures) float64 { return f.LagSeconds }
	}
	var sum, n [lagPoints]float64
	for _, f := range hour {
		if i := lagPoints - 1 - int(max(now.Sub(f.At), 0)/lagSpan); i >= 0 && lag(f) >= 0 {
			sum[i], n[i] = sum[i]+lag(f), n[i]+1
		}
	}
	for i := range lagPoints {
		if n[i] > 0 {
			points = append(points, float32(sum[i]/n[i]))
		} else if points != nil {
			points = append(points, -1)
		}
	}
	if points == nil {
		return nil, ""
	}

	return points, unit
}
