package admin

import (
	"strings"

	"golang.org/x/mod/semver"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Release is a version of the agent, and its image. An empty part of the image is the chart's default.
type Release struct{ Version, ImageRepository, ImageTag string }

// upgradeOf is nil unless an agent is known to be older: by its version, or since it lacks the newest feature.
func (r Release) upgradeOf(agent Session) *adminv1.AgentUpgrade {
	ofHub, ofAgent := "v"+r.Version, "v"+agent.AgentVersion
	// Two versions such as 0.0.0-dev-COMMIT have no order.
	areOrdered := semver.IsValid(ofHub) && semver.IsValid(ofAgent) && !strings.Contains(semver.Prerelease(ofHub), "dev")
	isEarlier := areOrdered && semver.Compare(ofAgent, ofHub) < 0
	if r.Version == "" || agent.AgentVersion == "" || !isEarlier && agent.Features&feed.Rollouts != 0 {
		return nil
	}

	return adminv1.AgentUpgrade_builder{Version: r.Version, ImageRepository: r.ImageRepository, ImageTag: r.ImageTag}.Build()
}
