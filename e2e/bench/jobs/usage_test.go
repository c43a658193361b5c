//go:build e2e

package jobs

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// resources are those of all pods of a job, as Kubernetes tells them.
type resources struct{ cores, bytes float64 }

func reservedBy(t *testing.T, job *framework.Job) resources {
	cores, bytes := kube.Reserved(t, job)
	return resources{cores, bytes}
}

// usageOf has the seconds of processor time so far in the place of cores, and the working set.
func usageOf(t *testing.T, job *framework.Job) (sum resources) {
	for _, pod := range kube.Pods(t, job, framework.AllRoles) {
		var summary struct {
			Pods []struct {
				PodRef struct{ Name string }
				CPU    struct{ UsageCoreNanoSeconds float64 }
				Memory struct{ WorkingSetBytes float64 }
			}
		}
		text := kube.Kubectl(t, job.Spec.Cluster, "get", "--raw", "/api/v1/nodes/"+pod.Node+"/proxy/stats/summary?only_cpu_and_memory=true")
		framework.Must(t, json.Unmarshal([]byte(text), &summary))
		for _, p := range summary.Pods {
			if p.PodRef.Name == pod.Name {
				sum.cores += p.CPU.UsageCoreNanoSeconds / 1e9
				sum.bytes += p.Memory.WorkingSetBytes
			}
		}
	}
	return sum
}

var requestCount = regexp.MustCompile(`(?m)^apiserver_request_total\{.*resource="(\w+)".*\} (\S+)$`)

// apiRequests counts the requests for the kinds of object that jobs and their agent write. Those for pods are mostly our own.
func apiRequests(t *testing.T) (sum float64) {
	for _, found := range requestCount.FindAllStringSubmatch(kube.Kubectl(t, kube.Name(0), "get", "--raw", "/metrics"), -1) {
		if slices.Contains([]string{"configmaps", "flinkjobs", "deployments", "services"}, found[1]) {
			count, err := strconv.ParseFloat(found[2], 64)
			framework.Must(t, err)
			sum += count
		}
	}
	return sum
}
