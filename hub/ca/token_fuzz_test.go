package ca

import (
	"encoding/base64"
	"strings"
	"testing"
)

// A token has one spelling, and only a text of that form has a hash.
func FuzzTokenHash(f *testing.F) {
	token, hash := newToken()
	if got, ok := tokenHash(token + "\n"); !ok || got != hash {
		f.Fatalf("a new token has the hash %q, want %q", got, hash)
	}
	good := tokenPrefix + strings.Repeat("A", 43)
	for _, seed := range []string{"", tokenPrefix, good, good + "=", " " + good + "\n", good[:47] + "B"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		hash, ok := tokenHash(text)
		if !ok {
			if hash != "" {
				t.Fatalf("a refused token has the hash %q", hash)
			}
			return
		}
		body := strings.Join(strings.Fields(text), "") // a terminal may have wrapped it
		secret, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(body, tokenPrefix))
		if err != nil || len(secret) != tokenBytes || hash != hashSecret(secret) || body != tokenPrefix+base64.RawURLEncoding.EncodeToString(secret) {
			t.Fatalf("%q was taken as a token", text)
		}
	})
}
