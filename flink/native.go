package flink

import "strings"

// NativeSavepointAnnotation is on the order that stops a job for a move, if its target can read a native savepoint.
const NativeSavepointAnnotation = "waterwheel.dev/native-savepoint"

// TakesNativeSavepoint reports whether the state can go from a run of one spec to the next as RocksDB's own files. That is
// much faster than the canonical format, but only the same state backend can read it.
func TakesNativeSavepoint(running, next Spec) bool {
	return running.NamesRocksDB() && next.NamesRocksDB() && running.FlinkVersion == next.FlinkVersion &&
		next.Switch != SwitchCold && next.State != StateSuspended
}

// NamesRocksDB reports whether the configuration or a SET chooses that state backend. A program can choose it too.
func (s Spec) NamesRocksDB() bool { return strings.EqualFold(s.setting(keyBackend), "rocksdb") }
