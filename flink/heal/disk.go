package heal

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// noSpace is how a full claim shows: nothing evicts its pod.
const noSpace = "storage-full"

var diskRules = []rule{
	{
		id: "taskmanager-disk", symptom: "a TaskManager needs more local disk than it has",
		signs: []string{failure.DiskFull, failure.DiskLimit}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{growDisk{[]int64{1, 2, 4}}},
	},
	{
		id: "taskmanager-claim", symptom: "the volume of a TaskManager is full",
		signs: []string{noSpace}, process: taskManager, needs: Case.fillsClaims,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{growDisk{[]int64{2, 4}}},
	},
	{
		id: "node-disk", symptom: "TaskManagers are evicted from nodes that are short of disk",
		signs: []string{failure.NodeDiskFull}, process: taskManager,
		times: 2, within: oneDay, lasts: 30 * time.Second, proof: 2 * time.Hour,
		cures: []cure{growDisk{[]int64{1}}},
	},
}

// fillsClaims reports whether a full disk is a TaskManager's claim. With state on a mounted volume it could be that one.
func (c Case) fillsClaims() bool {
	_, stateIsMounted := flink.AddressOf(c.Spec.StateStorage.Root).LocalPath()
	return c.Disks.Kind == flink.DiskOfClaim && c.Disks.Of(c.Spec) != "" && !stateIsMounted
}

// growDisk multiplies the disk that the user's spec or the cluster gives. The factor 1 reserves a disk that was not reserved.
type growDisk struct{ by []int64 }

func (growDisk) field() string { return flink.FieldTaskManagerDisk }

func (g growDisk) steps(c Case) [][]flink.Change {
	if c.Disks.Kind == flink.DiskOfHost {
		return nil
	}
	own, tooSmall := mebibytes(cmp.Or(c.OwnDisk, c.Disks.Default, flink.UnreservedDisk)), c.diskTooSmall()
	var steps [][]flink.Change
	for _, factor := range g.by {
		size := own * factor
		if c.Disks.Max != "" {
			size = min(size, mebibytes(c.Disks.Max))
		}
		if size > tooSmall {
			steps = append(steps, []flink.Change{{Field: g.field(), Before: c.Spec.TaskManager.Disk, After: diskText(size)}})
		}
	}
	return slices.CompactFunc(steps, slices.Equal)
}

// diskTooSmall is the size in MiB that the job is known to exceed. A cluster may give a pod without a request far less than
// flink.UnreservedDisk.
func (c Case) diskTooSmall() int64 {
	if reserved := c.Disks.Of(c.Spec); reserved != "" {
		return mebibytes(reserved)
	}
	if slices.ContainsFunc(c.Signs, func(s flink.Sign) bool { return s.ID == failure.DiskFull }) {
		return mebibytes(flink.UnreservedDisk)
	}
	return 0
}

func mebibytes(quantity string) int64 {
	n, _ := flink.ParseMemory(quantity) // validated with the spec, or with the agent's configuration
	return n / mib
}

func diskText(mebibytes int64) string {
	if mebibytes%1024 == 0 {
		return fmt.Sprintf("%dGi", mebibytes/1024)
	}
	return fmt.Sprintf("%dMi", mebibytes)
}
