//go:build long

package storage

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	s3 "github.com/waterwheel-io/waterwheel/e2e/framework/kind/storage"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

const (
	bucket       = "state"
	azureAccount = "waterwheel"
	azureHost    = azureAccount + ".blob.localhost"
)

// server is what Flink needs to use one. Each has an endpoint on loopback and static credentials, so no client looks for others.
type server struct {
	root     string
	settings map[string]string
	env      []string
}

func startS3(t *testing.T, scheme string) server {
	t.Helper()
	s, err := s3.Start(t.Context(), s3.Options{Dir: t.TempDir(), Host: "127.0.0.1", Buckets: []string{bucket}})
	check(t, err)
	t.Cleanup(func() { check(t, s.Stop(context.WithoutCancel(t.Context()))) })
	settings := s.Settings()
	settings["s3.endpoint"] = "http://" + startProxy(t, strings.TrimPrefix(s.Endpoint(), "http://"))
	settings["s3.region"], settings["s3.endpoint.region"] = "us-east-1", "us-east-1"
	settings["s3.access-key"], settings["s3.secret-key"] = s.Credentials().AccessKey, s.Credentials().SecretKey
	return server{root: scheme + "://" + bucket, settings: settings, env: []string{"AWS_EC2_METADATA_DISABLED=true"}}
}

// startAzure serves wasb. Azurite lacks the interface of abfs.
func startAzure(t *testing.T) server {
	t.Helper()
	port, secret := freePort(t), []byte(rand.Text())
	key := base64.StdEncoding.EncodeToString(secret)
	startProcess(t, port, []string{"AZURITE_ACCOUNTS=" + azureAccount + ":" + key}, "azurite/node_modules/.bin/azurite-blob",
		"--blobHost", "127.0.0.1", "--blobPort", port, "--inMemoryPersistence", "--disableTelemetry", "--silent", "--loose")
	createContainer(t, port, secret)
	_, proxyPort, err := net.SplitHostPort(startProxy(t, "127.0.0.1:"+port))
	check(t, err)
	authority := azureHost + ":" + proxyPort
	return server{root: "wasb://" + bucket + "@" + authority, settings: map[string]string{"fs.azure.account.key." + authority: key}}
}

// createContainer signs its request by Azure's scheme Shared Key.
func createContainer(t *testing.T, port string, secret []byte) {
	t.Helper()
	const version = "2021-08-06"
	path, date := "/"+azureAccount+"/"+bucket, time.Now().UTC().Format(http.TimeFormat)
	signature := hmac.New(sha256.New, secret)
	fmt.Fprintf(signature, "PUT%sx-ms-date:%s\nx-ms-version:%s\n/%s%s\nrestype:container", strings.Repeat("\n", 12), date, version, azureAccount, path)
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://127.0.0.1:"+port+path+"?restype=container", nil)
	check(t, err)
	req.Header.Set("X-Ms-Date", date)
	req.Header.Set("X-Ms-Version", version)
	req.Header.Set("Authorization", "SharedKey "+azureAccount+":"+base64.StdEncoding.EncodeToString(signature.Sum(nil)))
	resp, err := http.DefaultClient.Do(req)
	check(t, err)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusCreated {
		t.Fatalf("create the container: %s", resp.Status)
	}
}

func startGCS(t *testing.T) server {
	t.Helper()
	port, data := freePort(t), t.TempDir()
	check(t, os.Mkdir(filepath.Join(data, bucket), 0o700))
	proxy := startProxy(t, "127.0.0.1:"+port)
	endpoint := "http://" + proxy
	startProcess(t, port, nil, "../../bin/storage/fake-gcs-server", "-scheme", "http", "-host", "127.0.0.1", "-port", port,
		"-backend", "memory", "-data", data, "-external-url", endpoint, "-public-host", proxy, "-log-level", "error")
	return server{
		root: "gs://" + bucket,
		settings: map[string]string{
			"gs.storage.root.url": endpoint + "/", "gs.project.id": "waterwheel",
			"gs.auth.service.account.enable": "false", "gs.auth.null.enable": "true",
		},
		env: []string{"NO_GCE_CHECK=true", "GOOGLE_CLOUD_PROJECT=waterwheel", "GOOGLE_APPLICATION_CREDENTIALS=" + writeGoogleKey(t, endpoint)},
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
	return writeFile(t, filepath.Join(t.TempDir(), "key.json"), string(account))
}

func freePort(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	_, port, err := net.SplitHostPort(l.Addr().String())
	check(t, err)
	return port
}

// startProcess returns when a server listens at its port. It ends with the test.
func startProcess(t *testing.T, port string, env []string, program string, args ...string) {
	t.Helper()
	var out bytes.Buffer
	cmd := run.Command(t.Context(), program, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), env...), &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatalf("%v. `make test-long PART=storage` fetches it", err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // it is killed
		close(ended)
	}()
	t.Cleanup(func() { <-ended })
	for tick, limit := time.Tick(100*time.Millisecond), time.After(2*time.Minute); ; {
		if conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", "127.0.0.1:"+port); err == nil {
			check(t, conn.Close())
			return
		}
		select {
		case <-ended:
			t.Fatalf("%s has ended: %s", program, &out)
		case <-limit:
			t.Fatalf("%s does not listen at port %s", program, port)
		case <-tick:
		}
	}
}
