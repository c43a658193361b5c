package cli

import (
	"context"
	"crypto/sha256"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectinprocess"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// backupHub announces the backup "whole", sends some chunks, and ends with an error or none.
type backupHub struct {
	adminv1connect.UnimplementedRecoveryServiceHandler

	chunks []string
	end    error
}

func (h backupHub) CreateBackup(_ context.Context, _ *adminv1.CreateBackupRequest, stream adminv1connect.RecoveryServiceCreateBackupServerStream) error {
	sum := sha256.Sum256([]byte("whole"))
	messages := []adminv1.CreateBackupResponse_builder{{}, {Summary: adminv1.BackupSummary_builder{Size: 5, Sha256: sum[:], Revision: 7}.Build()}}
	for _, c := range h.chunks {
		messages = append(messages, adminv1.CreateBackupResponse_builder{Data: []byte(c)})
	}
	for _, m := range messages {
		if err := stream.Send(m.Build()); err != nil {
			return err
		}
	}
	return h.end
}

func TestABackupReplacesAFileOnlyWhenItIsWhole(t *testing.T) {
	for name, c := range map[string]struct {
		hub        backupHub
		flag       string
		code       int
		says, file string
	}{
		"whole":     {backupHub{chunks: []string{"wh", "ole"}}, "--overwrite", ExitOK, "keys export", "whole"},
		"unasked":   {backupHub{chunks: []string{"whole"}}, "--overwrite=false", ExitUsage, "add --overwrite", "old"},
		"short":     {backupHub{chunks: []string{"wh"}}, "--overwrite", ExitError, "was not written", "old"},
		"long":      {backupHub{chunks: []string{"whole", "!"}}, "--overwrite", ExitError, "was not written", "old"},
		"different": {backupHub{chunks: []string{"whale"}}, "--overwrite", ExitError, "was not written", "old"},
		"broken":    {backupHub{chunks: []string{"wh"}, end: connect.NewError(connect.CodeUnavailable, "going down")}, "--overwrite", ExitUnreachable, "going down", "old"},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "hub.backup")
		if err := os.WriteFile(file, []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
		server := connect.NewServer()
		adminv1connect.RegisterRecoveryServiceHandler(server, c.hub)
		var out strings.Builder
		code := Call(t.Context(), connect.NewClient(connectinprocess.New(server)), nil, &out, "backup", file, c.flag)
		got, _ := os.ReadFile(file)
		left, _ := os.ReadDir(dir)
		if code != c.code || !strings.Contains(out.String(), c.says) || string(got) != c.file || len(left) != 1 {
			t.Errorf("%s: exit %d: %s; the file has %q, the directory %v", name, code, &out, got, left)
		}
	}
}

func TestAHubWithoutTheRecoveryServiceIsTooOld(t *testing.T) {
	older := httptest.NewServer(http.NotFoundHandler())
	defer older.Close()
	client := connect.NewClient(connecthttp.NewTransport(older.Client(), older.URL))
	for _, args := range [][]string{{"backup", filepath.Join(t.TempDir(), "f")}, {"recover"}} {
		var out strings.Builder
		if code := Call(t.Context(), client, nil, &out, args...); code != ExitError || !strings.Contains(out.String(), "too old") {
			t.Errorf("%s: exit %d: %s", args[0], code, &out)
		}
	}
}
