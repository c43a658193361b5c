package postgres

import (
	"context"
	"net"
	"os"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// StartSynchronousStandby copies the server, and returns when each commit waits for the copy.
func (s *Server) StartSynchronousStandby(t *testing.T) *Server {
	t.Helper()
	standby := &Server{bin: s.bin, dir: s.dir + "-standby"}
	var err error
	standby.Host, standby.Port, err = net.SplitHostPort(framework.FreeAddress(t, s.Host))
	framework.Must(t, err)
	framework.Must(t, os.Mkdir(standby.dir, 0o700))
	t.Cleanup(func() { os.RemoveAll(standby.dir) })
	if os.Geteuid() == 0 {
		framework.Must(t, os.Chown(standby.dir, nobody, nobody))
	}
	backup := standby.command(t.Context(), "pg_basebackup", "-D", "data", "-h", s.Host, "-p", s.Port, "-U", User, "-R", "-c", "fast", "--no-sync")
	if out, err := backup.CombinedOutput(); err != nil {
		t.Fatalf("pg_basebackup: %v\n%s", err, out)
	}
	standby.run(t)
	s.Set(t, "synchronous_standby_names", "*")
	framework.Eventually(t, "a synchronous standby", func(ctx context.Context) error {
		state, err := s.Query(ctx, "SELECT sync_state FROM pg_stat_replication")
		return framework.Unless(state == "sync\n", err, "it is %q", state)
	})
	return standby
}

// Set changes a setting of the running server.
func (s *Server) Set(t *testing.T, name, value string) {
	t.Helper()
	s.Run(t, "ALTER SYSTEM SET "+name+" = '"+value+"'")
	s.Run(t, "SELECT pg_reload_conf()")
}

// FailOverTo ends the server as a crash does, and promotes a stopped standby at its address.
func (s *Server) FailOverTo(t *testing.T, standby *Server) {
	t.Helper()
	s.stop()
	standby.Port = s.Port
	standby.run(t)
	standby.Run(t, "SELECT pg_promote()")
}
