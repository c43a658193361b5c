//go:build long

package minio

import (
	"maps"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestAStopLosesNothing(t *testing.T) {
	s := Start(t, "127.0.0.1", "state")
	_, err := s.Client.PutObject(t.Context(), "state", "job/file", strings.NewReader("rows"), 4, minio.PutObjectOptions{})
	framework.Must(t, err)
	s.Stop()
	s.Resume(t)
	if files := s.Files(t, "s3://state/job"); !maps.Equal(files, map[string]int64{"s3://state/job/file": 4}) {
		t.Errorf("the bucket has %v", files)
	}
	if content := string(s.Read(t, "s3://state/job/file")); content != "rows" {
		t.Errorf("the file has %q", content)
	}
}
