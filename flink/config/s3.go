package config

import (
	"path"
	"strings"
)

// s3Defaults are for a run whose state is in S3, on a host as in a pod. A spec may change them.
func s3Defaults(s *settings, dirs Directories) {
	scheme, _, _ := strings.Cut(dirs.Checkpoints, "://")
	if scheme != "s3" && scheme != "s3a" {
		return
	}
	// With the client's own numbers a job whose storage is gone, or refuses its
	// key, waits many minutes in state CREATED and says nothing. These let it
	// fail with the cause within about one; what lasts longer is the agent's to retry.
	s.set("s3.attempts.maximum", "2")
	s.set("s3.retry.limit", "2")
	s.set("s3.retry.interval", "500ms")
	s.set("s3.connection.establish.timeout", "5000")
	s.set("s3.connection.timeout", "10000")
	// Hadoop's client would delete the markers of all directories above each file that it writes. Only old clients need
	// that, so it goes on for what the job writes outside the state of its tenant.
	_, savepoints, _ := strings.Cut(strings.TrimPrefix(dirs.Savepoints, scheme+"://"), "/")
	s.set("s3.directory.marker.retention", "authoritative")
	s.set("s3.authoritative.path", path.Join("/", savepoints, "../.."))
}
