package login

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// ErrSignedOut is wrapped by the errors that only a new login ends.
var ErrSignedOut = errors.New("not signed in")

const (
	refreshBefore = 30 * time.Second // the ID token expires
	lockLasts     = 4 * callTimeout  // an older lock is of a process that was killed
)

// Session is a person's login.
type Session struct {
	Provider
	IDToken      string    `json:"idToken"`
	ExpiresAt    time.Time `json:"expiresAt"`
	RefreshToken string    `json:"refreshToken,omitempty"`
	AccessToken  string    `json:"accessToken,omitempty"` // only with UserInfo
}

// Bearer is what the hub gets in the header Authorization.
func (s Session) Bearer() string {
	if s.AccessToken == "" {
		return s.IDToken
	}

	return s.IDToken + access.TokenSeparator + s.AccessToken
}

// File is the path of a saved Session. Several processes can use it at once.
type File string

// Save writes the file for its owner alone, at once or not at all.
func (f File) Save(s Session) error {
	data, err := json.MarshalIndent(s, "", "  ") //nolint:gosec // the file is where the tokens belong
	if err != nil {
		return fmt.Errorf("saving the login: %w", err)
	}
	dir := filepath.Dir(string(f))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("saving the login: %w", err)
	}
	temp, err := os.CreateTemp(dir, ".session-*")
	if err != nil {
		return fmt.Errorf("saving the login: %w", err)
	}
	_, err = temp.Write(data)
	if err = errors.Join(err, temp.Sync(), temp.Close()); err == nil {
		err = os.Rename(temp.Name(), string(f))
	}
	if err != nil {
		return fmt.Errorf("saving the login: %w", errors.Join(err, os.Remove(temp.Name())))
	}

	return nil
}

// Load reads the file. A missing or damaged one is ErrSignedOut.
func (f File) Load() (s Session, err error) {
	data, err := os.ReadFile(string(f))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return s, ErrSignedOut
	case err != nil:
		return s, fmt.Errorf("reading the login: %w", err)
	case json.Unmarshal(data, &s) != nil:
		return s, fmt.Errorf("%w: %s is damaged", ErrSignedOut, f)
	}

	return s, nil
}

// Bearer returns a valid one, and gets new tokens from the provider if the saved ones are about to expire.
func (f File) Bearer(ctx context.Context) (string, error) {
	s, err := f.Load()
	if err != nil || time.Until(s.ExpiresAt) > refreshBefore {
		return s.Bearer(), err
	}
	// A provider may end the session if it sees one refresh token twice.
	unlock, err := f.lock(ctx)
	if err != nil {
		return "", err
	}
	defer unlock()
	if s, err = f.Load(); err != nil || time.Until(s.ExpiresAt) > refreshBefore {
		return s.Bearer(), err
	}
	next, err := s.refresh(context.WithoutCancel(ctx)) // the old refresh token may be void once it is sent
	switch {
	case err == nil:
		return next.Bearer(), f.Save(next)
	case time.Now().Before(s.ExpiresAt):
		return s.Bearer(), nil
	}

	return "", err
}

func (s Session) refresh(ctx context.Context) (Session, error) {
	if s.RefreshToken == "" {
		return Session{}, fmt.Errorf("%w: the login has expired, and the provider gave no refresh token", ErrSignedOut)
	}
	ctx, c, err := s.discover(ctx)
	if err != nil {
		return Session{}, err
	}
	token, err := c.oauth.TokenSource(ctx, &oauth2.Token{RefreshToken: s.RefreshToken}).Token()
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok && refusal.ErrorCode != "" && refusal.Response.StatusCode < http.StatusInternalServerError {
		return Session{}, fmt.Errorf("%w: the provider has ended the login (%s)", ErrSignedOut, refusal.ErrorCode)
	}
	if err != nil {
		return Session{}, fmt.Errorf("renewing the login at %s: %w", s.Issuer, err)
	}
	next, err := c.session(ctx, token, "")
	if errors.Is(err, errNoIDToken) {
		err = fmt.Errorf("%w: %w", ErrSignedOut, err)
	}

	return next, err
}

func (f File) lock(ctx context.Context) (unlock func(), err error) {
	name := string(f) + ".lock"
	unlock = func() { _ = os.Remove(name) } // one that stays expires
	for {
		err := os.Mkdir(name, 0o700)
		if err == nil {
			return unlock, nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return nil, fmt.Errorf("renewing the login: %w", err)
		}
		if info, err := os.Stat(name); err == nil && time.Since(info.ModTime()) > lockLasts {
			unlock()
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("waiting for %s: %w", name, ctx.Err())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Revoke asks the provider to end the refresh token, if it offers that.
func (s Session) Revoke(ctx context.Context) error {
	if s.RefreshToken == "" {
		return nil
	}
	ctx, c, err := s.discover(ctx)
	if err != nil {
		return err
	}
	var offers struct {
		Endpoint string `json:"revocation_endpoint"`
	}
	if err := c.found.Claims(&offers); err != nil || offers.Endpoint == "" {
		return err
	}
	form := url.Values{"token": {s.RefreshToken}, "token_type_hint": {"refresh_token"}, "client_id": {s.ClientID}}
	if s.ClientSecret != "" {
		form.Set("client_secret", s.ClientSecret)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, offers.Endpoint, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the provider answered %s", resp.Status)
	}

	return nil
}
