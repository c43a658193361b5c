package launcher

import (
	_ "embed"
	"fmt"
	"strings"
)

// FileName is the name of the jar's file beside a run and in its ConfigMap.
const FileName = "launcher.jar"

// Package is the Java package of the jar's classes.
const Package = "dev.waterwheel.launcher"

// WarmUpJob is the id of the small job that warms up the processes of a new run, see WarmUp.java. It is no job of the program.
const WarmUpJob = "0000000000000000000000000000face"

// LaterWarmUpJob is the id of such a job for the TaskManagers that a rescale adds. Flink takes each id once.
func LaterWarmUpJob(number int32) string { return fmt.Sprintf("%028xface", number) }

// IsWarmUpJob reports whether an id is that of any warm-up.
func IsWarmUpJob(id string) bool {
	return strings.HasPrefix(id, WarmUpJob[:20]) && strings.HasSuffix(id, "face")
}

// NoProgram is a jar without content. It stands for the program in a JobManager that fetches the program itself: Flink runs
// the launcher only with some jar.
var NoProgram = append([]byte("PK\x05\x06"), make([]byte, 18)...)

// NoProgramName is its name in its ConfigMap.
const NoProgramName = "no-program.jar"

// Jar is the compiled jar.
//
//go:embed launcher.jar
var Jar []byte
