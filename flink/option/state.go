package option

import (
	"cmp"
	"slices"
)

// stateGroups have Flink's options of state, serializers and checkpoints.
var stateGroups = []string{
	"state.", "pipeline.", "dstl.", "execution.checkpointing.", "execution.state-recovery.", "execution.savepoint.",
	"execution.savepoint-", "execution.async-state.", "execution.runtime-mode", "execution.batch-state-backend.",
	"table.exec.state.", "table.exec.async-state.",
}

// excuse says why some options can change between the run that writes a checkpoint and the run that reads it. A key that ends in a dot
// or a hyphen stands for all keys that begin with it.
type excuse struct {
	why  string
	keys []string
}

var excuses = []excuse{
	{"Waterwheel sets it for each run", slices.Concat(
		below("execution.checkpointing.", "dir", "savepoint-dir", "storage", "create-subdir", "externalized-checkpoint-retention"),
		below("execution.state-recovery.", "path", "claim-mode", "ignore-unclaimed-state"),
		below("pipeline.", "jars", "classpaths", "jobvertex-parallelism-overrides"),
	)},
	{"it says when checkpoints are taken, and how many stay", slices.Concat(
		below("execution.checkpointing.", "interval", "interval-during-backlog", "min-pause", "timeout", "max-concurrent-checkpoints",
			"tolerable-failed-checkpoints", "num-retained", "cleaner.parallel-mode"),
		below("pipeline.", "sources.pause-until-first-checkpoint"),
	)},
	{"it says how later checkpoints are written, and each checkpoint tells how it was", below("execution.checkpointing.",
		"incremental", "data-inline-threshold", "write-buffer-size", "aligned-checkpoint-timeout", "unaligned.enabled",
		"unaligned.forced", "unaligned.max-subtasks-per-channel-state-file",
	)},
	{"it concerns only the copy on a TaskManager's disk", []string{
		"execution.state-recovery.from-local", "execution.checkpointing.local-backup.", rocksDB + "localdir",
	}},
	{"it only names, measures or logs", slices.Concat(
		below("state.", "latency-track.", "size-track."),
		below(rocksDB, "metrics.", "log."),
		below(forSt, "metrics.", "log."),
		below("pipeline.", "name", "vertex-description-mode", "vertex-name-include-index-prefix"),
	)},
	{"it sizes memory, caches or threads", slices.Concat(
		below(rocksDB, "memory.", "writebuffer.", "write-batch-size", "block.cache-size", "files.open", "thread.num",
			"checkpoint.transfer.thread.num", "timer-service.cache-size"),
		below(forSt, "memory.", "writebuffer.", "write-batch-size", "block.cache-size", "files.open", "thread.num", "cache.", "executor."),
	)},
	{"it shapes new files of RocksDB, and each file tells its own shape", below(rocksDB,
		"block.blocksize", "block.metadata-blocksize", "use-bloom-filter", "bloom-filter.", "compression.per.level",
		"compaction.level.max-size-level-base", "compaction.level.target-file-size-base", "compaction.filter.", "manual-compaction.",
	)},
	{"it chooses between ways to split and merge the same files", below(rocksDB,
		"use-ingest-db-restore-mode", "rescaling.use-delete-files-in-range", "incremental-restore-async-compact-after-rescale",
		"restore-overlap-fraction-threshold",
	)},
	{"it concerns the program and its rows, not how state is saved", below("pipeline.",
		"auto-watermark-interval", "watermark-alignment.", "object-reuse", "global-job-parameters", "cached-files", "closure-cleaner-level",
	)},
}

const (
	rocksDB = "state.backend.rocksdb."
	forSt   = "state.backend.forst."
)

func below(group string, names ...string) (keys []string) {
	for _, name := range names {
		keys = append(keys, group+name)
	}
	return keys
}

// MayChangeFormat reports whether a key is an option of state, serializers or checkpoints that no rule excuses. After a change of it,
// only a canonical savepoint is known to be read in full.
func MayChangeFormat(key string) bool {
	key = cmp.Or(Replacement(key), key)
	isNamedBy := func(pattern string) bool { return fits(pattern, key) }
	isExcusedBy := func(e excuse) bool { return slices.ContainsFunc(e.keys, isNamedBy) }
	return slices.ContainsFunc(stateGroups, isNamedBy) && !slices.ContainsFunc(excuses, isExcusedBy)
}

// IsFlinks reports whether a supported Flink has an option.
func IsFlinks(key string) bool {
	for _, options := range versions {
		if _, has := options[key]; has {
			return true
		}
	}
	return false
}
