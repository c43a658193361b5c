package jobs

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// CreateTenant makes a tenant, for jobs to belong to. created is false if there was one of that name: then nothing changed.
func (s *Service) CreateTenant(ctx context.Context, who, name string) (created bool, _ error) {
	if faults := flink.ValidateTenant("name", name); len(faults) > 0 {
		return false, fmt.Errorf("create a tenant: %w", &Invalid{Faults: faults})
	}
	audit := store.Audit{Who: who, Verb: "tenant.create", Object: name}
	made := false // written by the committer, and read only once it says that it is done
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		if _, there := t.Tenant(name); !there {
			made = true
			t.PutTenant(store.Tenant{Name: name, Since: t.Revision()})
		}
		return nil
	})
	if err != nil {
		return false, fmt.Errorf("create tenant %s: %w", name, err)
	}
	return made, nil
}

// DeleteTenant ends a tenant that has neither jobs nor clusters. Its tokens and roles end with it.
func (s *Service) DeleteTenant(ctx context.Context, who, name string) error {
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "tenant.delete", Object: name}, func(t *store.Txn) error {
		if _, ok := t.Tenant(name); !ok {
			return ErrNoTenant
		}
		if err := tenantInUse(t, name); err != nil {
			return err
		}
		t.Note(fmt.Sprintf("with tokens: %d, roles: %d, webhooks: %d, deleted jobs: %d",
			len(t.ServiceTokensOf(name)), len(t.RoleBindingsIn(name)), len(t.WebhooksOf(name)), len(t.DeletedJobs(name, ""))))
		t.DeleteTenant(name)
		return nil
	})
	if err != nil {
		return fmt.Errorf("delete tenant %s: %w", name, err)
	}
	return nil
}

func tenantInUse(t *store.Txn, name string) error {
	inUse := func(have, remedy string) error {
		return &Conflict{Field: "tenant " + name, Want: "unused", Have: have, Remedy: remedy}
	}
	if name == flink.DefaultTenant {
		return &Invalid{Faults: []flink.Fault{{Field: "name", Value: name, Remedy: "must be another tenant: calls that name none are for this one"}}}
	}
	if n := t.CountJobs(name); n > 0 {
		return inUse(fmt.Sprintf("used by jobs (%d)", n), fmt.Sprintf("delete them first; `waterwheel get jobs --tenant %s` lists them", name))
	}
	for _, c := range t.Clusters() {
		if err := notAwaited(c); err != nil && c.Serves(name) { // it may have jobs that the hub does not know yet
			return err
		}
		switch {
		case command.IsRemoved(c):
		case c.OnlyOwner() == name:
			return inUse("the owner of cluster "+c.Name, fmt.Sprintf("run `waterwheel cluster remove %s` first", c.Name))
		case c.OwnedBy(name):
			return inUse("an owner of cluster "+c.Name, fmt.Sprintf("run `waterwheel cluster tenants %s --remove %s` first", c.Name, name))
		}
	}
	return nil
}
