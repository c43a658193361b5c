package flink

import "strings"

// NativeSavepointAnnotation is on the order that stops a job for a move, if its target can read a native savepoint.
const NativeSavepointAnnotation = "waterwheel.dev/native-savepoint"

// CanonicalSavepointAnnotation is on that order if the target is not proven to read any other snapshot, not even a checkpoint for
// upgradeMode last-state. Its value is the SwitchObstacle.
const CanonicalSavepointAnnotation = "waterwheel.dev/canonical-savepoint"

// TakesNativeSavepoint reports whether the state can go from a run of one spec to the next as RocksDB's own files. That is
// much faster than the canonical format, but only the same state backend can read it.
//
// Deprecated: use ForecastStop.
func TakesNativeSavepoint(running, next Spec) bool {
	next.UpgradeMode = UpgradeSavepoint
	return ForecastStop(running, next, Status{}).Way == StopWithNative
}

// NamesRocksDB reports whether the configuration or a SET chooses that state backend. A program can choose it too.
func (s Spec) NamesRocksDB() bool { return strings.EqualFold(s.setting(keyBackend), "rocksdb") }
