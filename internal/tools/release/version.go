package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
)

// versions are those that a chart, the tag of an image and the name of a file can all have.
var versions = regexp.MustCompile(`^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)

// parseVersion reads 0.2.0 or v0.2.0.
func parseVersion(told string) (string, error) {
	version := strings.TrimPrefix(told, "v")
	if !versions.MatchString(version) {
		return "", fmt.Errorf("RELEASE %q: must be MAJOR.MINOR.PATCH, such as 0.2.0 or 0.2.0-rc.1", told)
	}

	return version, nil
}

// chooseVersion is the one that was told, else that of the commit's tag, else one that names the commit.
func chooseVersion(told string, git func(args ...string) (string, error)) (string, error) {
	if told != "" {
		return parseVersion(told)
	}
	commit, err := git("rev-parse", "--short=12", "HEAD")
	if err != nil {
		return "", fmt.Errorf("cannot read the version from git: name one with RELEASE=0.2.0: %w", err)
	}
	changes, err := git("status", "--porcelain")
	if err != nil {
		return "", err
	}
	if changes != "" {
		return "0.0.0-dev-" + commit + "-changed", nil
	}
	tag, err := git("describe", "--tags", "--exact-match", "--match", "v[0-9]*")
	if version := strings.TrimPrefix(tag, "v"); err == nil && versions.MatchString(version) {
		return version, nil
	}

	return "0.0.0-dev-" + commit, nil // no tag, or one that is no version
}

func git(ctx context.Context, root string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = root
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(said.String()))
	}

	return strings.TrimSpace(string(out)), nil
}
