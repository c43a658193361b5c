package flink

import "strings"

// NativeSavepointAnnotation is on the order that stops a job for a move, if its target can read a native savepoint.
const NativeSavepointAnnotation = "waterwheel.dev/native-savepoint"

// TakesNativeSavepoint reports whether the state can go from a run of one spec to the next as RocksDB's own files. That is
// much faster than the canonical format, but only the same state backend can read it.
func TakesNativeSavepoint(running, next Spec) bool {
	rocksDB := func(s Spec) bool { return strings.EqualFold(s.setting(keyBackend), "rocksdb") }
	return rocksDB(running) && rocksDB(next) && running.FlinkVersion == next.FlinkVersion &&
		next.Switch != SwitchCold && next.State != StateSuspended
}
