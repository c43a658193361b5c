package emulator

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// StartGCS starts fake-gcs-server.
func StartGCS(t *testing.T, front Front) Server {
	t.Helper()
	port, data := freePort(t), t.TempDir()
	check(t, os.Mkdir(filepath.Join(data, Bucket), 0o700))
	storage := Proxy("127.0.0.1:" + port)
	proxy := Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/token" {
			r.URL.Path = "/" + strings.TrimLeft(r.URL.Path, "/") // The client of a file sink doubles the slash of the root.
			storage.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"access_token": "any", "token_type": "Bearer", "expires_in": 3600}`) // The client may have gone.
	}), front)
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

// writeGoogleKey makes the credentials that the plugin loads at its start. A file sink gets a token with them, which the server ignores.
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
