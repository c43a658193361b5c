package connector

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// The environment variables by which a JobManager knows where Maven's jars are. Each may be empty.
const (
	EnvMirror   = "WATERWHEEL_MAVEN_MIRROR"
	EnvUsername = "WATERWHEEL_MAVEN_USERNAME"
	EnvPassword = "WATERWHEEL_MAVEN_PASSWORD" //nolint:gosec // the name of a variable
	// EnvCache is a directory for all jobs of a host. It also says that TaskManagers can read the files of the JobManager.
	EnvCache = "WATERWHEEL_MAVEN_CACHE"
)

// CheckMirror says what is wrong with the address of a Maven repository. Empty means Maven Central.
func CheckMirror(address string) error {
	u, err := url.Parse(address)
	switch {
	case address == "":
		return nil
	case strings.Contains(address, "?") || strings.Contains(address, "@") && (err != nil || u.User != nil || u.Opaque != ""):
		return errors.New("must not contain a login or a query: on a host set " + EnvUsername + " and " + EnvPassword + ", in Kubernetes maven.secret")
	case err != nil || strings.ContainsAny(address, "#\"<>\\^`{|}"):
	case (u.Scheme == "https" || u.Scheme == "http") && u.Host != "" && !strings.Contains(address, " "), strings.HasPrefix(address, "file:///"):
		return nil
	}
	return fmt.Errorf("%q: must be the root of a Maven repository, such as https://nexus.example.org/repository/maven-public or file:///srv/maven", address)
}
