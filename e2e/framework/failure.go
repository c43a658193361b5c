package framework

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// explainFailure saves all logs and prints their gist: the output of a test may be all that a CI system keeps.
func (e *Env) explainFailure(t *testing.T, dir string) {
	ctx := Context(t)
	for _, j := range e.jobs {
		why, err := e.Client.Run(ctx, "", "why", j.Name)
		if err != nil {
			why += err.Error()
		}
		t.Logf("why %s: %s", j.Name, strings.TrimSpace(why))
	}
	if err := e.SaveLogs(ctx, dir); err != nil {
		t.Logf("some logs are missing: %v", err)
	}
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		ofJob := slices.ContainsFunc(e.jobs, func(j *Job) bool { return j.FlinkUID != "" && strings.Contains(path, j.FlinkUID) })
		if err == nil && d.Type().IsRegular() && ofJob {
			text, _ := os.ReadFile(path) // an unreadable log has no warnings to show
			if warnings := lastWarnings(string(text)); warnings != "" {
				t.Logf("%s:\n%s", strings.TrimPrefix(path, dir+"/"), warnings)
			}
		}
		return err
	})
	t.Logf("logs: %s", dir)
}

func lastWarnings(log string) string {
	var lines []string
	for line := range strings.SplitSeq(log, "\n") {
		if strings.Contains(line, "WARN") || strings.Contains(line, "ERROR") || strings.Contains(line, "Caused by: ") {
			lines = append(lines, fmt.Sprintf("%.300s", line))
		}
	}
	return strings.Join(lines[max(0, len(lines)-3):], "\n")
}
