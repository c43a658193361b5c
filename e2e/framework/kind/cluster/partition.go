package cluster

import (
	"context"
	"fmt"
	"net/netip"
)

// Block drops every packet between the node, with its pods, and an address. Connections stay open and hear nothing. The
// rules are inside the node's container, so they need no root on this machine and go with the node.
func (c *Cluster) Block(ctx context.Context, peer netip.Addr) error { return c.filter(ctx, "-I", peer) }

// Unblock ends one Block.
func (c *Cluster) Unblock(ctx context.Context, peer netip.Addr) error {
	return c.filter(ctx, "-D", peer)
}

func (c *Cluster) filter(ctx context.Context, verb string, peer netip.Addr) error {
	const script = `for rule in "INPUT -s" "OUTPUT -d" "FORWARD -s" "FORWARD -d"; do iptables -w %s $rule %s -j DROP; done`
	_, err := c.Exec(ctx, "sh", "-ec", fmt.Sprintf(script, verb, peer))
	return err
}
