package emulator

import (
	"context"
	"strings"
	"testing"

	gateway "github.com/waterwheel-io/waterwheel/e2e/framework/kind/storage"
)

// StartS3 starts Versity Gateway. The scheme chooses the plugin: s3, s3a or s3p.
func StartS3(t *testing.T, scheme string, front Front) Server {
	t.Helper()
	s, err := gateway.Start(t.Context(), gateway.Options{Dir: t.TempDir(), Host: "127.0.0.1", Buckets: []string{Bucket}})
	check(t, err)
	t.Cleanup(func() { check(t, s.Stop(context.WithoutCancel(t.Context()))) })
	address := Serve(t, Proxy(strings.TrimPrefix(s.Endpoint(), "http://")), front)
	server := S3At(address, scheme, s.Credentials().AccessKey, s.Credentials().SecretKey)
	server.Settings["s3.directory.marker.retention"] = s.Settings()["s3.directory.marker.retention"]
	return server
}

// S3At describes any server for S3 at a host and port.
func S3At(address, scheme, accessKey, secretKey string) Server {
	return Server{
		Root: scheme + "://" + Bucket,
		Settings: map[string]string{
			"s3.endpoint": "http://" + address, "s3.path.style.access": "true", "s3.region": "us-east-1", "s3.endpoint.region": "us-east-1",
			"s3.access-key": accessKey, "s3.secret-key": secretKey,
		},
		Env: []string{"AWS_EC2_METADATA_DISABLED=true"},
	}
}
