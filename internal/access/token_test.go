package access_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

func TestAChangedCharacterOfATokenIsNoticed(t *testing.T) {
	token, hash := access.NewToken()
	if got, err := access.ParseToken(token); err != nil || got != hash {
		t.Fatalf("%q, %v; want %q", got, err, hash)
	}
	for i := range token {
		for _, c := range "07afA_ " {
			if changed := token[:i] + string(c) + token[i+1:]; changed != token {
				if _, err := access.ParseToken(changed); err == nil {
					t.Errorf("character %d as %q was accepted", i, c)
				}
			}
		}
	}
}

func FuzzParseToken(f *testing.F) {
	token, _ := access.NewToken()
	for _, seed := range []string{token, token[:30], token + "\n", strings.ToUpper(token), "", "wwt_", "a.b.c"} {
		f.Add(seed)
	}
	form, secret := regexp.MustCompile(`^wwt_[0-9a-f]{72}$`), regexp.MustCompile(`[0-9a-f]{16}`)
	f.Fuzz(func(t *testing.T, text string) {
		hash, err := access.ParseToken(text)
		switch {
		case err == nil && (!form.MatchString(text) || len(hash) != 64 || strings.Contains(text, hash)):
			t.Errorf("%q was accepted with the hash %q", text, hash)
		case err != nil && (hash != "" || secret.MatchString(err.Error())):
			t.Errorf("the refusal of %q gives %q, %v", text, hash, err)
		}
	})
}
