package explain

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	fetchBegins     = "the job keeps running while its state is fetched"
	fetchProgress   = "%s of %s of state are fetched (%d %%), and the job keeps running meanwhile"
	savepointCopies = "the savepoint copies %s, because "
	stateWasCopied  = ". The job stood still while its state was copied, because %s"
	needsSavepoint  = "The job needs a savepoint, because %s"
)

// OfFetch says how much of a state is fetched while the job works.
func OfFetch(total, missing int64) flink.Explanation {
	if total == 0 {
		return Own(fetchBegins)
	}
	return Own(fetchProgress, flink.Size(total-missing), flink.Size(total), 100*(total-missing)/total)
}

// OfNeededSavepoint explains why a stop will take a savepoint, if a person would expect none. It is empty otherwise.
func OfNeededSavepoint(proof flink.StopProof) flink.Explanation {
	return ofSlowerStop(needsSavepoint, proof)
}

// OfSavepoint is the same for a savepoint that is under way. size is that of the state, or 0 if it is not known.
func OfSavepoint(proof flink.StopProof, size int64) flink.Explanation {
	state := "the state"
	if size > 0 {
		state = flink.Size(size) + " of state"
	}
	return ofSlowerStop(fmt.Sprintf(savepointCopies, state)+"%s", proof)
}

// OfSwitch explains why a job stood still while its state was copied. Its texts continue a sentence. after is the proof of the stop,
// obstacle is what ended the fetch, and unfinished are the words about what the fetch left.
func OfSwitch(after flink.StopProof, obstacle flink.SwitchObstacle, unfinished string) flink.Explanation {
	switch {
	case after.Way != "" && !after.Fetches:
		return ofSlowerStop(stateWasCopied, after)
	case obstacle != "":
		return Own(stateWasCopied, obstacle.Reason())
	}
	return Own("%s", unfinished)
}

// ofSlowerStop explains why a stop took a savepoint, if a person would expect none. It is empty otherwise.
func ofSlowerStop(format string, proof flink.StopProof) flink.Explanation {
	if proof.Obstacle == "" || proof.Obstacle == flink.SwitchSmall {
		return flink.Explanation{}
	}
	return LedBy(fmt.Sprintf(format, proof.Reason()), Naming(proof.Damage.File))
}
