package mysql

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/conda"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

// The login with the rights of change capture, and the database that each server has.
const (
	User     = "reader"
	Password = "only-for-tests"
	Database = "shop"
)

const release = "8.0.33"

// Server listens until the test ends.
type Server struct {
	Host, Port string

	bin string
}

// Start creates a server with an empty Database, and waits until it answers. The options are those of mysqld.
func Start(t *testing.T, options ...string) *Server {
	t.Helper()
	bin, err := findPrograms(t.Context())
	framework.Must(t, err)
	s := &Server{bin: bin}
	s.Host, s.Port, err = net.SplitHostPort(framework.FreeAddress(t, "127.0.0.1"))
	framework.Must(t, err)
	common := []string{"--no-defaults", "--user=root", "--datadir=" + filepath.Join(t.TempDir(), "data"), "--innodb-redo-log-capacity=32M"}
	if out, err := s.command(t.Context(), "mysqld", append(common, "--initialize-insecure")...).CombinedOutput(); err != nil {
		t.Fatalf("mysqld --initialize: %v\n%s", err, out)
	}
	// The path of a socket must be short, so it is relative to the data.
	common = append(common, "--bind-address="+s.Host, "--port="+s.Port, "--socket=socket", "--mysqlx=OFF", "--default-time-zone=+00:00")
	running, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	server := s.command(running, "mysqld", append(common, options...)...)
	var log strings.Builder
	server.Stderr = &log
	framework.Must(t, server.Start())
	t.Cleanup(func() {
		stop()
		if err := server.Wait(); t.Failed() {
			t.Logf("mysqld: %v\n%s", err, &log)
		}
	})
	framework.Eventually(t, "MySQL", func(ctx context.Context) error {
		_, err := s.queryIn(ctx, "mysql", "CREATE DATABASE "+Database)
		return err
	})
	s.Run(t, fmt.Sprintf("CREATE USER %[1]s IDENTIFIED BY '%[2]s'; GRANT SELECT, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO %[1]s", User, Password))
	return s
}

// Query runs statements as root in the Database. It returns the rows without a header, and with tabs between their values.
func (s *Server) Query(ctx context.Context, sql string) (string, error) {
	return s.queryIn(ctx, Database, sql)
}

// Run is a Query that must succeed.
func (s *Server) Run(t *testing.T, sql string) string {
	t.Helper()
	out, err := s.Query(t.Context(), sql)
	framework.Must(t, err)
	return out
}

func (s *Server) queryIn(ctx context.Context, database, sql string) (string, error) {
	client := s.command(ctx, "mysql", "--no-defaults", "-BN", "--protocol=TCP", "-h", s.Host, "-P", s.Port, "-u", "root", database)
	client.Stdin = strings.NewReader(sql)
	out, err := client.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("mysql: %w: %s", err, out)
	}
	return string(out), nil
}

func (s *Server) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, name), args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// findPrograms installs the pinned release once for each machine, and returns the directory of its programs.
func findPrograms(ctx context.Context) (string, error) {
	dir, err := filecache.Dir("mysql")
	if err != nil {
		return "", err
	}
	prefix := filepath.Join(dir, release)
	_, err = filecache.Fill(ctx, prefix, func(ctx context.Context, temporary string) error {
		return conda.Install(ctx, temporary, "mysql-server="+release, "mysql-client="+release)
	})
	if errors.Is(err, exec.ErrNotFound) {
		return "", errors.New("MySQL is missing: put micromamba, mamba or conda into PATH")
	}
	return filepath.Join(prefix, "bin"), err
}
