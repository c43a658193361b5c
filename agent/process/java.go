package process

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink/share"
)

var javaVersion = regexp.MustCompile(`(?m)^JAVA_VERSION="(?:1\.)?(\d+)`)

// lastWithManager is the last version of Java in which Flink can keep a program from ending its JobManager by System.exit.
const lastWithManager = 17

// settings are those that this place adds to a run: a program in a shared Flink must not end the others' jobs.
func (e *ensuring) settings() map[string]string {
	if !share.Is(e.launch.Run.UID) || !hasManager(e.cfg.Java) {
		return nil
	}
	return map[string]string{"cluster.intercept-user-system-exit": "THROW"}
}

func hasManager(java string) bool {
	version := JavaVersion(java)
	return version != 0 && version <= lastWithManager
}

// JavaVersion is the version of a java command, as the file beside it says; 0 if none does.
func JavaVersion(java string) int {
	path, err := exec.LookPath(java)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return 0
	}
	text, err := os.ReadFile(filepath.Join(filepath.Dir(path), "..", "release"))
	found := javaVersion.FindSubmatch(text)
	if err != nil || found == nil {
		return 0
	}
	n, err := strconv.Atoi(string(found[1]))
	if err != nil {
		return 0
	}
	return n
}
