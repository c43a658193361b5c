package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// helpGroups are the headings in --help, with their commands. A command that is in none stands under the last.
var helpGroups = []struct{ title, commands string }{
	{"Change jobs:", "discover try test apply diff edit secret suspend resume restart rollout rollback allow-change withdraw acknowledge delete undelete wait"},
	{"Look at jobs:", "get describe why logs ui console top history decisions webhook"},
	{"State and moves:", "snapshot seek move dr convert import"},
	{"Clusters:", "cluster cordon uncordon drain rebalance failover"},
	{"Access:", "login logout whoami config tenant token role admin audit"},
	{"The hub:", "backup recover root"},
	{"Other:", ""},
}

// groupCommands puts the commands of the root under headings.
func groupCommands(root *cobra.Command) {
	other := helpGroups[len(helpGroups)-1].title
	for _, c := range root.Commands() {
		c.GroupID = other
	}
	for _, g := range helpGroups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), c.Name()) {
				c.GroupID = g.title
			}
		}
	}
	root.SetHelpCommandGroupID(other)
}
