package main

import (
	"fmt"
	"regexp"
	"strings"
)

// versions are those that a chart, the tag of an image and the name of a file can all have.
var versions = regexp.MustCompile(`^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)

// parseVersion reads 1.2.0 or v1.2.0.
func parseVersion(told string) (string, error) {
	version := strings.TrimPrefix(told, "v")
	if !versions.MatchString(version) {
		return "", fmt.Errorf("RELEASE %q: must be MAJOR.MINOR.PATCH, such as 1.2.0 or 1.2.0-rc.1", told)
	}

	return version, nil
}
