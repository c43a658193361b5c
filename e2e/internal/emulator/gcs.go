package emulator

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
)

// StartGCS starts fake-gcs-server.
func StartGCS(t *testing.T, front Front) Server {
	t.Helper()
	port, data := freePort(t), t.TempDir()
	check(t, os.Mkdir(filepath.Join(data, Bucket), 0o700))
	proxy := Serve(t, Proxy("127.0.0.1:"+port), front)
	endpoint := "http://" + proxy
	startProcess(t, port, nil, "bin/storage/fake-gcs-server", "-scheme", "http", "-host", "127.0.0.1", "-port", port,
		"-backend", "memory", "-data", data, "-external-url", endpoint, "-public-host", proxy, "-log-level", "error")
	return Server{
		Root: "gs://" + Bucket,
		Settings: map[string]string{
			"gs.storage.root.url": endpoint + "/", "gs.project.id": "waterwheel",
			"gs.auth.service.account.enable": "false", "gs.auth.null.enable": "true",
		},
		Env: []string{"NO_GCE_CHECK=true", "GOOGLE_CLOUD_PROJECT=waterwheel", "GOOGLE_APPLICATION_CREDENTIALS=" + writeGoogleKey(t, endpoint)},
	}
}

// writeGoogleKey makes the credentials that the plugin loads at its start. The server asks for none.
func writeGoogleKey(t *testing.T, endpoint string) string {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	check(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	check(t, err)
	account, err := json.Marshal(map[string]string{
		"type": "service_account", "client_id": "1", "client_email": "test@example.org", "token_uri": endpoint + "/token",
		"private_key_id": "1", "private_key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})),
	})
	check(t, err)
	return writeFile(t, "key.json", account)
}
