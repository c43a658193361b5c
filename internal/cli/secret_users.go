package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// usersOf names the jobs of a secret, each with the version that it runs if that is not the newest.
func usersOf(s *adminv1.Secret) string {
	versions := map[string]int32{}
	maps.Copy(versions, s.GetJobs())
	maps.Copy(versions, s.GetRunning())
	names := slices.Sorted(maps.Keys(versions))
	for i, name := range names {
		if version := versions[name]; version != s.GetVersion() {
			names[i] = fmt.Sprintf("%s (runs version %d)", name, version)
		}
	}
	return strings.Join(names, ", ")
}

func (a *app) sayObstacles(cmd *cobra.Command, all []*adminv1.FailoverObstacle) {
	for _, o := range all {
		to := cmp.Or(strings.Join(o.GetClusters(), ", "), "another cluster")
		say(cmd, "job/%s could not fail over to %s: %s", o.GetJob(), to, a.scoped(oneLine(o.GetMessage())))
	}
}
