package report

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// blindSpot has the words for a finding of the kind NotWatched: what is not known, and why.
type blindSpot struct{ meaning, cause string }

func blindSpotOf(f flink.Finding) blindSpot {
	const (
		position = "It is not known whether a source still had its saved position"
		sources  = "It is not known whether the job's sources skip rows"
	)
	others := ""
	if f.Count > 1 {
		others = fmt.Sprintf(". This holds for %.0f sources", f.Count)
	}
	switch f.Cause {
	case flink.CauseNoAnswer:
		return blindSpot{position, "its system gives no answer to the JobManager, which keeps asking" + others}
	case flink.CauseNoAccess:
		return blindSpot{position, "its system refuses the source's login or a right. The JobManager keeps asking" + others}
	case flink.CauseNoPosition:
		return blindSpot{position, "the position cannot be read from the snapshot, which may be compressed" + others}
	case flink.CauseNoTopicID:
		return blindSpot{"It is not known whether a topic was created again", "the JobManager gets no id of the topic from Kafka, or cannot keep it in the state storage" + others}
	case flink.CauseNoRetention:
		return blindSpot{"It is not known for how long a topic keeps its records", "Kafka does not tell the topic's settings. The source's login needs the right DescribeConfigs" + others}
	case flink.CauseNoLook:
		return blindSpot{"It is not known whether a source gets the changes of its tables", "its database gives no answer to the JobManager, which keeps asking" + others}
	case flink.CauseUncorrected:
		return blindSpot{"A restore can lose changes of a database unnoticed", "its connector cannot be corrected in Flink's lib, in a signed or relocated jar, or in another release. " +
			"Remove it there, add it to spec.connectors, and compare the copy" + others}
	case flink.CauseNewJobManager:
		return blindSpot{sources, "its JobManager was replaced, and the new one does not ask the sources' systems. The next run asks again"}
	case flink.CauseManySources:
		return blindSpot{sources, fmt.Sprintf("it has %.0f more sources than the agent follows", f.Count)}
	case flink.CauseNoMetrics:
		return blindSpot{"It is not known whether rows flow through all steps", fmt.Sprintf("Flink gives no metrics of this step, or the job has too many steps. Steps without metrics: %.0f", f.Count)}
	case flink.CauseNoSample:
		return blindSpot{"It is not known whether rows flow", "the agent has not been able to read its metrics since " + moment(f.Since)}
	case flink.CauseNoLateCount:
		return blindSpot{"It is not known whether rows are late", "the watermark is at " + moment(f.Watermark) + ", and Flink counts no late rows here"}
	case flink.CauseManyFindings:
		return blindSpot{"Not all findings are listed", fmt.Sprintf("%.0f more findings appear when these have ended", f.Count)}
	default:
		return blindSpot{"A part of the job is not watched", "the cause is not known"}
	}
}
