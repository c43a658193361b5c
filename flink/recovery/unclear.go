package recovery

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Reason is why a person has to settle a job.
type Reason string

// The reasons.
const (
	Missing        Reason = "Missing"        // the backup has the job, and its cluster does not
	StoppedForMove Reason = "StoppedForMove" // a move stopped the job, and the hub lost that move
	NameTaken      Reason = "NameTaken"      // the cluster has a job whose name another job has
	Unverified     Reason = "Unverified"     // the cluster has an order that the hub cannot verify
)

// Unclear is a job that a person has to settle.
type Unclear struct {
	Tenant, Name, UID string
	Cluster           string
	IsClusterRemoved  bool
	Reason            Reason
	Obstacle          string // why it cannot be accepted yet; empty: it can
	Awaited           string // the cluster that Obstacle waits for; empty: none, or one of another tenant
}

// Why says what happened.
func (u Unclear) Why() string {
	switch u.Reason {
	case NameTaken:
		return fmt.Sprintf("Cluster %s has a job %s that the backup lacks, and another job has that name. It takes the name when the other job is deleted", u.Cluster, u.Name)
	case Unverified:
		return fmt.Sprintf("Cluster %s has an order that the hub cannot verify, for example one that its agent refused. The job keeps running, "+
			"and would run twice if you applied it again", u.Cluster)
	case Missing:
		return fmt.Sprintf("The backup has this job, but cluster %s does not: it was probably deleted or moved after the backup", u.Cluster)
	default:
		return fmt.Sprintf("The job stopped in cluster %s for a move that the restored hub cannot continue", u.Cluster)
	}
}

// Remedies are those that work now.
func (u Unclear) Remedies() []flink.Remedy {
	discard := flink.Remedy{Kind: flink.RemedyDiscard, Target: u.Name}
	switch {
	case u.Reason == NameTaken || u.Reason == Unverified:
		return []flink.Remedy{{Kind: flink.RemedyDiscard, Target: u.UID}}
	case u.Awaited != "":
		return []flink.Remedy{{Kind: flink.RemedySkipCluster, Target: u.Awaited}, discard}
	case u.Obstacle != "":
		return []flink.Remedy{{Kind: flink.RemedyListUnclear}, discard}
	}
	return []flink.Remedy{{Kind: flink.RemedyAccept}, discard}
}

// Message says to an admin of the hub what happened and what to do. It advises only commands that work now.
func (u Unclear) Message() string {
	accepted, discarded := "To continue it in "+u.Cluster, "To delete it"
	switch u.Reason {
	case NameTaken:
		return fmt.Sprintf("%s. To delete this one instead: `waterwheel recover discard %s`", u.Why(), u.UID)
	case Unverified:
		return fmt.Sprintf("%s. To stop it with a savepoint: `waterwheel recover discard %s`", u.Why(), u.UID)
	case Missing:
		accepted, discarded = "To send it to "+u.Cluster+" again", "If it was deleted"
	case StoppedForMove:
	}
	if u.IsClusterRemoved {
		accepted = "That cluster was removed. To keep the job for a failover"
	}
	accept := fmt.Sprintf("%s: `waterwheel recover accept %s`", accepted, u.Name)
	if u.Obstacle != "" {
		accept = u.Obstacle
	}
	return fmt.Sprintf("%s. %s. %s: `waterwheel recover discard %s`", u.Why(), accept, discarded, u.Name)
}

// WaitsFor says that the hub waits for a cluster.
func WaitsFor(cluster string) string {
	return fmt.Sprintf("The hub was restored or has lost commits, and changes wait until cluster %s reconnects and confirms its jobs", cluster)
}

// Awaited is WaitsFor with what to do.
func Awaited(cluster string) string {
	return fmt.Sprintf("%s. If that cluster is down: `waterwheel recover skip %s`", WaitsFor(cluster), cluster)
}

// MayRunIn is the obstacle of a job that a cluster may have which has not confirmed its jobs.
func MayRunIn(cluster string) string {
	return fmt.Sprintf("It may run in cluster %s, which has not reconnected yet; if that cluster is down: `waterwheel recover skip %[1]s`", cluster)
}

// Refusal is the error of a request that does not fit how far the recovery is. It says what to do.
type Refusal string

// Error implements error.
func (r Refusal) Error() string { return string(r) }
