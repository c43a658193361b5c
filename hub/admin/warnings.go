package admin

import (
	"context"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// warnOfLossFor is how long after a loss of changes each answer tells of it, as the alert does.
const warnOfLossFor = time.Hour

// hubHealth is what may be wrong with a hub that answers.
type hubHealth struct {
	disk           store.Disk
	lostRecently   bool
	awaitsClusters bool
}

// warning tells everybody what stops their changes. Only admins of the hub are told the rest, and what to do.
func (h hubHealth) warning(isHubAdmin bool) string {
	var sentences []string
	switch {
	case isHubAdmin && h.disk.IsLow():
		sentences = append(sentences, h.disk.Warning())
	case h.disk.IsFull():
		sentences = append(sentences, "The hub's disk is full, so the hub refuses all changes. Jobs keep running. An admin of the hub must make room.")
	}
	const waits = "The hub was restored or has lost changes, and some changes wait until all clusters have confirmed their jobs."
	switch {
	case h.awaitsClusters && isHubAdmin:
		sentences = append(sentences, waits+" Run `waterwheel recover`.")
	case h.awaitsClusters:
		sentences = append(sentences, waits+" An admin of the hub can see which have not.")
	case h.lostRecently && isHubAdmin:
		sentences = append(sentences, "The hub was restored or has lost changes within the last hour. `waterwheel recover` lists what to repeat.")
	}

	return strings.Join(sentences, " ")
}

// addWarning puts what is wrong with the hub, or with the caller's credential, into the header of an answer to a caller who has signed in.
func (s *service) addWarning(ctx context.Context, method string, caller access.Principal) {
	call, ok := connect.CallInfoForServerContext(ctx)
	if !ok || caller.Name == "" || s.cfg.Store == nil {
		return
	}
	var health hubHealth
	health.disk, _ = s.cfg.Store.Disk()
	view, now := s.cfg.Store.View(), time.Now()
	if loss := view.Loss(); loss.IsRecent(now) && method != adminv1connect.RecoveryServiceGetRecoveryProcedure { // its answer says more
		health.lostRecently = now.Sub(loss.FoundAt) < warnOfLossFor
		health.awaitsClusters = slices.ContainsFunc(view.Clusters(), store.Cluster.Awaited)
	}
	text := health.warning(caller.Holds(access.Admin, access.Hub))
	if s.cfg.Expiry != nil {
		text = strings.TrimSpace(text + " " + s.cfg.Expiry.WarningFor(caller, now))
	}
	if text != "" {
		call.ResponseHeader().Set(access.WarningHeader, text)
	}
}
