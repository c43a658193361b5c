package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Credentials creates and revokes what callers sign in with: see auth.Service.
type Credentials interface {
	Login() (issuer, clientID string, scopes []string)
	CreateToken(ctx context.Context, by access.Principal, name string, grant access.Grant, lifetime time.Duration) (token store.ServiceToken, secret string, err error)
	RevokeToken(ctx context.Context, by access.Principal, scope, name string) ([]store.ServiceToken, error)
	RevokeAdmin(ctx context.Context, by access.Principal, name string, unlisted bool) (created []store.ServiceToken, err error)
	SignOut(ctx context.Context, by access.Principal, user string) (created []store.ServiceToken, err error)
}

// GetLogin implements AccessService.
func (s *service) GetLogin(context.Context, *adminv1.GetLoginRequest) (*adminv1.GetLoginResponse, error) {
	issuer, client, scopes := s.cfg.Credentials.Login()
	resp := adminv1.GetLoginResponse_builder{Issuer: issuer, ClientId: client, Scopes: scopes}
	if s.cfg.Access != nil {
		resp.ClientSecret, resp.UserInfo = s.cfg.Access.LoginOptions()
	}

	return resp.Build(), nil
}

// WhoAmI implements AccessService.
func (s *service) WhoAmI(ctx context.Context, _ *adminv1.WhoAmIRequest) (*adminv1.WhoAmIResponse, error) {
	p := callerIn(ctx)
	resp := adminv1.WhoAmIResponse_builder{Name: p.Name, ExpiresAt: stamp(p.ExpiresAt), Groups: p.Groups, Notes: auth.RoleNotes(p)}
	if s.cfg.Access != nil {
		resp.UsualTenant = new(s.cfg.Access.UsualTenant(p))
	}
	for _, g := range p.Grants {
		resp.Grants = append(resp.Grants, showGrant(g))
	}

	return resp.Build(), nil
}

// CreateToken implements AccessService.
func (s *service) CreateToken(ctx context.Context, req *adminv1.CreateTokenRequest) (*adminv1.CreateTokenResponse, error) {
	view := s.cfg.Store.View()
	scope, err := knownScope(&view, req.GetGrant())
	if err != nil {
		return nil, err
	}
	by, grant := callerIn(ctx), access.Grant{Role: access.Role(req.GetGrant().GetRole()), Scope: scope}
	token, secret, err := s.cfg.Credentials.CreateToken(ctx, by, req.GetName(), grant, req.GetLifetime().AsDuration())
	if err != nil {
		return nil, err
	}
	resp := adminv1.CreateTokenResponse_builder{Token: showToken(token), Secret: secret}
	resp.HubAddress, resp.CaBundle = s.cfg.TokenAddress()
	if token.Parent != "" {
		resp.Notes = append(resp.Notes, fmt.Sprintf("It ends when %s expires or is revoked.", by.Name))
	}
	if token.Parent != "" && token.ExpiresAt.Equal(by.ExpiresAt) {
		resp.Notes = append(resp.Notes, "Its lifetime was cut short, because a token cannot create one that outlasts it. "+
			"For a longer one, ask an admin with a login or a certificate.")
	}
	if scope != access.Hub && len(clusterNames(&view, ownedBy(scope))) == 0 {
		resp.Notes = append(resp.Notes, fmt.Sprintf("Tenant %s has no cluster, so the token cannot apply jobs yet: %s.", scope, howToGetACluster(scope)))
	}

	return resp.Build(), nil
}

// ListTokens implements AccessService.
func (s *service) ListTokens(ctx context.Context, req *adminv1.ListTokensRequest) (*adminv1.ListTokensResponse, error) {
	view := s.cfg.Store.View()
	if req.GetTenant() != "" {
		tenant, err := tenantOf(&view, req.GetTenant())
		if err != nil {
			return nil, err
		}

		return adminv1.ListTokensResponse_builder{Items: showTokens(s.withLastUse(view.ServiceTokensOf(tenant)))}.Build(), nil
	}
	own := slices.DeleteFunc(view.ServiceTokens(), func(t store.ServiceToken) bool { return !callerIn(ctx).Holds(access.Admin, t.Grant.Scope) })

	return adminv1.ListTokensResponse_builder{Items: showTokens(s.withLastUse(own))}.Build(), nil
}

// RevokeToken implements AccessService.
func (s *service) RevokeToken(ctx context.Context, req *adminv1.RevokeTokenRequest) (*adminv1.RevokeTokenResponse, error) {
	view := s.cfg.Store.View()
	scope, err := knownScope(&view, req)
	if err != nil {
		return nil, err
	}
	revoked, err := s.cfg.Credentials.RevokeToken(ctx, callerIn(ctx), scope, req.GetName())
	if err != nil {
		return nil, err
	}

	return adminv1.RevokeTokenResponse_builder{Revoked: showTokens(revoked)}.Build(), nil
}

// ListAdmins implements AccessService.
func (s *service) ListAdmins(context.Context, *adminv1.ListAdminsRequest) (*adminv1.ListAdminsResponse, error) {
	var items []*adminv1.Admin
	for _, a := range s.cfg.Store.View().Admins() {
		items = append(items, adminv1.Admin_builder{
			Name: a.Name, IssuedAt: stamp(a.IssuedAt), IssuedBy: a.By, ExpiresAt: stamp(a.NotAfter), Revoked: !a.Revoked.Allows(a.Serial),
		}.Build())
	}

	return adminv1.ListAdminsResponse_builder{Items: items}.Build(), nil
}

// RevokeAdmin implements AccessService.
func (s *service) RevokeAdmin(ctx context.Context, req *adminv1.RevokeAdminRequest) (*adminv1.RevokeAdminResponse, error) {
	created, err := s.cfg.Credentials.RevokeAdmin(ctx, callerIn(ctx), req.GetName(), req.GetUnlisted())
	if err != nil {
		return nil, err
	}

	return adminv1.RevokeAdminResponse_builder{Tokens: showTokens(created)}.Build(), nil
}

// SignOutUser implements AccessService.
func (s *service) SignOutUser(ctx context.Context, req *adminv1.SignOutUserRequest) (*adminv1.SignOutUserResponse, error) {
	created, err := s.cfg.Credentials.SignOut(ctx, callerIn(ctx), req.GetName())
	if err != nil {
		return nil, err
	}

	return adminv1.SignOutUserResponse_builder{Tokens: showTokens(created)}.Build(), nil
}

// scoped is a message that names either a tenant or the hub.
type scoped interface {
	GetTenant() string
	GetHub() bool
}

func knownScope(view *store.View, m scoped) (string, error) {
	switch {
	case m.GetHub() == (m.GetTenant() != ""):
		return "", Refusal{Kind: Invalid, Text: "set either tenant, or hub for all tenants"}
	case m.GetHub():
		return access.Hub, nil
	}

	return tenantOf(view, m.GetTenant())
}

func showGrant(g access.Grant) *adminv1.Grant {
	if g.Scope == access.Hub {
		return adminv1.Grant_builder{Role: string(g.Role), Hub: true}.Build()
	}

	return adminv1.Grant_builder{Role: string(g.Role), Tenant: g.Scope}.Build()
}

func showToken(t store.ServiceToken) *adminv1.Token {
	return adminv1.Token_builder{
		Name: t.Name, Grant: showGrant(t.Grant), CreatedAt: stamp(t.CreatedAt), CreatedBy: t.CreatedBy, ExpiresAt: stamp(t.ExpiresAt),
		LastUsedAt: stamp(t.LastUsedAt),
	}.Build()
}

func showTokens(all []store.ServiceToken) []*adminv1.Token {
	out := make([]*adminv1.Token, len(all))
	for i, t := range all {
		out[i] = showToken(t)
	}

	return out
}
