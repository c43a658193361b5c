package config

import (
	"path"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// s3Defaults are for a run whose state or tables are in S3, on a host as in a pod. A spec may change them.
func s3Defaults(s *settings, spec flink.Spec, dirs Directories) {
	scheme, _, _ := strings.Cut(dirs.Checkpoints, "://")
	hasState := scheme == "s3" || scheme == "s3a"
	hasTables := strings.Contains(spec.SQL, "'s3://") || strings.Contains(spec.SQL, "'s3a://")
	if !hasState && !hasTables {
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
	if !hasState {
		return
	}
	// Hadoop's client would delete the markers of all directories above each file that it writes. Only old clients need
	// that, so it goes on for what the job writes outside the state of its tenant.
	_, savepoints, _ := strings.Cut(strings.TrimPrefix(dirs.Savepoints, scheme+"://"), "/")
	s.set("s3.directory.marker.retention", "authoritative")
	s.set("s3.authoritative.path", path.Join("/", savepoints, "../.."))
}
