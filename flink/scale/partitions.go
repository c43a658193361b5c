package scale

import (
	"fmt"
	"math"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// atPartitions reports whether each partition that reaches the vertex has a task of its own already.
func (p part) atPartitions() bool { return p.partitions > 0 && p.tasks >= p.partitions }

// bottleneck is the fullest vertex. If partitions limit that one, it is another full one that may still gain from more tasks.
func (p pace) bottleneck() part {
	v, _ := p.fullest()
	other := slices.IndexFunc(p.parts, func(o part) bool { return !o.atPartitions() && !o.fixed && o.load() >= idle })
	if v.atPartitions() && other >= 0 && p.sources > 1 {
		return p.parts[other]
	}
	return v
}

// ceiling is how many times as much the job could read with a task for each partition. Later vertices never get more to do.
func (p pace) ceiling() float64 {
	most := math.Inf(1)
	for _, v := range p.parts {
		if v.partitions > 0 && v.work > 0 && p.sources == 1 {
			most = min(most, max(v.canWith(v.partitions)/v.work, 1))
		}
	}
	return most
}

func (p part) partitionWords() string {
	const advice = "Add partitions to the topic, or move the slow work behind a shuffle"
	if p.partitions == 1 {
		return "The source has 1 Kafka partition, so more than 1 task does not help. " + advice
	}
	return fmt.Sprintf("The source has %d Kafka partitions, so more than %[1]d tasks do not help. %s", p.partitions, advice)
}

// partitionsChanged reports whether advice to add partitions was followed.
func (f facts) partitionsChanged(said flink.Decision) bool {
	if said.Rule != FewPartitions {
		return false
	}
	now := f.paceOf(last(f.steady, 1)).partitions
	return now > 0 && now != said.Pace.Partitions
}
