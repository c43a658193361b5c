package postgres

import (
	"context"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The login and the database of each server, and the variable from which jobs read the password.
const (
	User             = "postgres"
	Password         = "only-for-tests"
	PasswordVariable = "POSTGRES_PASSWORD"
	Database         = "postgres"
)

// nobody runs the server if the test runs as root, which PostgreSQL refuses.
const nobody = 65534

// Server listens until the test ends.
type Server struct {
	Host, Port string

	bin, dir  string
	stop      func()
	databases atomic.Int64
}

// Start creates an empty server on loopback and waits until it answers.
func Start(t *testing.T) *Server {
	t.Helper()
	return StartAt(t, "127.0.0.1")
}

// StartAt is Start at another address of this machine.
func StartAt(t *testing.T, host string) *Server {
	t.Helper()
	dir, err := os.MkdirTemp("", "waterwheel-postgres-") //nolint:usetesting // another user must reach it
	framework.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	s := &Server{bin: programs(t), dir: dir}
	s.Host, s.Port, err = net.SplitHostPort(framework.FreeAddress(t, host))
	framework.Must(t, err)
	password := filepath.Join(dir, "password")
	framework.Must(t, os.WriteFile(password, []byte(Password), 0o600))
	if os.Geteuid() == 0 {
		framework.Must(t, os.Chown(password, nobody, nobody))
		framework.Must(t, os.Chown(dir, nobody, nobody))
	}
	initdb := s.command(t.Context(), "initdb", "-D", "data", "-U", User, "--pwfile", password, "-A", "scram-sha-256", "-E", "UTF8", "--no-sync")
	if out, err := initdb.CombinedOutput(); err != nil {
		t.Fatalf("initdb: %v\n%s", err, out)
	}
	framework.Must(t, os.WriteFile(filepath.Join(dir, "data", "pg_hba.conf"), []byte("host all,replication all all scram-sha-256\n"), 0o600))
	s.run(t)
	return s
}

// Stop ends the server as a crash does, until start is called.
func (s *Server) Stop(t *testing.T) (start func()) {
	t.Helper()
	s.stop()
	return func() { s.run(t) }
}

// NewDatabase creates an empty database and returns its URL.
func (s *Server) NewDatabase(ctx context.Context) (string, error) {
	name := fmt.Sprintf("test%d", s.databases.Add(1))
	_, err := s.Query(ctx, "CREATE DATABASE "+name)
	return fmt.Sprintf("postgres://%s:%s@%s/%s", User, Password, net.JoinHostPort(s.Host, s.Port), name), err
}

func (s *Server) run(t *testing.T) {
	t.Helper()
	var log strings.Builder
	running, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	server := s.command(running, "postgres", "-D", "data", "-h", s.Host, "-p", s.Port, "-k", "", "-c", "wal_level=logical", "-c", "fsync=off")
	server.Stderr, server.Cancel = &log, func() error { return server.Process.Signal(syscall.SIGQUIT) }
	s.stop = framework.Undo(t, func() {
		stop()
		if err := server.Wait(); t.Failed() {
			t.Logf("postgres: %v\n%s", err, &log)
		}
	})
	framework.Must(t, server.Start())
	framework.Eventually(t, "PostgreSQL", func(ctx context.Context) error {
		_, err := s.Query(ctx, "SELECT 1")
		return err
	})
}

// programs finds their directory. Debian keeps it out of PATH.
func programs(t *testing.T) string {
	t.Helper()
	if found, _ := fs.Glob(os.DirFS("/"), "usr/lib/postgresql/*/bin/initdb"); len(found) > 0 { // the pattern is valid
		return filepath.Dir("/" + found[len(found)-1])
	}
	initdb, err := exec.LookPath("initdb")
	if err != nil {
		t.Fatalf("%v: install the PostgreSQL server (Debian, Ubuntu: apt-get install postgresql)", err)
	}
	return filepath.Dir(initdb)
}

func (s *Server) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, name), args...)
	cmd.Dir, cmd.Env = s.dir, []string{"LC_ALL=C", "PGPASSWORD=" + Password}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Geteuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return cmd
}

// Query runs statements in one transaction, and returns the rows as CSV without a header.
func (s *Server) Query(ctx context.Context, sql string) (string, error) {
	return s.QueryIn(ctx, Database, sql)
}

// QueryIn is Query in another database.
func (s *Server) QueryIn(ctx context.Context, database, sql string) (string, error) {
	out, err := s.command(ctx, "psql", "-Xqt", "--csv", "-h", s.Host, "-p", s.Port, "-U", User, "-d", database, "-c", sql).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("psql: %w: %s", err, out)
	}
	return string(out), nil
}

// Run is a Query that must succeed.
func (s *Server) Run(t *testing.T, sql string) string {
	t.Helper()
	out, err := s.Query(t.Context(), sql)
	framework.Must(t, err)
	return out
}
