package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
)

// auditPolicy logs one line for each finished write of a service account, without bodies.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived, ResponseStarted]
rules:
- level: Metadata
  userGroups: ["system:serviceaccounts"]
  verbs: [create, update, patch, delete, deletecollection]
`

// AuditEvent is a write that the API server finished.
type AuditEvent struct {
	Verb      string
	User      struct{ Username string }
	ObjectRef struct{ Resource, Namespace, Name string }
}

// Audit returns the events from a mark on, and the mark of their end. The mark 0 is the beginning. A line that is half
// written is left for the next call.
func (c *Cluster) Audit(ctx context.Context, mark int64) (events []AuditEvent, end int64, err error) {
	b, err := c.engine.Command(ctx, "exec", c.NodeName, "tail", "-c", fmt.Sprintf("+%d", mark+1), auditNodeDir+"/audit.log").Output()
	if err != nil {
		return nil, mark, fmt.Errorf("read the audit log of %s: %w", c.Name, err)
	}
	events, n, err := parseAudit(b)
	return events, mark + n, err
}

func parseAudit(b []byte) (events []AuditEvent, consumed int64, err error) {
	for {
		line, rest, whole := bytes.Cut(b, []byte("\n"))
		if !whole {
			return events, consumed, nil
		}
		var e AuditEvent
		if err := json.Unmarshal(line, &e); err != nil {
			return events, consumed, fmt.Errorf("audit log: %w", err)
		}
		events = append(events, e)
		consumed += int64(len(line)) + 1
		b = rest
	}
}
