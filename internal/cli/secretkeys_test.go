package cli

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectinprocess"

	"github.com/waterwheel-io/waterwheel/internal/seal"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// keyHub gives one key for the cluster north, always with the id of the first one.
type keyHub struct {
	adminv1connect.UnimplementedSecretServiceHandler

	t            *testing.T
	server, file string
	public       []byte
	firstID      string
	sent         int
}

func newKeyHub(t *testing.T) *keyHub {
	t.Helper()
	k := &keyHub{t: t, server: "hub:7443", file: filepath.Join(t.TempDir(), "waterwheel", knownKeysFile)}
	k.firstID = k.gives(1)
	return k
}

func (k *keyHub) gives(seed byte) (id string) {
	key, err := seal.KeyFrom(bytes.Repeat([]byte{seed}, seal.SeedSize))
	if err != nil {
		k.t.Fatal(err)
	}
	k.public = key.Public()
	return seal.KeyID(k.public)
}

func (k *keyHub) GetSealingKeys(context.Context, *adminv1.GetSealingKeysRequest) (*adminv1.GetSealingKeysResponse, error) {
	key := adminv1.SealingKey_builder{Cluster: "north", PublicKey: k.public, Id: k.firstID}.Build()
	return adminv1.GetSealingKeysResponse_builder{Items: []*adminv1.SealingKey{key}}.Build(), nil
}

func (k *keyHub) SetSecret(context.Context, *adminv1.SetSecretRequest) (*adminv1.SetSecretResponse, error) {
	k.sent++
	return &adminv1.SetSecretResponse{}, nil
}

// answers runs `secret` with a value on its input. want is a part of what it prints; empty: it neither notes nor warns.
func (k *keyHub) answers(line string, code int, want string) {
	k.t.Helper()
	server := connect.NewServer()
	adminv1connect.RegisterSecretServiceHandler(server, k)
	root := (&app{now: time.Now, colour: terminal, dial: func(string) (*hub, error) {
		h := newHub(connect.NewClient(connectinprocess.New(server)))
		h.server, h.keysFile = k.server, k.file
		return h, nil
	}}).commands()
	var out, errs strings.Builder
	root.SetIn(strings.NewReader("value"))
	root.SetOut(&out)
	root.SetErr(&errs)
	before := k.sent
	got := execute(k.t.Context(), root, strings.Fields("secret "+line))
	if got != code || !strings.Contains(out.String()+errs.String(), want) || want == "" && errs.Len() > 0 {
		k.t.Errorf("secret %s: exit code %d, want %d and %q:\n%s%s", line, got, code, want, &out, &errs)
	}
	if sent := k.sent > before; sent != (code == ExitOK && strings.HasPrefix(line, "set")) {
		k.t.Errorf("secret %s: a value was sent: %t", line, sent)
	}
}

func TestANewOrChangedKeyIsNamedOrRefused(t *testing.T) {
	k := newKeyHub(t)
	k.answers("set pw --strict-keys", ExitConflict, "nothing was sealed or sent: cluster north has a new key, "+k.firstID)
	k.answers("set pw --from-file "+os.DevNull, ExitUsage, "note: cluster north has a new key")
	k.answers("keys", ExitOK, "new")
	k.answers("set pw", ExitOK, "note: cluster north has a new key, "+k.firstID)
	k.answers("set pw --strict-keys", ExitOK, "")

	second := k.gives(2)
	changed := "changed from " + k.firstID
	k.answers("set pw", ExitOK, changed+" to "+second)
	k.answers("set pw --strict-keys", ExitConflict, changed)
	k.answers("set pw --strict-keys --accept-key "+k.firstID, ExitConflict, changed)
	k.answers("keys --accept-key "+second+" --accept-key 1234", ExitConflict, "no key was accepted")
	k.answers("keys", ExitOK, changed)
	k.answers("keys --accept-key "+second, ExitOK, "known")
	k.answers("set pw --strict-keys", ExitOK, "")

	k.server = "other:7443"
	k.answers("set pw --strict-keys", ExitConflict, "has a new key")
	k.answers("set pw --strict-keys --accept-key "+second, ExitOK, "")
	k.server = "hub:7443"
	k.answers("set pw --strict-keys", ExitOK, "")
}

func TestAnAcceptedKeyThatTheHubDoesNotGiveIsAnError(t *testing.T) {
	k := newKeyHub(t)
	k.answers("set pw --accept-key "+k.firstID+" --accept-key 1234", ExitConflict, `--accept-key "1234"`)
	k.answers("keys", ExitOK, "new")
	k.answers("set pw --accept-key "+k.firstID, ExitOK, "")
	k.answers("set pw --strict-keys --accept-key 1234", ExitOK, "")
}

func TestASecretIsSetWhereNoKeyCanBeRemembered(t *testing.T) {
	k := newKeyHub(t)
	// Root can write a directory without permission, but nobody can create one in the place of a broken link.
	if err := os.Symlink("missing/directory", filepath.Dir(k.file)); err != nil {
		t.Fatal(err)
	}
	k.answers("set pw", ExitOK, "warning: cannot remember the keys")
	k.answers("set pw --strict-keys", ExitConflict, "has a new key")
	k.answers("set pw --strict-keys --accept-key "+k.firstID, ExitOK, "warning: cannot remember the keys")
	k.answers("keys --accept-key "+k.firstID, ExitError, "cannot remember the keys")
}

func TestADamagedFileOfKeysIsNotOverwritten(t *testing.T) {
	k := newKeyHub(t)
	if err := replaceFile(k.file, []byte(`{"hub:7443": {"north`)); err != nil {
		t.Fatal(err)
	}
	k.answers("set pw", ExitOK, "warning: cannot read the known keys")
	k.answers("set pw --strict-keys", ExitError, "Repair or delete the file")
}
