package cli

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/version"
)

// patchNote says that a job runs on another patch of Flink than the tested one; empty: it does not, or that is not known.
func patchNote(running string) string {
	for _, tested := range version.All() {
		if strings.HasPrefix(running, tested.Name()+".") && running != tested.Full {
			return running + " runs, and the tested patch is " + tested.Full
		}
	}
	return ""
}

// featuresOffNote is empty if no feature is off.
func featuresOffNote(names []string) string {
	if len(names) == 0 {
		return ""
	}
	note := strings.Join(names, ", ") + ": the launcher does not fit this build of Flink or of a connector"
	if flink.FeaturesOffOf(names).RefusesEdits() {
		note += ", so edits and restarts on it are refused"
	}
	return note + ". Run a tested patch, or upgrade the agent"
}
