package failure

import "strings"

// Paimon's sink throws this once after a restore that has committed files, so that its writers start from that commit.
const paimonRestarts = "This exception is intentionally thrown after committing the restored checkpoints"

// IsIntended reports whether a stack text is a connector's way to ask for one restart of its job, and so no failure.
func IsIntended(stack string) bool {
	return strings.Contains(stack, "java.lang.RuntimeException: "+paimonRestarts)
}
