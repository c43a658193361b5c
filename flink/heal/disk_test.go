package heal

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// What the kubelet and RocksDB say.
const (
	volumeEviction = `Evicted: Usage of EmptyDir volume "tmp" exceeds the limit "10Gi".`
	limitEviction  = "Evicted: Pod ephemeral local storage usage exceeds the total limit of containers 1Gi."
	nodeEviction   = "Evicted: The node was low on resource: ephemeral-storage. Threshold quantity: 1080480196, available: 1027408Ki."
	claimFull      = "org.rocksdb.RocksDBException: While appending to file: /tmp/tm/db/000012.sst: No space left on device"
)

func TestTheDiskGrowsStepByStepWithinItsBounds(t *testing.T) {
	node, claim := flink.DiskOfNode, flink.DiskOfClaim
	for name, c := range map[string]struct {
		disks              flink.Disks
		own, root, failure string
		want               string
	}{
		"without a size":          {flink.Disks{Kind: node}, "", "", volumeEviction, "20Gi 40Gi"},
		"the cluster gave little": {flink.Disks{Kind: node}, "", "", limitEviction, "10Gi 20Gi 40Gi"},
		"the job's size":          {flink.Disks{Kind: node}, "300Mi", "", limitEviction, "600Mi 1200Mi"},
		"the owner's default":     {flink.Disks{Kind: node, Default: "2Gi"}, "", "", volumeEviction, "4Gi 8Gi"},
		"the owner's limit":       {flink.Disks{Kind: node, Max: "25Gi"}, "", "", volumeEviction, "20Gi 25Gi"},
		"at the owner's limit":    {flink.Disks{Kind: node, Max: "5Gi"}, "5Gi", "", volumeEviction, ""},
		"a full node":             {flink.Disks{Kind: node}, "", "", nodeEviction, "10Gi"},
		"a full node, reserved":   {flink.Disks{Kind: node}, "5Gi", "", nodeEviction, ""},
		"a volume of a template":  {flink.Disks{Kind: node}, "", "", strings.Replace(volumeEviction, "tmp", "cache", 1), ""},
		"a claim":                 {flink.Disks{Kind: claim}, "5Gi", "s3://b/state", claimFull, "10Gi 20Gi"},
		"a claim, mounted state":  {flink.Disks{Kind: claim}, "5Gi", "file:///state", claimFull, ""},
		"no space without claim":  {flink.Disks{Kind: node}, "5Gi", "s3://b/state", claimFull, ""},
		"a host":                  {flink.Disks{}, "5Gi", "", claimFull, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory("2.3")
			s.Disks, s.OwnDisk, s.Spec.TaskManager.Disk, s.Spec.StateStorage.Root = c.disks, c.own, c.own, c.root
			var tried []string
			for r, _ := repeatWorking(s, taskManager, c.failure); len(r.Changes) > 0; {
				tried = append(tried, r.Changes[0].After)
				s.carriesOut(r)
				s.works(1)
				s.dies(taskManager, c.failure)
				d := s.judges()
				if d.Outcome != flink.Undone {
					t.Fatalf("it failed again, and the decision is %+v", d)
				}
				r = Escalate(s.Case, d)
			}
			if got := strings.Join(tried, " "); got != c.want {
				t.Errorf("tried %q, want %q", got, c.want)
			}
		})
	}
}
