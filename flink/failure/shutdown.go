package failure

import (
	"regexp"
	"strings"
)

// ofShutdown matches what no longer finds its classes while a process ends: the shutdown hook of a Hadoop among a job's jars,
// and the threads of Flink's RPC, whose class loader Flink closes first.
var ofShutdown = regexp.MustCompile(`ShutdownHookManager|(?:NoClassDefFoundError|ClassNotFoundException): org[./]apache[./]pekko[./]`)

// OfShutdown reports whether a line of a log follows from the end of the process, and so is not its cause.
func OfShutdown(line string) bool { return ofShutdown.MatchString(line) }

var (
	threadOfRPCDies = regexp.MustCompile(`Thread 'flink-(?:pekko\.|shutdown-hook)[^']*' produced an uncaught exception`)
	beginsEntry     = regexp.MustCompile(`^\d{4}-\d\d-\d\d[ T]`) // a record of a JSON log has the T
)

// WithoutShutdown returns the lines of a log that do not follow from the end of the process. A thread of Flink's RPC then also misses
// classes of Scala, which elsewhere is the fault of a jar.
func WithoutShutdown(log string) (lines []string) {
	isOfRPC := false
	for line := range strings.Lines(log) {
		if beginsEntry.MatchString(line) {
			isOfRPC = threadOfRPCDies.MatchString(line)
		}
		missesClass := strings.Contains(line, "NoClassDefFoundError") || strings.Contains(line, "ClassNotFoundException")
		if followsFromEnd := OfShutdown(line) || isOfRPC && missesClass; !followsFromEnd {
			lines = append(lines, line)
		}
	}
	return lines
}
