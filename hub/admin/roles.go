package admin

import (
	"context"
	"strings"

	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// GrantRole implements RoleService.
func (s *service) GrantRole(ctx context.Context, req *adminv1.GrantRoleRequest) (*adminv1.GrantRoleResponse, error) {
	tenant, subject, err := s.holderOfRole(req)
	if err != nil {
		return nil, err
	}
	binding, err := s.cfg.Access.GrantRole(ctx, callerIn(ctx), tenant, subject, access.Role(req.GetRole()))
	if err != nil {
		return nil, err
	}

	return adminv1.GrantRoleResponse_builder{Binding: showBinding(binding)}.Build(), nil
}

// ListRoles implements RoleService.
func (s *service) ListRoles(_ context.Context, req *adminv1.ListRolesRequest) (*adminv1.ListRolesResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := tenantOf(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}
	var resp adminv1.ListRolesResponse_builder
	for _, b := range view.RoleBindingsIn(tenant) {
		resp.Items = append(resp.Items, showBinding(b))
	}

	return resp.Build(), nil
}

// RevokeRole implements RoleService.
func (s *service) RevokeRole(ctx context.Context, req *adminv1.RevokeRoleRequest) (*adminv1.RevokeRoleResponse, error) {
	tenant, subject, err := s.holderOfRole(req)
	if err != nil {
		return nil, err
	}
	created, err := s.cfg.Access.RevokeRole(ctx, callerIn(ctx), tenant, subject)
	if err != nil {
		return nil, err
	}
	var resp adminv1.RevokeRoleResponse_builder
	for _, t := range created {
		resp.Tokens = append(resp.Tokens, t.Name)
	}

	return resp.Build(), nil
}

type roleRequest interface {
	GetTenant() string
	GetUser() string
	GetGroup() string
}

func (s *service) holderOfRole(req roleRequest) (tenant, subject string, err error) {
	if s.cfg.Access == nil {
		return "", "", Refusal{Kind: State, Text: "this hub keeps no roles"}
	}
	view := s.cfg.Store.View()
	if tenant, err = tenantOf(&view, req.GetTenant()); err != nil {
		return "", "", err
	}
	subject, err = auth.SubjectOf(req.GetUser(), req.GetGroup())

	return tenant, subject, err
}

func showBinding(b store.RoleBinding) *adminv1.RoleBinding {
	shown := adminv1.RoleBinding_builder{Tenant: b.Tenant, Role: string(b.Role), GrantedAt: stamp(b.GrantedAt), GrantedBy: b.GrantedBy}
	if group, ok := strings.CutPrefix(b.Subject, access.GroupName("")); ok {
		shown.Group = group
	} else {
		shown.User = strings.TrimPrefix(b.Subject, access.UserName(""))
	}

	return shown.Build()
}
