package expiry

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

const (
	saveEvery = time.Hour // each write takes a record of the audit log
	saveLimit = 2 * time.Second
)

// NoteUse remembers a call that the hub has admitted. It writes nothing.
func (t *Tracker) NoteUse(caller access.Principal, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if caller.Kind == access.ByToken {
		t.unsavedUses[caller.ID] = now
	} else if name := caller.AdminName(); name != "" && caller.ExpiresAt.After(t.seenAdmins[name].NotAfter) {
		t.seenAdmins[name] = store.Admin{Serial: caller.ID, NotAfter: caller.ExpiresAt}
	}
}

// WithLastUse adds the uses that are not saved yet to tokens, and returns them.
func (t *Tracker) WithLastUse(tokens []store.ServiceToken) []store.ServiceToken {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range tokens {
		if at, ok := t.unsavedUses[tokens[i].Hash]; ok {
			tokens[i].LastUsedAt = at
		}
	}

	return tokens
}

// SaveUses saves the last use of tokens each hour, and when ctx ends. Uses that it cannot save wait for the next time.
func (t *Tracker) SaveUses(ctx context.Context, failed func(error)) {
	for stops := false; !stops; {
		select {
		case <-ctx.Done():
			stops = true
		case <-time.After(saveEvery):
		}
		if err := t.save(context.WithoutCancel(ctx)); err != nil && !stops {
			failed(err)
		}
	}
}

func (t *Tracker) save(ctx context.Context) error {
	t.mu.Lock()
	uses := maps.Clone(t.unsavedUses)
	t.mu.Unlock()
	if len(uses) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, saveLimit)
	defer cancel()
	audit := store.Audit{Who: "hub", Verb: "token.used", Object: "hub", Detail: fmt.Sprintf("tokens: %d", len(uses))}
	_, err := t.store.Write(ctx, audit, func(txn *store.Txn) error {
		for _, hash := range slices.Sorted(maps.Keys(uses)) {
			if token, ok := txn.ServiceToken(hash); ok {
				token.LastUsedAt = uses[hash].UTC()
				txn.PutServiceToken(token)
			}
		}

		return nil
	})
	if err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.unsavedUses, func(hash string, at time.Time) bool { return at.Equal(uses[hash]) })

	return nil
}
