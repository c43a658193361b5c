package failure

import "regexp"

// ofShutdown matches what no longer finds its classes while a process ends: the shutdown hook of a Hadoop among a job's jars,
// and the threads of Flink's RPC, whose class loader Flink closes first.
var ofShutdown = regexp.MustCompile(`ShutdownHookManager|(?:NoClassDefFoundError|ClassNotFoundException): org[./]apache[./]pekko[./]`)

// OfShutdown reports whether a line of a log follows from the end of the process, and so is not its cause.
func OfShutdown(line string) bool { return ofShutdown.MatchString(line) }
