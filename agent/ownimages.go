package agent

import (
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/version"
)

// ownImages are those that a job may name whatever the owner's list has. Earlier charts had defaults without a patch. Those count
// beside today's defaults, or an upgrade of the chart would forbid a running job that names one.
func ownImages(byVersion map[string]string) []string {
	own := slices.Sorted(maps.Values(byVersion))
	var earlier []string
	for _, tested := range version.All() {
		if byVersion[tested.Name()] != officialImage(tested.Full) {
			return own // the owner has chosen them
		}
		earlier = append(earlier, officialImage(tested.Name()))
	}
	return append(own, earlier...)
}

func officialImage(flinkVersion string) string { return "flink:" + flinkVersion + "-java17" }
