package emulator

import (
	"crypto/rand"
	"encoding/base64"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/internal/adls"
)

// The account on Azure, and its names for wasb and abfs.
const (
	Account      = "waterwheel"
	BlobHost     = Account + ".blob.localhost"
	DataLakeHost = Account + ".dfs.localhost"
)

// StartDataLake serves abfs with a mock. Unless that has its own hook, it admits only the account's key.
func StartDataLake(t *testing.T, mock *adls.Server, front Front) Server {
	t.Helper()
	secret := []byte(rand.Text())
	if mock.Admits == nil {
		mock.Admits = func(r *http.Request) bool { return r.Header.Get("Authorization") == adls.SharedKey(r, Account, secret) }
	}
	server := azureAt(t, "abfs", DataLakeHost, Serve(t, mock, front), secret)
	server.Settings["fs.azure.always.use.https"] = "false"
	return server
}

// StartBlobs serves wasb with Azurite.
func StartBlobs(t *testing.T, front Front) Server {
	t.Helper()
	port, secret := freePort(t), []byte(rand.Text())
	startProcess(t, port, []string{"AZURITE_ACCOUNTS=" + Account + ":" + base64.StdEncoding.EncodeToString(secret)},
		"e2e/storage/azurite/node_modules/.bin/azurite-blob",
		"--blobHost", "127.0.0.1", "--blobPort", port, "--inMemoryPersistence", "--disableTelemetry", "--silent", "--loose")
	createContainer(t, port, secret)
	proxy := Proxy("127.0.0.1:" + port)
	lowering := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		lowerMetadata(r.Header)
		proxy.ServeHTTP(metadataWriter{w}, r)
	})
	return azureAt(t, "wasb", BlobHost, Serve(t, lowering, front), secret)
}

func azureAt(t *testing.T, scheme, host, address string, secret []byte) Server {
	t.Helper()
	_, port, err := net.SplitHostPort(address)
	check(t, err)
	authority := host + ":" + port
	return Server{
		Root:     scheme + "://" + Bucket + "@" + authority,
		Settings: map[string]string{"fs.azure.account.key." + authority: base64.StdEncoding.EncodeToString(secret)},
	}
}

func createContainer(t *testing.T, port string, secret []byte) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://127.0.0.1:"+port+"/"+Account+"/"+Bucket+"?restype=container", nil)
	check(t, err)
	req.Header.Set("X-Ms-Date", time.Now().UTC().Format(http.TimeFormat))
	req.Header.Set("X-Ms-Version", "2021-08-06")
	req.Header.Set("Authorization", adls.SharedKey(req, Account, secret))
	resp, err := http.DefaultClient.Do(req)
	check(t, err)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusCreated {
		t.Fatalf("create the container: %s", resp.Status)
	}
}

// lowerMetadata undoes the capitals that Go gives to names of headers: Azure's client finds metadata only without them.
func lowerMetadata(header http.Header) {
	for name, values := range header {
		if strings.HasPrefix(name, "X-Ms-Meta-") {
			delete(header, name)
			header[strings.ToLower(name)] = values
		}
	}
}

type metadataWriter struct{ http.ResponseWriter }

func (w metadataWriter) WriteHeader(status int) {
	lowerMetadata(w.Header())
	w.ResponseWriter.WriteHeader(status)
}
