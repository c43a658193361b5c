package tune

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// followDiskLimit lowers a disk that healing raised to the most that the cluster's owner allows now: with more, the next run
// would be refused. The override may come from another cluster. A run that works keeps its disk.
func (b *book) followDiskLimit() {
	disks := b.c.Seen.Room.Disks
	i := slices.IndexFunc(b.t.Overrides, func(o flink.Override) bool { return o.Field == flink.FieldTaskManagerDisk })
	if i < 0 || disks.Allows(b.t.Overrides[i].Value) || b.run != nil && b.run.End == nil {
		return
	}
	b.override(flink.FieldTaskManagerDisk, disks.Max, b.t.Overrides[i].Decision)
}
