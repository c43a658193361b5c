package kube

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// leaderKey is where the leading JobManager announces itself, as SESSION,pekko.tcp://flink@IP:PORT/PATH.
const leaderKey = "org.apache.flink.k8s.leader.resourcemanager"

// announcedAddress is the address of the JobManager that led last; not valid if none has led.
func announcedAddress(cm *corev1.ConfigMap) netip.Addr {
	_, address, _ := strings.Cut(cm.Data[leaderKey], ",")
	u, err := url.Parse(address)
	if err != nil {
		return netip.Addr{}
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	return ip
}

func hasAddress(p *corev1.Pod, address netip.Addr) bool {
	ip, err := netip.ParseAddr(p.Status.PodIP)
	return err == nil && ip == address
}

func isJobManager(p *corev1.Pod) bool { return p.Labels[render.LabelComponent] == render.JobManager }

// leaderMap is the ConfigMap with the run's lease; nil: it has none.
func (x *seen) leaderMap() *corev1.ConfigMap {
	for _, cm := range x.ha {
		if cm.Name == render.LeaderConfigMap(x.run) {
			return cm
		}
	}
	return nil
}

// holdsLease reports whether a pod runs the JobManager that the run's lease names.
func (x *seen) holdsLease(p *corev1.Pod) bool {
	cm := x.leaderMap()
	if cm == nil || !isJobManager(p) || ended(p) {
		return false
	}
	lease := leaseOf(cm)
	return lease.HolderIdentity != "" && hasAddress(p, announcedAddress(cm)) && !endedAsHolder(p, lease)
}

// mayHaveJob reports whether a pod runs the JobManager that has the job, if any has. Without a lease nothing takes the job from one.
func (x *seen) mayHaveJob(p *corev1.Pod) bool {
	return x.holdsLease(p) || x.leaderMap() == nil && isJobManager(p) && mainStatus(p).State.Running != nil
}

// leader is the pod of the JobManager that leads, or that is most likely to lead next; nil: the run has none.
func (x *seen) leader() *corev1.Pod {
	var best *corev1.Pod
	for _, p := range x.pods { // oldest first: without high availability that one has the job
		if isJobManager(p) && !ended(p) && (best == nil || x.leaderRank(p) < x.leaderRank(best)) {
			best = p
		}
	}
	return best
}

// leaderRank is lower for a pod that is more likely to lead.
func (x *seen) leaderRank(p *corev1.Pod) int {
	works := mainStatus(p).State.Running != nil && nodeLost(p) == ""
	isLeaving := p.DeletionTimestamp != nil
	switch {
	case x.mayHaveJob(p):
		return 0
	case works && !isLeaving:
		return 1
	case !isLeaving:
		return 2
	}
	return 3
}

// leaderAndStandbys divides the processes of a run's JobManagers. Of those that have ended, only the last is told, and only
// if no other exists.
func (x *seen) leaderAndStandbys(all []flink.Process) (leader flink.Process, standbys []flink.Process) {
	existing := slices.DeleteFunc(slices.Clone(all), func(p flink.Process) bool { return !p.Exists() })
	if len(existing) == 0 {
		if len(all) > 0 {
			leader = all[len(all)-1]
		}
		return leader, nil
	}
	pod := x.leader()
	i := max(slices.IndexFunc(existing, func(p flink.Process) bool { return pod != nil && p.ID == pod.Name }), 0)
	for j, p := range existing {
		if j != i {
			standbys = append(standbys, p)
		}
	}
	return existing[i], standbys
}

// leaderFirst are the run's pods, with that of the leading JobManager at the beginning.
func (x *seen) leaderFirst() []*corev1.Pod {
	leader := x.leader()
	if leader == nil {
		return x.pods
	}
	others := slices.DeleteFunc(slices.Clone(x.pods), func(p *corev1.Pod) bool { return p == leader })
	return append([]*corev1.Pod{leader}, others...)
}

// leaderAddress is the IP address of the leading JobManager behind the host name of a run's REST API. It is empty if the Service
// of that name can lead to no other pod.
func (r *Runtime) leaderAddress(host string) string {
	service, rest, _ := strings.Cut(host, ".")
	namespace, _, _ := strings.Cut(rest, ".")
	run, isRun := parseRunName(strings.TrimSuffix(service, "-rest"))
	s := r.spaces[namespace]
	if !isRun || s == nil {
		return ""
	}
	jobManagers := slices.DeleteFunc(each[*corev1.Pod](s.pods, run.UID), func(p *corev1.Pod) bool { return !isJobManager(p) })
	if len(jobManagers) < 2 { // the usual case, and each request to Flink comes here
		return ""
	}
	for _, x := range s.seen(run.UID) {
		others := slices.Concat(x.pods, x.stranded)
		leader := x.leader()
		if x.run == run && leader != nil && slices.ContainsFunc(others, func(p *corev1.Pod) bool { return isJobManager(p) && p != leader }) {
			return leader.Status.PodIP
		}
	}
	return ""
}
