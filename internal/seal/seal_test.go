package seal

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func keyOf(t *testing.T, cluster string) Key {
	t.Helper()
	key, err := KeyFrom(bytes.Repeat([]byte(cluster), SeedSize))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func sealed(t *testing.T, value string, key Key, others ...[]byte) flink.SealedValue {
	t.Helper()
	s, err := For("acme", "kafka", []byte(value), append(others, key.Public())...)
	if err != nil {
		t.Fatal(err)
	}
	id := KeyID(key.Public())
	return flink.SealedValue{Name: "kafka", KeyID: id, WrappedKey: s.WrappedKeys[id], Ciphertext: s.Ciphertext}
}

func TestAValueOpensOnlyWithItsKeyTenantAndName(t *testing.T) {
	north, south := keyOf(t, "north"), keyOf(t, "south")
	v := sealed(t, "value", north, south.Public())
	if got, err := north.Open("acme", v); string(got) != "value" || len(v.Ciphertext) != len(got)+Overhead || len(v.WrappedKey) != WrappedKeySize {
		t.Fatalf("opened %q: %v", got, err)
	}
	renamed, damaged := v, v
	renamed.Name, damaged.Ciphertext = "other", v.Ciphertext[1:]
	for what, open := range map[string]func() ([]byte, error){
		"another key":    func() ([]byte, error) { return south.Open("acme", v) },
		"another tenant": func() ([]byte, error) { return north.Open("rival", v) },
		"another name":   func() ([]byte, error) { return north.Open("acme", renamed) },
		"damage":         func() ([]byte, error) { return north.Open("acme", damaged) },
	} {
		if got, err := open(); err == nil {
			t.Errorf("with %s it opens as %q", what, got)
		}
	}
}

// A key that changes with a release would close all secrets.
func TestASeedKeepsItsKey(t *testing.T) {
	if id := KeyID(keyOf(t, "north").Public()); id != "eadc9d21bb40f5e3ceffd78b33a9db49" {
		t.Errorf("the key is %s", id)
	}
}

// Release 6bb4da7f sealed this value. The seed beside it is of no real cluster.
func TestAReleasedSecretOpens(t *testing.T) {
	text, err := os.ReadFile("testdata/secret-6bb4da7f.json")
	if err != nil {
		t.Fatal(err)
	}
	var saved struct {
		Seed, Tenant string
		PublicKey    []byte
		Value        flink.SealedValue
	}
	if err := json.Unmarshal(text, &saved); err != nil {
		t.Fatal(err)
	}
	key, err := KeyFrom([]byte(saved.Seed))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(key.Public(), saved.PublicKey) {
		t.Errorf("the public key is %x, was %x", key.Public(), saved.PublicKey)
	}
	got, err := key.OpenAll(flink.Launch{Tenant: saved.Tenant, Spec: flink.Spec{
		Env: []flink.Variable{{Name: "PW", Sealed: "kafka"}}, Files: []flink.File{{Sealed: "kafka"}}, Sealed: []flink.SealedValue{saved.Value},
	}})
	if err != nil || got.Variables["PW"] != "pässword" || string(got.Files["kafka"]) != "pässword\n" {
		t.Errorf("it opens as %q: %v", got, err)
	}
}

func TestAVariableIsTextAndAFileIsExact(t *testing.T) {
	key := keyOf(t, "north")
	open := func(value string) (Opened, error) {
		return key.OpenAll(flink.Launch{Tenant: "acme", Spec: flink.Spec{
			Env: []flink.Variable{{Name: "PW", Sealed: "kafka"}}, Files: []flink.File{{Sealed: "kafka"}}, Sealed: []flink.SealedValue{sealed(t, value, key)},
		}})
	}
	for _, saved := range []string{" pä ", " pä \n", "\ufeff pä \r\n", "\xff\xfe \x00p\x00\xe4\x00 \x00\r\x00\n\x00"} {
		if got, err := open(saved); err != nil || got.Variables["PW"] != " pä " || string(got.Files["kafka"]) != saved {
			t.Errorf("%q opens as %q: %v", saved, got, err)
		}
	}
	_, err := open("bin\x00ary")
	if _, refused := errors.AsType[*flink.Refusal](err); !refused || !strings.Contains(err.Error(), "spec.env[0].sealed") || strings.Contains(err.Error(), "ary") {
		t.Errorf("bytes as a variable: %v", err)
	}
}
