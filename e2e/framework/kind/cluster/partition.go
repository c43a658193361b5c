package cluster

import (
	"context"
	"fmt"
	"net/netip"
)

// blocked is the chain of the rules. They are inside the nodes' containers, so they need no root on this machine and go
// with the nodes.
const blocked = "WATERWHEEL-BLOCKED"

// Block drops every packet of the connections from pods to an address, also where that is a port of their own node.
// Connections stay open and hear nothing.
func (c *Cluster) Block(ctx context.Context, peer netip.AddrPort) error {
	const script = `if iptables -w -N %[1]s; then iptables -w -I FORWARD -j %[1]s; fi
iptables -w -A %[1]s -p tcp -m conntrack --ctorigdst %[2]s --ctorigdstport %[3]d -j DROP`
	return c.onAwakeNodes(ctx, fmt.Sprintf(script, blocked, peer.Addr(), peer.Port()))
}

// Unblock ends every Block.
func (c *Cluster) Unblock(ctx context.Context) error {
	return c.onAwakeNodes(ctx, fmt.Sprintf("if iptables -w -S %[1]s; then iptables -w -F %[1]s; fi", blocked))
}

func (c *Cluster) onAwakeNodes(ctx context.Context, script string) error {
	nodes, err := c.awake(ctx)
	if err != nil {
		return err
	}
	for _, node := range nodes {
		if _, err := c.ExecOn(ctx, node, "sh", "-ec", script); err != nil {
			return err
		}
	}
	return nil
}
