package store

import (
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// RoleBinding is a role that an admin of a tenant has given to a person or a group.
type RoleBinding struct {
	Tenant    string
	Subject   string // see access.UserName and access.GroupName
	Role      access.Role
	GrantedAt time.Time
	GrantedBy string
}

// RoleBinding of a subject in a tenant.
func (r reads) RoleBinding(tenant, subject string) (RoleBinding, bool) {
	return get[RoleBinding](r.txn, tableRoles, key(tenant, subject))
}

// RoleBindingsIn lists those of a tenant by subject.
func (r reads) RoleBindingsIn(tenant string) []RoleBinding {
	return values[RoleBinding](rowsUnder(r.txn, tableRoles, indexID, prefix(tenant)))
}

// RoleBindingsOf lists those of a subject by tenant.
func (r reads) RoleBindingsOf(subject string) (bindings []RoleBinding) {
	for row := range rowsUnder(r.txn, tableRoles, indexSubject, prefix(subject)) {
		if row.owner == subject { // a provider's name for a group may have any byte
			bindings = append(bindings, valueOf[RoleBinding](row))
		}
	}
	return bindings
}

// PutRoleBinding adds or replaces a role.
func (t *Txn) PutRoleBinding(v RoleBinding) { t.put(tableRoles, key(v.Tenant, v.Subject), v, nil) }

// DeleteRoleBinding drops a role; an unknown one is no change.
func (t *Txn) DeleteRoleBinding(tenant, subject string) { t.delete(tableRoles, key(tenant, subject)) }
