package minio

import (
	"io"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Files returns the size of each current object below an address such as s3://bucket/prefix, by its whole address. It leaves
// out the markers of directories.
func (s *Server) Files(t *testing.T, directory string) map[string]int64 {
	t.Helper()
	scheme, bucket, prefix := split(strings.TrimSuffix(directory, "/") + "/")
	files := map[string]int64{}
	for object := range s.Client.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		framework.Must(t, object.Err)
		if !strings.HasSuffix(object.Key, "/") {
			files[scheme+"://"+bucket+"/"+object.Key] = object.Size
		}
	}
	return files
}

// Read returns the content of an object.
func (s *Server) Read(t *testing.T, file string) []byte {
	t.Helper()
	_, bucket, key := split(file)
	object, err := s.Client.GetObject(t.Context(), bucket, key, minio.GetObjectOptions{})
	framework.Must(t, err)
	defer object.Close()
	content, err := io.ReadAll(object)
	framework.Must(t, err)
	return content
}

func split(address string) (scheme, bucket, key string) {
	scheme, rest, _ := strings.Cut(address, "://")
	bucket, key, _ = strings.Cut(rest, "/")
	return scheme, bucket, key
}
