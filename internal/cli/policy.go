package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// policy shows what the owner of a cluster allows.
func (p *sheet) policy(o *flinkv1.OwnerPolicy) {
	p.section("Owner's policy")
	if o == nil {
		fmt.Fprintln(p, "not known: the agent has not reported it")
		return
	}
	p.field("Images", "%s", allowedText(o.GetImages(), "only the cluster's own"))
	p.field("Jars", "%s", allowedText(o.GetJars(), "only those of the image"))
	p.field("State roots", "%s", allowedText(o.GetStateRoots(), "only the cluster's own"))
	if o.GetKubernetes() {
		p.field("Optional fields", "%s", allowedText(o.GetAllow(), "none"))
		var accounts []string
		for _, tenant := range slices.Sorted(maps.Keys(o.GetServiceAccounts())) {
			accounts = append(accounts, tenant+": "+allowedText(o.GetServiceAccounts()[tenant], "none"))
		}
		p.field("Service accounts", "%s", strings.Join(accounts, "; "))
		p.field("Largest disk", "%s", o.GetMaxDisk())
	}
	p.field("Window", "%s", cmp.Or(o.GetWindow(), "always"))
	p.field("Failure texts", "%s", o.GetFailureTexts())
	allowed := map[bool]string{true: "allowed", false: "not allowed"}
	p.field("Logs", "%s", allowed[o.GetLogs()])
	p.field("Flink's UI", "%s", allowed[o.GetFlinkUi()])
	p.field("Rows of tries", "%s", allowed[o.GetRows()])
}

func allowedText(list *flinkv1.AllowList, ifEmpty string) string {
	if list == nil {
		return "any"
	}
	entries := slices.Clone(list.GetEntries())
	if n := list.GetHidden(); n > 0 {
		entries = append(entries, fmt.Sprintf("%d of other tenants", n))
	}
	return orElse(strings.Join(entries, ", "), ifEmpty)
}
