package store

import "time"

// Limits of the tables that are in the backend only.
const (
	maxSpans = 4096
	maxSpecs = 50
	stubLife = 180 * 24 * time.Hour
)

// changesOf returns what the backend must do to save one row of a write. value is the decoded row.
func changesOf(rev Revision, r Row, value any) []change {
	if r.Deleted {
		changes := []change{deleteKeys(r.Table, oneKey(r.Key))}
		if r.Table == tableJobs {
			changes = append(changes, deleteKeys(tableHistory, keysUnder(r.Key)), deleteKeys(tableObserved, oneKey(r.Key)))
			changes = append(changes, deleteKeys(tableHistory, oneKey(activityKey(r.Key))))
		}
		if r.Table == tableDeletedJobs {
			changes = append(changes, deleteKeys(tableHistory, oneKey(remainsKey(r.Key))))
		}
		return changes
	}
	r.indexed = indexedOf(value)
	encoded := encodeRow(rev, r)
	if r.Table == tableAudit {
		return []change{putKey(tableAudit, string(be8(rev)), encoded)}
	}
	changes := []change{putKey(r.Table, r.Key, encoded)}
	if j, ok := value.(Job); ok {
		changes = append(changes, historyChanges(r.Key, int64(j.Generation), encoded)...)
	}
	return changes
}

// historyChanges keeps the first row of each generation, because its time and writer are those of the spec.
func historyChanges(uid string, generation int64, encoded []byte) []change {
	add := putKey(tableHistory, historyKey(uid, generation), encoded)
	add.ifNew = true
	if generation < maxSpecs {
		return []change{add}
	}
	return []change{add, deleteKeys(tableHistory, keyRange{prefix(uid), historyKey(uid, generation-maxSpecs+1)})}
}

func historyKey(uid string, generation int64) string {
	return key(uid, string(be8(max(generation, 0))))
}

// headChange ends a commit whose last write has this revision.
func headChange(rev Revision) change { return putKey(tableMeta, metaHead, be8(rev)) }
