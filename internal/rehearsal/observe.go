package rehearsal

import (
	"cmp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Seen is what the agent knows of a rehearsal's job in one pass.
type Seen struct {
	Kubernetes bool
	Order      flink.Order
	Status     flink.Status
	Run        flink.RunObserved // the current one; zero: nothing of it exists
	Acts       plan.Acts         // of that run
}

// Observe returns the conditions that the agent adds to the job's status: the steps that it sees proven, and the first obstacle.
func Observe(s Seen) (conditions []flink.Condition) {
	prove := func(step StepName, isProven bool, note sight) {
		if isProven {
			conditions = append(conditions, note.condition(provenType(step)))
		}
	}
	jm := s.Run.JobManager
	hasAnswered := s.Run.REST.JobsListed || s.Acts.Denied != nil && s.Acts.Denied.Kind == flink.RefusedProgram
	prove(Admission, s.allProcesses(s.isAdmitted), changesOf(s.Run.PodChanges))
	prove(Quota, s.allProcesses(s.isPlaced), sight{})
	prove(Image, hasAnswered || s.Run.REST.Reachable || s.isUp(jm) || jm.Restarts > 0 || jm.Ended, sight{})
	prove(HighAvailability, s.Kubernetes && s.hasRecord(), sight{})
	prove(HighAvailability, !s.Kubernetes, sight{cause: OnHost})
	prove(Connection, hasAnswered, sight{})
	if obstacle := cmp.Or(s.refusal(), s.podObstacle(), s.failure(), s.silence()); obstacle.cause != "" {
		conditions = append(conditions, obstacle.condition(obstacleCondition))
	}
	return conditions
}

func changesOf(c flink.PodChanges) sight {
	switch {
	case c.HasOrdinarySidecar:
		return sight{OrdinarySidecar, c.Words}
	case c.Words != "":
		return sight{PodsChanged, c.Words}
	}
	return sight{}
}

func (s Seen) processes() []flink.Process {
	return append([]flink.Process{s.Run.JobManager}, s.Run.TaskManagers...)
}

func (s Seen) allProcesses(is func(flink.Process) bool) bool {
	return is(s.Run.JobManager) && slices.ContainsFunc(s.Run.TaskManagers, is)
}

// isAdmitted is false for a replica without a pod, which the runtime reports as a process without an id.
func (s Seen) isAdmitted(p flink.Process) bool { return p.Exists() && (!s.Kubernetes || p.ID != "") }

func (s Seen) isPlaced(p flink.Process) bool { return p.Exists() && (!s.Kubernetes || p.Node != "") }

// isUp reports whether Kubernetes has found a process ready. A host does not tell.
func (s Seen) isUp(p flink.Process) bool {
	return s.Kubernetes && s.isPlaced(p) && p.Waiting == "" && !p.Starting
}

func (s Seen) hasRecord() bool {
	ha := s.Run.HA
	return ha != nil && ha.Graph && ha.Pointers && ha.Newest > 0
}

// refusal is what keeps the agent from creating a run.
func (s Seen) refusal() sight {
	var kind flink.RefusalKind
	words := s.Status.Explained().Detail
	if stalled := s.Status.Condition(flink.ConditionStalled); stalled.Status == flink.True {
		kind = flink.RefusalKind(stalled.Reason)
	}
	if denied := s.Acts.Denied; denied != nil {
		kind, words = denied.Kind, denied.Cause.String()
	}
	switch situation := plan.Situation(s.Status.Situation); {
	case s.Order.Spec.StateStorage.Root == "":
		return sight{cause: NoStorage}
	case kind == flink.RefusedNoRoom, situation == plan.NoRoom:
		return sight{NoRoom, words}
	case kind == flink.RefusedPlace:
		return sight{RunRefused, words}
	case kind == flink.RefusedVersion, kind == flink.RefusedJar:
		return sight{ImageUnusable, words}
	case situation == plan.Unseen:
		return sight{ObjectsNotCreated, words}
	case s.Kubernetes && !s.Run.JobManager.Exists() && s.Acts.LastErr != "":
		return sight{ObjectsNotCreated, s.Acts.LastErr}
	}
	return sight{}
}

// waitingCauses are by the reason for which a process waits. Those without a cause pass, or are failures.
var waitingCauses = map[string]Cause{
	"PodRefused": PodRefused, flink.WaitsForQuota: NoRoom, "Unschedulable": NoNode,
	"ImagePull": ImageUnusable, flink.WaitsForImage: ImagePulling, "Ending": "", "CrashLoop": "",
}

// podObstacle is what keeps a pod from running.
func (s Seen) podObstacle() sight {
	for _, p := range s.processes() {
		switch cause, isKnown := waitingCauses[p.WhyWaiting()]; {
		case !p.Exists() || p.Waiting == "":
		case cause == NoNode && p.WantsRoom:
			return sight{NodesFull, p.Waiting}
		case cause != "":
			return sight{cause, p.Waiting}
		case !isKnown && s.isAdmitted(p):
			return sight{PodCannotStart, p.Waiting}
		}
	}
	return sight{}
}

// failure is the most telling error of Flink.
func (s Seen) failure() sight {
	texts := s.errorTexts()
	if i := slices.IndexFunc(texts, blamesLauncher); i >= 0 {
		return sight{LauncherMisfit, texts[i]}
	}
	if i := slices.IndexFunc(texts, isFailure("storage-plugin")); i >= 0 {
		return sight{NoPlugin, texts[i]}
	}
	if i := slices.IndexFunc(texts, isFailure("out-of-heap")); i >= 0 { // The job's own state is ten counters.
		return sight{HeapTooSmall, texts[i]}
	}
	if i := slices.IndexFunc(texts, s.blamesStorage); i >= 0 {
		return sight{StorageFails, texts[i]}
	}
	if i := slices.IndexFunc(texts, blamesAPIServer); i >= 0 {
		return sight{NoLeader, texts[i]}
	}
	if len(texts) > 0 {
		return sight{JobFails, texts[0]}
	}
	return sight{}
}

// errorTexts are the errors that the job has not overcome.
func (s Seen) errorTexts() []string {
	var texts []string
	job := s.Run.REST.Job
	if job != nil && job.Completed == 0 {
		texts = append(texts, job.Cause.String(), job.CheckpointFailure)
	}
	if job == nil || !job.AllRunning() {
		texts = append(texts, s.Acts.LastErr)
		if denied := s.Acts.Denied; denied != nil {
			texts = append(texts, denied.Cause.String())
		}
		for _, p := range s.processes() {
			if p.WhyWaiting() == "CrashLoop" {
				texts = append(texts, cmp.Or(p.Reason, p.Waiting))
			} else if s.Status.State != flink.Suspending && s.Status.State != flink.Suspended {
				texts = append(texts, p.Reason)
			}
		}
	}
	e := s.Status.Explained()
	if e.Failures > 0 || s.Status.State == flink.Failed || plan.Situation(s.Status.Situation) == plan.SavepointFailed {
		texts = append(texts, cmp.Or(e.Quote.String(), e.Detail))
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// blamesStorage takes each error of another system for one of the state storage: the job uses no other.
func (s Seen) blamesStorage(text string) bool {
	signs := []string{s.Order.Spec.StateStorage.Root, s.Order.Tenant + "/" + s.Order.UID, "Amazon S3", "AmazonS3Exception"}
	if slices.ContainsFunc(signs, func(sign string) bool { return strings.Contains(text, sign) }) {
		return true
	}
	kind, _, _ := strings.Cut(failure.Classify(failure.Parse(text), failure.AtRunning).ID, "-")
	return !blamesAPIServer(text) && (kind == "storage" || kind == "service")
}

// isFailure returns a test for one row of the table of failures.
func isFailure(id string) func(text string) bool {
	return func(text string) bool { return failure.Classify(failure.Parse(text), failure.AtRunning).ID == id }
}

func blamesLauncher(text string) bool {
	return failure.Classify(failure.Parse(text), failure.AtStart).OfLauncher()
}

func blamesAPIServer(text string) bool { return strings.Contains(text, "KubernetesClientException") }

// silence is a part of Flink that runs without an error, and is not heard of.
func (s Seen) silence() sight {
	rest, ha := s.Run.REST, s.Run.HA
	switch {
	case !s.isUp(s.Run.JobManager):
		return sight{}
	case !rest.JobsListed && ha != nil && ha.Renewed.IsZero():
		return sight{NoLeader, cmp.Or(ha.Err, rest.Err)}
	case !rest.JobsListed:
		return sight{FlinkUnreachable, rest.Err}
	case rest.TaskManagers == 0 && s.allProcesses(s.isUp):
		return sight{cause: NoTaskManager}
	case rest.Job != nil && rest.Job.AllRunning() && rest.Job.Completed > 0 && !s.hasRecord():
		return sight{cause: NoRecord}
	}
	return sight{}
}
