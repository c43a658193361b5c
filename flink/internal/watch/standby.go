package watch

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	standbyOnHost   = "spec.standby has no effect on a host"
	standbyNotReady = "Its standby is not ready"
	standbyOnNode   = "Its standby covers a crash, but not the loss of node %s"
	standbyReady    = "Its standby is ready on other nodes"
)

// StandbyCover says which losses a run outlasts without a new process. needed is how many TaskManagers its job needs.
func StandbyCover(s flink.RunObserved, needed int, hasHA bool) string {
	jobManagers, taskManagers := readyByNode(s.JobManagers()), readyByNode(s.TaskManagers)
	switch {
	case !hasHA:
		return standbyOnHost
	case len(jobManagers) < 2, min(len(taskManagers), int(s.REST.TaskManagers)) <= needed:
		return standbyNotReady
	}
	for _, node := range slices.Concat(jobManagers, taskManagers) {
		if countElsewhere(jobManagers, node) == 0 || countElsewhere(taskManagers, node) < needed {
			return fmt.Sprintf(standbyOnNode, node)
		}
	}
	return standbyReady
}

// readyByNode has the node of each process that could take work now.
func readyByNode(processes []flink.Process) (nodes []string) {
	for _, process := range processes {
		if process.Exists() && process.Waiting == "" && !process.Starting {
			nodes = append(nodes, process.Node)
		}
	}
	return nodes
}

func countElsewhere(nodes []string, lost string) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return node == lost }))
}
