package expiry

import (
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// day counts from the start of simulated time.
func day(n int) time.Time { return time.Date(2000, 1, 1+n, 0, 0, 0, 0, time.UTC) }

func token(name string, created, used, expires int) store.ServiceToken {
	t := store.ServiceToken{Hash: name, Name: name, Grant: access.Grant{Role: access.Admin, Scope: "acme"}, CreatedAt: day(created), ExpiresAt: day(expires)}
	if used > 0 {
		t.LastUsedAt = day(used)
	}

	return t
}

func TestWhichTokensAlertNobody(t *testing.T) {
	cutShort := token("ci", 82, 0, 90)
	cutShort.Parent = "boss"
	for name, c := range map[string]struct {
		token, other store.ServiceToken
		expected     bool
		advice       string
	}{
		"short-lived":                   {token("ci", 76, 84, 90), store.ServiceToken{}, true, "create ci-20000331 --tenant acme --role admin"},
		"cut short":                     {cutShort, token("boss", 0, 0, 90), false, "create"},
		"cut short by a brief creator":  {cutShort, token("boss", 80, 0, 90), true, "create"},
		"replaced":                      {token("ci", 0, 81, 90), token("ci-2", 80, 84, 170), true, "successor ci-2"},
		"replaced a second time":        {token("ci-20000101", 0, 79, 90), token("ci-20000331", 80, 84, 170), true, "successor"},
		"its successor is not used":     {token("ci", 0, 79, 90), token("ci-2", 80, 0, 170), false, "successor"},
		"both are used":                 {token("ci", 0, 84, 90), token("ci-2", 80, 85, 170), false, "successor"},
		"its successor was cut short":   {token("ci", 0, 79, 90), token("ci-20000331", 80, 84, 90), false, "create ci-20000401"},
		"another program has a new one": {token("ci", 0, 79, 90), token("ci-staging", 80, 84, 170), false, "create"},
		"longest name":                  {token(strings.Repeat("a", 45), 0, 0, 90), store.ServiceToken{}, false, " " + strings.Repeat("a", 36) + "-2"},
	} {
		find := func(hash string) (store.ServiceToken, bool) { return c.other, hash == "boss" }
		got := ofToken(c.token, []store.ServiceToken{c.token, c.other}, find, day(85))
		if text := got.Warning(access.Principal{}, day(85)); got.Expected != c.expected || !strings.Contains(text, c.advice) {
			t.Errorf("%s: expected: %t: %s", name, got.Expected, text)
		}
	}
}

func hubAdmin(kind access.Kind, name string, expires int) access.Principal {
	return access.Principal{Name: name, ID: name, Kind: kind, Grants: []access.Grant{{Role: access.Admin, Scope: access.Hub}}, ExpiresAt: day(expires)}
}

func TestAReaderIsToldToRunOnlyWhatHelps(t *testing.T) {
	ci := Credential{Kind: Token, Tenant: "acme", ExpiresAt: day(5), token: tokenFacts{grant: access.Grant{Role: access.Viewer, Scope: "acme"}}}
	ann, login := Credential{Kind: Admin, Name: "ann"}, hubAdmin(access.ByLogin, "user/jo", 1)
	for _, c := range []struct {
		of     Credential
		reader access.Principal
		want   string
	}{
		{ci, login, ", run `waterwheel token create"},
		{ci, hubAdmin(access.ByToken, "token/long", 90), ", run `waterwheel token create"},
		{ci, hubAdmin(access.ByToken, "token/short", 6), "ask an admin"},
		{ci, access.Principal{}, "ask an admin"},
		{ann, hubAdmin(access.ByCertificate, "spiffe://td/admin/ann", 5), ", run `waterwheel admin renew`"},
		{ann, login, ", run `waterwheel admin create ann --out ann-"},
		{ann, hubAdmin(access.ByToken, "token/long", 90), "ask an admin"},
		{Credential{Kind: Root}, login, "first run `waterwheel root rotate`"},
		{Credential{Kind: Root, rotated: true}, login, "then run `waterwheel root retire`"},
	} {
		if got := c.of.Warning(c.reader, day(0)); !strings.Contains(got, c.want) {
			t.Errorf("%s reads %q, want %q", c.reader.Name, got, c.want)
		}
	}
}

// secondRoot has retired the first, and expires on day 200.
type secondRoot struct{}

func (secondRoot) Roots() []*x509.Certificate { return []*x509.Certificate{{NotAfter: day(200)}} }
func (secondRoot) Retired(number int) bool    { return number < 2 }

func withTracker(t *testing.T, fill func(*store.Txn), test func(*testing.T, *Tracker)) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		rows, err := store.Open(t.Context(), store.Options{Dir: dir, Init: true, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- rows.Run(ctx) }()
		_, err = rows.Write(ctx, store.Audit{Who: "test", Verb: "fill"}, func(txn *store.Txn) error { fill(txn); return nil })
		test(t, New(rows, secondRoot{}))
		stop()
		if err := errors.Join(err, <-ended, rows.Close()); err != nil {
			t.Error(err)
		}
	})
}

func TestWhenCertificatesAreDue(t *testing.T) {
	withTracker(t, func(txn *store.Txn) {
		txn.PutAdmin(store.Admin{Name: "listed", Root: 2, NotAfter: day(20)})
		txn.PutAdmin(store.Admin{Name: "renewed", Root: 2, NotAfter: day(200)})
		txn.PutAdmin(store.Admin{Name: "revoked", Root: 2, NotAfter: day(20), Revoked: &store.Revocation{}})
		txn.PutAdmin(store.Admin{Name: "retired", NotAfter: day(20)})
	}, func(t *testing.T, tracker *Tracker) {
		for _, name := range []string{"first", "renewed", "revoked"} {
			tracker.NoteUse(hubAdmin(access.ByCertificate, "spiffe://td/admin/"+name, 20), day(0))
		}
		both := []string{"admin/first", "admin/listed"}
		for n, want := range map[int][]string{6: nil, 7: both, 23: both, 24: nil, 110: nil, 111: {"root"}} {
			var got []string
			for _, c := range tracker.Due(day(n), access.Hub) {
				got = append(got, c.FullName())
			}
			if !slices.Equal(got, want) {
				t.Errorf("day %d: %q, want %q", n, got, want)
			}
		}
		login := hubAdmin(access.ByLogin, "user/jo", 112)
		if early, late := tracker.WarningFor(login, day(110)), tracker.WarningFor(login, day(111)); early != "" || !strings.Contains(late, "root") {
			t.Errorf("a login is told %q, then %q", early, late)
		}
	})
}

func TestManyUsesTakeOneWriteAndReviveNoToken(t *testing.T) {
	withTracker(t, func(txn *store.Txn) { txn.PutServiceToken(token("ci", 0, 0, 90)) }, func(t *testing.T, tracker *Tracker) {
		go tracker.SaveUses(t.Context(), func(err error) { t.Error(err) })
		before := tracker.store.View().Head()
		for range 50 {
			time.Sleep(time.Minute)
			tracker.NoteUse(hubAdmin(access.ByToken, "ci", 90), time.Now())
			tracker.NoteUse(hubAdmin(access.ByToken, "revoked", 90), time.Now())
		}
		last := time.Now()
		time.Sleep(3 * time.Hour)
		view := tracker.store.View()
		if saved := view.ServiceTokens(); view.Head() != before+1 || len(saved) != 1 || !saved[0].LastUsedAt.Equal(last) {
			t.Errorf("%d writes saved %v", view.Head()-before, saved)
		}
	})
}
