package auth

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
)

// userInfo is what the provider said for one access token.
type userInfo struct {
	claims map[string]any
	err    error
	until  time.Time
}

// addUserInfo completes the claims of a verified ID token. The provider is asked once for each token.
func (p *provider) addUserInfo(ctx context.Context, claims map[string]any, id *oidc.IDToken, accessToken string) error {
	key := hashOf(id.Subject + "\x00" + id.IssuedAt.String() + "\x00" + accessToken)
	got, _, _ := p.asking.Do(key, func() (any, error) {
		if last, ok := p.infos.Get(key); ok && time.Now().Before(last.until) {
			return last, nil
		}
		info := userInfo{until: id.Expiry}
		if info.claims, info.err = p.askUserInfo(context.WithoutCancel(ctx), id.Subject, accessToken); info.err != nil {
			info.until = time.Now().Add(answerLasts)
		}
		p.infos.Add(key, info)

		return info, nil
	})
	info := got.(userInfo)
	if groups, ok := info.claims[p.cfg.groupsClaim()]; ok {
		claims[p.cfg.groupsClaim()] = groups
	}
	if name := p.cfg.nameClaim(); claims[name] == nil || claims[name] == info.claims[name] && claims[verifiedClaim] == nil {
		claims[name], claims[verifiedClaim] = info.claims[name], info.claims[verifiedClaim]
	}

	return info.err
}

// askUserInfo returns only the claims that the hub uses.
func (p *provider) askUserInfo(ctx context.Context, subject, accessToken string) (map[string]any, error) {
	p.mu.Lock()
	address := p.userInfoURL
	p.mu.Unlock()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, p.down(err)
	}
	req.Header.Set("Authorization", "Bearer "+accessToken)
	resp, err := p.direct.Do(req)
	if err != nil {
		return nil, p.down(fmt.Errorf("its UserInfo: %w", err))
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden {
		return nil, refuse("the provider's UserInfo refuses the access token; run `waterwheel login`")
	}
	var all map[string]any
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxAnswer)).Decode(&all); err != nil || resp.StatusCode != http.StatusOK {
		return nil, p.down(fmt.Errorf("its UserInfo answers %s, and must send claims as JSON", resp.Status))
	}
	if all["sub"] != subject {
		return nil, refuse("the access token is of another person than the ID token; run `waterwheel login`")
	}
	used := map[string]any{}
	if name, ok := all[p.cfg.nameClaim()].(string); ok {
		used[p.cfg.nameClaim()], used[verifiedClaim] = name, all[verifiedClaim]
	}
	if groups, ok := all[p.cfg.groupsClaim()]; ok {
		used[p.cfg.groupsClaim()] = groups
	}

	return used, nil
}
