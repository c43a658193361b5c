package cli

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"os"
	"strings"
	"testing"
)

// inDirWithKeys goes to a directory with cosign.key, and with both.pem, which has the public key and then the private one.
func inDirWithKeys(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	der, err := x509.MarshalPKIXPublicKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public())
	if err != nil {
		t.Fatal(err)
	}
	private := pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED SIGSTORE PRIVATE KEY", Bytes: []byte("secret")})
	both := append(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}), private...)
	for name, text := range map[string][]byte{"cosign.key": private, "both.pem": both} {
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnInvitationForFluxKeepsSecretsOutOfGit(t *testing.T) {
	inDirWithKeys(t)
	got := (&fakeHub{}).do(t.Context(), "", strings.Fields("cluster invite eu-1 --flux early --chart oci://r.example/agent --public-key both.pem")...)
	if got.code != ExitOK || !strings.Contains(got.err, "--from-literal=token=t0ken") {
		t.Fatalf("exit %d: %s", got.code, got.err)
	}
	for text, want := range map[string]bool{"kind: HelmRelease": true, "tag: early": true, "BEGIN PUBLIC KEY": true, "t0ken": false, "PRIVATE": false} {
		if strings.Contains(got.out, text) != want {
			t.Errorf("has %q: want %t\n%s", text, want, got.out)
		}
	}
}

func TestWrongFlagsForFluxAreRefused(t *testing.T) {
	inDirWithKeys(t)
	const follow = "--flux stable --chart oci://r.example:5000/agent"
	for flags, want := range map[string]string{
		"--flux beta":                       `--flux "beta": must be early or stable`,
		"--flux=":                           "must be early or stable",
		"--flux stable":                     "needs the published chart",
		"--public-key both.pem":             "needs --flux",
		follow:                              "needs --public-key",
		follow + ":1.0.0":                   "without a tag",
		follow + " -o json":                 "leave out --output",
		follow + " --public-key gone.pub":   "gone.pub",
		follow + " --public-key cosign.key": "must be a public key",
	} {
		got := (&fakeHub{}).do(t.Context(), "", strings.Fields("cluster invite eu-1 "+flags)...)
		if got.code != ExitUsage || got.out != "" || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit %d, %q; want %q", flags, got.code, got.err, want)
		}
	}
}
