package flink

import "cmp"

// FieldTaskManagerDisk is a field that decisions change.
const FieldTaskManagerDisk = "spec.taskManager.disk"

// UnreservedDisk is how much a pod without a disk may write. Its node does not reserve it.
const UnreservedDisk = "10Gi"

// minDisk holds what Flink itself unpacks.
const minDisk = "256Mi"

// DiskKind is where the disks of TaskManagers come from.
type DiskKind string

// The kinds of disks.
const (
	DiskOfHost  DiskKind = ""      // the host's own, which no spec sizes
	DiskOfNode  DiskKind = "node"  // ephemeral storage of the pod's node
	DiskOfClaim DiskKind = "claim" // a volume for each pod
)

// Disks is what a cluster gives to TaskManagers.
type Disks struct {
	Kind    DiskKind
	Default string // for a spec without a disk; empty: UnreservedDisk
	Max     string // empty: any size
}

// Of is the disk that is reserved for each TaskManager of a spec; empty: none is.
func (d Disks) Of(s Spec) string { return cmp.Or(s.TaskManager.Disk, d.Default) }

// Allows reports whether a disk may have this size.
func (d Disks) Allows(size string) bool { return d.Max == "" || bytesOf(size) <= bytesOf(d.Max) }

// IsDiskSize reports whether a quantity can be the size of a disk.
func IsDiskSize(size string) bool { return bytesOf(size) >= bytesOf(minDisk) }

// DiskSizeRemedy says what IsDiskSize accepts.
const DiskSizeRemedy = `must be a size of at least ` + minDisk + `, such as "50Gi"`

func (f *faults) disk(size string) {
	if size != "" && !IsDiskSize(size) {
		f.add(FieldTaskManagerDisk, size, DiskSizeRemedy)
	}
}
