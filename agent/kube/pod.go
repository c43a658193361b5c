package kube

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// Limits of what is told of a pod.
const (
	maxWords      = 300              // bytes of somebody else's sentence
	creatingLimit = 10 * time.Second // a container that is created for longer has a reason, which only events tell
)

// ended reports whether all containers of a pod have ended for good.
func ended(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded
}

// processOf is what a pod tells of its process, in words where it does not work.
func processOf(p *corev1.Pod) flink.Process {
	s := mainStatus(p)
	proc := flink.Process{
		State: flink.ProcessRunning, ID: p.Name, Restarts: int(s.RestartCount), StartedAt: p.CreationTimestamp.Time,
		Log: logCommand(p), Node: p.Spec.NodeName, Terminating: p.DeletionTimestamp != nil,
	}
	if nodeLost(p) != "" {
		proc.NodeLostAt = condition(p, corev1.PodReady).LastTransitionTime.Time
	}
	if r := s.State.Running; r != nil {
		proc.StartedAt = r.StartedAt.Time
	}
	if last := terminated(s); last != nil {
		proc.Reason = ending(last)
		proc.FatalTask = failure.OfFatalTask(last.Message)
		if proc.FatalTask != nil {
			proc.FatalTask.At = last.FinishedAt.Time
		}
	}
	if ended(p) {
		proc.State, proc.ExitCode, proc.EndedAt = flink.ProcessExited, -1, endedAt(p)
		if t := s.State.Terminated; t != nil {
			proc.ExitCode, proc.StartedAt = int(t.ExitCode), t.StartedAt.Time
		}
		if p.Status.Reason != "" { // Evicted, and such
			proc.Reason = limited(p.Status.Reason + ": " + p.Status.Message)
		}
		return proc
	}
	proc.WaitingReason, proc.Waiting = waiting(p)
	proc.WantsRoom, proc.DigestFails = nodesFull(p), digestFails(p)
	proc.Starting = len(p.Status.Conditions) > 0 && !s.Ready
	proc.Ended = p.DeletionTimestamp == nil && nodeLost(p) == "" &&
		(s.State.Terminated != nil || s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff")
	return proc
}

// deletedAt is when an object was asked to go. Its time of deletion is when it is to be gone, which is later by the time
// that it has to end.
func deletedAt(o metav1.Object) time.Time {
	at := o.GetDeletionTimestamp().Time
	if grace := o.GetDeletionGracePeriodSeconds(); grace != nil {
		at = at.Add(-time.Duration(*grace) * time.Second)
	}
	return at
}

// waiting says why a pod does not work, as far as the pod itself tells.
func waiting(p *corev1.Pod) (reason, words string) {
	if words := nodeLost(p); words != "" {
		return flink.WaitsForNode, words
	}
	if p.DeletionTimestamp != nil {
		on := ""
		if p.Spec.NodeName != "" {
			on = " on node " + p.Spec.NodeName
		}
		return "Ending", fmt.Sprintf("its pod has been terminating%s since %s", on, clock(deletedAt(p)))
	}
	if c := condition(p, corev1.PodScheduled); c != nil && c.Status == corev1.ConditionFalse {
		return "Unschedulable", limited("no node can run it: " + cmp.Or(c.Message, c.Reason))
	}
	for i := range p.Status.InitContainerStatuses {
		s := &p.Status.InitContainerStatuses[i]
		if reason, words := containerWaits(s, imageOf(p.Spec.InitContainers, s.Name)); words != "" {
			return reason, words
		}
	}
	s := mainStatus(p)
	return containerWaits(&s, imageOf(p.Spec.Containers, s.Name))
}

// waitsForGate is the kubelet's reason for a pod that only a readiness gate keeps from being ready. The gates themselves would
// mislead: one opens before the kubelet has seen it, and a load balancer closes it after the node has died.
const waitsForGate = "ReadinessGatesNotReady"

// nodeLost says that the node of a pod does not answer. Its containers may run on.
func nodeLost(p *corev1.Pod) string {
	c := condition(p, corev1.PodReady)
	if c == nil || p.Spec.NodeName == "" {
		return ""
	}
	// The control plane marks the pods of a node that is silent; their containers keep the last word of their kubelet.
	lost := c.Status == corev1.ConditionUnknown || p.Status.Reason == "NodeLost" ||
		c.Status == corev1.ConditionFalse && c.Reason != waitsForGate && allReady(p)
	if !lost {
		return ""
	}
	return fmt.Sprintf("its node %s has not answered since %s", p.Spec.NodeName, clock(c.LastTransitionTime.Time))
}

// allReady reports whether all containers that a pod is ready with are, those that its cluster puts beside Flink's too.
func allReady(p *corev1.Pod) bool {
	notReady := func(s corev1.ContainerStatus) bool { return !s.Ready || s.State.Running == nil }
	return len(p.Status.ContainerStatuses) > 0 && !slices.ContainsFunc(p.Status.ContainerStatuses, notReady) &&
		!slices.ContainsFunc(p.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return isSidecar(p, s.Name) && notReady(s) })
}

// containerWaits says why a container does not run.
func containerWaits(s *corev1.ContainerStatus, image string) (reason, words string) {
	if t := s.State.Terminated; t != nil && t.ExitCode != 0 {
		return "CrashLoop", limited(fmt.Sprintf("container %s %s", s.Name, ending(t)))
	}
	w := s.State.Waiting
	if w == nil {
		return "", ""
	}
	switch w.Reason {
	case "", "ContainerCreating", "PodInitializing":
		return "", ""
	case "ImagePullBackOff", "ErrImagePull", "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable", "InvalidImageName":
		return "ImagePull", limited(fmt.Sprintf("image %s cannot be pulled: %s", image, cmp.Or(w.Message, w.Reason)))
	case "CrashLoopBackOff":
		if last := s.LastTerminationState.Terminated; last != nil {
			return "CrashLoop", limited(fmt.Sprintf("container %s keeps crashing, %d times so far: it %s", s.Name, s.RestartCount, ending(last)))
		}
	case "CreateContainerConfigError":
		return "ContainerConfig", limited(fmt.Sprintf("container %s cannot be created: %s", s.Name, w.Message))
	}
	return "Waiting", limited(fmt.Sprintf("container %s is waiting: %s: %s", s.Name, w.Reason, w.Message))
}

// ending says how a container ended, with its last words.
func ending(t *corev1.ContainerStateTerminated) string {
	out := fmt.Sprintf("exited with code %d", t.ExitCode)
	if t.Reason != "" && t.Reason != "Error" && t.Reason != "Completed" {
		out += " (" + t.Reason + ")"
	}
	if words := lastWords(t.Message); words != "" && !killed(t) {
		out += ": " + words
	}
	return limited(out)
}

// killed reports whether a container was ended by a KILL or TERM: what it had printed before tells nothing about that.
func killed(t *corev1.ContainerStateTerminated) bool {
	return t.Reason == "OOMKilled" || t.ExitCode == 128+int32(syscall.SIGKILL) || t.ExitCode == 128+int32(syscall.SIGTERM)
}

// lastWords is the line of a container's last output that tells why it ended, cut to what a status keeps.
func lastWords(message string) string { return limited(joblog.CauseOfEnd(message)) }

// noJar is how the init container says that the image has no such jar. Whatever else ends it, want of memory or of room
// on the node's disk for example, may pass.
var noJar = regexp.MustCompile(`(?m)^cp: (?:cannot|can't) stat .*: No such file or directory$`)

// jarMissing is what an init container says where the jar of the program or of a plugin does not exist; "" if it does, or
// the container has not tried.
func jarMissing(p *corev1.Pod, container string) string {
	for i := range p.Status.InitContainerStatuses {
		s := &p.Status.InitContainerStatuses[i]
		if s.Name != container {
			continue
		}
		if t := terminated(*s); t != nil && t.ExitCode != 0 && s.State.Running == nil {
			return limited(cmp.Or(noJar.FindString(t.Message), plugins.Missing(t.Message)))
		}
	}
	return ""
}

// terminated is a container's end: the present one, or the last before it started again.
func terminated(s corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if s.State.Terminated != nil {
		return s.State.Terminated
	}
	return s.LastTerminationState.Terminated
}

// mainContainer is the container that runs Flink: the one named as the component.
// A cluster may put others before it; a pod that is not like ours has its first.
func mainContainer(p *corev1.Pod) string {
	name := p.Labels[render.LabelComponent]
	if len(p.Spec.Containers) > 0 && !slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool { return c.Name == name }) {
		name = p.Spec.Containers[0].Name
	}
	return name
}

// mainStatus is the status of the container that runs Flink.
func mainStatus(p *corev1.Pod) corev1.ContainerStatus {
	name := mainContainer(p)
	for _, s := range p.Status.ContainerStatuses {
		if s.Name == name {
			return s
		}
	}
	return corev1.ContainerStatus{}
}

// logCommand is how a person sees what a process of Flink prints.
func logCommand(p *corev1.Pod) string {
	command := fmt.Sprintf("kubectl -n %s logs %s", p.Namespace, p.Name)
	if len(p.Spec.Containers) > 1 {
		command += " -c " + mainContainer(p)
	}
	return command
}

// isSidecar reports whether an init container runs beside the others and not before them.
func isSidecar(p *corev1.Pod, name string) bool {
	return slices.ContainsFunc(p.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == name && c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	})
}

func imageOf(all []corev1.Container, name string) string {
	for _, c := range all {
		if c.Name == name {
			return c.Image
		}
	}
	return ""
}

func condition(p *corev1.Pod, t corev1.PodConditionType) *corev1.PodCondition {
	for i := range p.Status.Conditions {
		if p.Status.Conditions[i].Type == t {
			return &p.Status.Conditions[i]
		}
	}
	return nil
}

// creating reports since when a pod with a node has a container that is only being created; zero: it has none.
func creating(p *corev1.Pod) time.Time {
	if p.DeletionTimestamp != nil || ended(p) || p.Spec.NodeName == "" {
		return time.Time{}
	}
	being := func(s corev1.ContainerStatus) bool {
		return s.State.Waiting != nil && (s.State.Waiting.Reason == "ContainerCreating" || s.State.Waiting.Reason == "PodInitializing")
	}
	main := mainStatus(p)
	waits := main.Name == "" || being(main)
	for _, s := range p.Status.InitContainerStatuses {
		if s.State.Running != nil && !isSidecar(p, s.Name) {
			return time.Time{} // an init container at work is no wait
		}
		waits = waits || being(s)
	}
	if main.State.Running != nil || !waits {
		return time.Time{}
	}
	if c := condition(p, corev1.PodScheduled); c != nil {
		return c.LastTransitionTime.Time
	}
	return p.CreationTimestamp.Time
}

// limited keeps what others say to one line of bounded length.
func limited(s string) string {
	return cut(strings.Join(strings.Fields(s), " "), maxWords)
}

func clock(t time.Time) string { return t.UTC().Format("15:04:05Z") }
