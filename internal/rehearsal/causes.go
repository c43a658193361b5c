package rehearsal

import "time"

// Cause names why a step fails, or has a warning or a note. A name never changes.
type Cause string

// Obstacles that the agent reports.
const (
	RunRefused        Cause = "RunRefused"
	ObjectsNotCreated Cause = "ObjectsNotCreated"
	PodRefused        Cause = "PodRefused"
	NoRoom            Cause = "NoRoom"
	NoNode            Cause = "NoNode"
	NodesFull         Cause = "NodesFull"
	ImageUnusable     Cause = "ImageUnusable"
	ImagePulling      Cause = "ImagePulling"
	NoStorage         Cause = "NoStorage"
	StorageFails      Cause = "StorageFails"
	NoPlugin          Cause = "NoPlugin"
	HeapTooSmall      Cause = "HeapTooSmall"
	NoLeader          Cause = "NoLeader"
	NoRecord          Cause = "NoRecord"
	FlinkUnreachable  Cause = "FlinkUnreachable"
	PodCannotStart    Cause = "PodCannotStart"
	NoTaskManager     Cause = "NoTaskManager"
	JobFails          Cause = "JobFails"
	LauncherMisfit    Cause = "LauncherMisfit"
)

// Notes and warnings.
const (
	OnHost          Cause = "OnHost"
	PodsChanged     Cause = "PodsChanged"
	OrdinarySidecar Cause = "OrdinarySidecar"
	StateLeft       Cause = "StateLeft"
	JobLeft         Cause = "JobLeft"
	FeaturesOff     Cause = "FeaturesOff"
)

// Failures that only the hub sees.
const (
	TimedOut    Cause = "TimedOut"
	AgentAway   Cause = "AgentAway"
	Interrupted Cause = "Interrupted"
)

// Advice is what people are told of a step.
type Advice struct{ Message, Who, Remedy string }

// Who can mend something.
const (
	clusterOwner = "the cluster's owner"
	storageOwner = "the owner of the state storage, or the cluster's owner"
	hubOperator  = "an operator of the hub"
)

const useTestedPatch = "name a tested patch in flink.images of the agent's chart (on a host: install one), or upgrade the agent"

type meaning struct {
	Advice

	step     StepName      // that the obstacle blocks; empty: the step of the phase
	patience time.Duration // for which it may last, since a healthy cluster can show it for a while
}

var meanings = map[Cause]meaning{
	RunRefused: {step: Admission, Advice: Advice{
		"the job is refused", clusterOwner, "change the policy that refuses it, or the values of the agent's chart",
	}},
	ObjectsNotCreated: {step: Admission, patience: 45 * time.Second, Advice: Advice{
		"the agent cannot create the job's objects", clusterOwner, "run `helm test` for the agent's chart, and check the cluster's admission webhooks",
	}},
	PodRefused: {step: Admission, patience: 20 * time.Second, Advice: Advice{
		"the cluster refuses the job's pods", clusterOwner,
		"add what the policy requires to podTemplate in the agent's chart, or exempt the tenant's namespace",
	}},
	NoRoom: {step: Quota, patience: 30 * time.Second, Advice: Advice{
		"the quota has no room for the check, which needs " + neededRoom(), clusterOwner,
		"raise tenants[].quota in the agent's chart (on a host: capacity.memory), or suspend a job",
	}},
	NoNode: {step: Quota, patience: 150 * time.Second, Advice: Advice{ // an autoscaler may be adding one
		"no node takes the job's pods", clusterOwner, "add a node, or correct nodeSelector and tolerations of podTemplate in the agent's chart",
	}},
	NodesFull: {step: Quota, patience: 150 * time.Second, Advice: Advice{
		"the nodes have no room for the check, which needs " + neededRoom(), clusterOwner, "add a node, or suspend a job",
	}},
	ImageUnusable: {step: Image, patience: 30 * time.Second, Advice: Advice{
		"the image of Flink cannot be used", clusterOwner, "correct flink.images in the agent's chart, or give the pods a pull secret",
	}},
	ImagePulling: {step: Image, patience: 15 * time.Minute, Advice: Advice{
		"the node has not finished pulling the image of Flink", clusterOwner, "mirror the image near the cluster, and name it in flink.images",
	}},
	LauncherMisfit: {step: Image, Advice: Advice{
		"Waterwheel's launcher does not fit this build of Flink, so jobs cannot be edited or restarted on it", clusterOwner, useTestedPatch,
	}},
	NoStorage: {step: Storage, Advice: Advice{
		"the cluster has no state storage", clusterOwner, "set stateStorage.root in the agent's chart",
	}},
	StorageFails: {step: Storage, patience: 20 * time.Second, Advice: Advice{
		"Flink cannot use the state storage", storageOwner,
		"check stateStorage in the agent's chart and the keys in its Secret; they must allow to list, read, write and delete",
	}},
	NoPlugin: {step: Storage, Advice: Advice{
		"Flink has no plugin for the state storage", clusterOwner,
		"correct stateStorage.root, or use an image that has the plugin's jar in /opt/flink/opt (on a host: put it into Flink's opt directory)",
	}},
	HeapTooSmall: {step: Storage, Advice: Advice{
		"the buffers for the open files of a checkpoint do not fit into the default heap", clusterOwner,
		"remove or lower the sizes of buffers, such as gs.outputstream.upload.chunk.size, in flink.settings of the agent's chart",
	}},
	NoLeader: {step: HighAvailability, patience: time.Minute, Advice: Advice{
		"the JobManager cannot take its lease in Kubernetes", clusterOwner,
		"let the job's pods reach the API server, and keep the token of their service account mounted",
	}},
	NoRecord: {step: HighAvailability, patience: time.Minute, Advice: Advice{
		"Flink has not recorded the job's checkpoints in Kubernetes", clusterOwner, "let the job's service account write ConfigMaps in its namespace",
	}},
	FlinkUnreachable: {step: Connection, patience: time.Minute, Advice: Advice{
		"the JobManager runs, but the agent cannot reach it", clusterOwner,
		"allow connections from the agent's pods to the tenant's namespace in network policies and the mesh, and check the cluster's DNS",
	}},
	PodCannotStart: {patience: 90 * time.Second, Advice: Advice{
		"a container of the job cannot start", clusterOwner, "create the Secret or volume that it needs, or correct podTemplate in the agent's chart",
	}},
	NoTaskManager: {patience: 2 * time.Minute, Advice: Advice{
		"the TaskManager runs, but does not reach its JobManager", clusterOwner,
		"allow connections between the pods of a job, and from them to the API server, in network policies and the mesh",
	}},
	JobFails: {patience: 90 * time.Second, Advice: Advice{
		"the job fails", clusterOwner, "run the check again, and read the logs of its JobManager and TaskManager meanwhile",
	}},

	OnHost:      {Advice: Advice{Message: "on a host, the agent itself restarts a job"}},
	PodsChanged: {Advice: Advice{Message: "the cluster admits the job's pods, and changes them"}},
	OrdinarySidecar: {Advice: Advice{
		"the cluster adds a container that is no native sidecar. In a drain it can end before Flink does, and a proxy then takes the job's network with it",
		clusterOwner, "have it injected as a native sidecar, or turn injection off for the tenant's namespace",
	}},
	FeaturesOff: {Advice: Advice{"jobs run without some features, which do not fit this build of Flink", clusterOwner, useTestedPatch}},
	StateLeft: {Advice: Advice{
		"files of the check may be left in the state storage", storageOwner, "delete that directory, and check that the keys of jobs allow to delete",
	}},
	JobLeft: {Advice: Advice{
		"the agent has not yet confirmed that the job is gone", clusterOwner, "the agent keeps trying; `kubectl get flinkjobs -A` shows what it waits for",
	}},

	TimedOut: {Advice: Advice{
		"the step did not end in time", clusterOwner, "run the check again, and watch the pods and events in the tenant's namespace meanwhile",
	}},
	AgentAway: {Advice: Advice{
		"the agent lost its connection to the hub", clusterOwner, "run `waterwheel-agent doctor` in the cluster, and then the check again",
	}},
	Interrupted: {Advice: Advice{"a restore of the hub ended the check", hubOperator, "run the check again"}},
}

// proofs say what a step that has passed shows.
var proofs = map[StepName]string{
	Admission:        "the cluster and its owner's policy admit the job",
	Quota:            "there is room for the job",
	Image:            "Flink starts",
	Storage:          "JobManager and TaskManager write to the state storage",
	HighAvailability: "Flink records the job and its checkpoints in Kubernetes",
	Connection:       "the agent reaches Flink",
	Start:            "all tasks run",
	Checkpoint:       "a checkpoint is complete",
	Savepoint:        "the job stopped with a savepoint",
	Restore:          "a new run continued from that savepoint",
	Cleanup:          "the job is removed",
}

// Advice is empty for a step that has no result.
func (s Step) Advice() Advice {
	if s.Cause == "" && s.Outcome == Passed {
		return Advice{Message: proofs[s.Name]}
	}
	return meanings[s.Cause].Advice
}
