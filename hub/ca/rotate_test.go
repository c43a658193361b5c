package ca_test

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

func (f *fleet) rotate() {
	f.t.Helper()
	if err := f.members.Rotate(f.t.Context(), "jo"); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fleet) retire() { must(f.members.Retire(f.t.Context(), "jo", nil, true))(f.t) }

func (f *fleet) admin(name string) []*x509.Certificate {
	csr := must(identity.NewCSR(must(identity.NewKey())(f.t)))(f.t)

	return must(f.members.IssueAdmin(f.t.Context(), "jo", name, csr))(f.t)
}

func TestEachKeptRootVerifiesTheHubAfterAnyNumberOfRotations(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		source := must(f.authority.HubSource(nil, slog.New(slog.DiscardHandler)))(t)
		first := f.authority.Pin()
		for n := 2; n <= 10; n++ {
			f.rotate()
			f.retire()
			chain := must(x509.ParseCertificates(slices.Concat(source.Certificate().Certificate...)))(t)
			roots := f.members.RootStatus(nil).Roots
			if len(roots) != min(n, 8) || roots[0].Number != 1 || roots[len(roots)-1].Number != n || f.authority.Pin() != first {
				t.Fatalf("after rotation to %d: %+v", n, roots)
			}
			admin := f.admin("jo")
			for _, r := range roots {
				pinned := must(identity.VerifyPin(identity.Pin(r.Certificate), chain))(t)
				if _, err := chain[0].Verify(x509.VerifyOptions{Roots: identity.Pool(pinned), Intermediates: identity.Pool(chain[1:]...)}); err != nil {
					t.Errorf("the hub of root %d under root %d: %v", n, r.Number, err)
				}
				if !identity.LeadsTo(admin, r.Certificate) {
					t.Errorf("a hub that is restored to root %d refuses a client of root %d", r.Number, n)
				}
			}
			if got := f.authority.RootOf(admin); got != n || f.authority.Outdated(admin) {
				t.Errorf("a new certificate is of root %d, want %d", got, n)
			}
		}
	})
}

func TestRootsThatAreNotRetiredAreBounded(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		for range 7 {
			f.rotate()
		}
		if err := f.members.Rotate(t.Context(), "jo"); !errors.Is(err, ca.ErrRoots) || len(f.authority.Roots()) != 8 {
			t.Errorf("%d roots, %v", len(f.authority.Roots()), err)
		}
	})
}

func TestRetireWaitsForDependentsAndNeverLocksOutItsCaller(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		if changed := must(f.members.Retire(t.Context(), "jo", nil, true))(t); changed {
			t.Error("retired the only root")
		}
		m, jo := f.join("eu-1"), f.admin("jo")
		f.admin("kim")
		f.rotate()
		refused := func(caller []*x509.Certificate, force bool, want string) {
			t.Helper()
			if _, err := f.members.Retire(t.Context(), "jo", caller, force); !errors.Is(err, ca.ErrRoots) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
		refused(jo, true, "your own certificate is from root 1")
		renewed := f.admin("jo")
		refused(jo, true, "your own certificate")
		refused(renewed, false, "(2, such as admin/kim)")
		f.admin("kim")
		refused(renewed, false, "(1, such as cluster/eu-1)")
		pass(time.Minute)
		must(f.renew(m.certificate, must(identity.NewKey())(t)))(t)
		if changed := must(f.members.Retire(t.Context(), "jo", renewed, false))(t); !changed || !f.authority.Outdated(jo) {
			t.Error("the first root is not retired")
		}
		pass(time.Minute)
		if _, err := f.renew(m.certificate, must(identity.NewKey())(t)); status.Code(err) != codes.Unauthenticated {
			t.Errorf("renewal with a certificate of a retired root: %v", err)
		}
	})
}

func TestTheStoreHoldsNoUsableKey(t *testing.T) {
	other := must(ca.Create(t.TempDir(), "example.org"))(t)
	inFleet(t, func(t *testing.T, f *fleet) {
		f.rotate()
		row := f.store.View().Authority()
		if sealed := row.Later[0].SealedKey; bytes.Contains(sealed, []byte("PRIVATE KEY")) {
			t.Errorf("the key is stored as %q", sealed)
		}
		if _, err := other.Follow(func() store.Authority { return row }); err == nil || !strings.Contains(err.Error(), "not sealed with this hub's keys") {
			t.Errorf("with other keys: %v", err)
		}
		row.Later = slices.Clone(row.Later)
		row.Later[0].Certificate = other.Roots()[0].Raw
		if edited, err := f.authority.Follow(func() store.Authority { return row }); err == nil || len(edited.Roots()) > 0 {
			t.Errorf("a root that was written into the store is trusted: %v", err)
		}
	})
}

func TestTheFirstKeysMakeNoReceiptAfterTheirRootIsRetired(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		old, before := f.forgotten("eu-1")
		f.rotate()
		m, after := f.forgotten("eu-2")
		f.retire()
		restores := func(m member, receipt []byte) bool {
			if err := f.members.Readmit(t.Context(), m.cluster.UID, receipt, "1", time.Now()); err != nil {
				t.Fatal(err)
			}

			return f.cluster(m.cluster.UID).State == store.ClusterJoined
		}
		var fields map[string]any
		if err := json.Unmarshal(after[32:], &fields); err != nil {
			t.Fatal(err)
		}
		fields["EnrolmentKey"] = "another"
		edited := must(json.Marshal(fields))(t)
		if restores(old, before) || restores(m, append(f.members.SignReceipt(edited), edited...)) {
			t.Error("the key that signs records is enough for a receipt")
		}
		if !restores(m, after) {
			t.Error("a receipt from after the rotation is refused")
		}
	})
}
