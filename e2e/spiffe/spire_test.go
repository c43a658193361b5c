//go:build long

package spiffe_test

import (
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
)

var spireDir = flag.String("spire", "../../bin/spire", "directory with spire-server and spire-agent")

func TestSPIRE(t *testing.T) {
	vendor, customer := newSPIRE(t, "vendor.test"), newSPIRE(t, "customer.test")
	vendor.trust(customer)
	customer.trust(vendor)
	life(t, vendor, customer)
}

const serverConfig = `
server {
  bind_address = "127.0.0.1"
  bind_port = %[3]d
  socket_path = "%[1]s/server.sock"
  trust_domain = "%[2]s"
  data_dir = "%[1]s/server"
}
plugins {
  DataStore "sql" { plugin_data { database_type = "sqlite3" connection_string = "%[1]s/server.db" } }
  KeyManager "memory" { plugin_data {} }
  NodeAttestor "join_token" { plugin_data {} }
}`

const agentConfig = `
agent {
  server_address = "127.0.0.1"
  server_port = %[3]d
  socket_path = "%[1]s/api.sock"
  trust_domain = "%[2]s"
  trust_bundle_path = "%[1]s/bundle.pem"
  data_dir = "%[1]s/agent"
  join_token = "%[4]s"
}
plugins {
  KeyManager "disk" { plugin_data { directory = "%[1]s/agent" } }
  NodeAttestor "join_token" { plugin_data {} }
  WorkloadAttestor "unix" { plugin_data {} }
}`

// spire is a SPIRE server and one SPIRE agent, on loopback.
type spire struct {
	t           *testing.T
	dir, domain string
	other       string // the trust domain that it federates with
	stop        func() // ends the agent
}

func newSPIRE(t *testing.T, domain string) *spire {
	t.Helper()
	s := &spire{t: t, domain: domain}
	var err error
	s.dir, err = os.MkdirTemp("", "ww") //nolint:usetesting // the path of a socket has at most 107 bytes
	s.must(err)
	t.Cleanup(func() { s.must(os.RemoveAll(s.dir)) })
	free, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	port := free.Addr().(*net.TCPAddr).Port
	s.must(free.Close())

	s.write("server.conf", fmt.Sprintf(serverConfig, s.dir, domain, port))
	s.run("server")
	s.must(sim.Until(t.Context(), patient, func() bool { return s.command("healthcheck").Run() == nil }))
	s.write("bundle.pem", s.server("bundle", "show"))
	token := regexp.MustCompile(`Token: (\S+)`).FindStringSubmatch(s.server("token", "generate", "-spiffeID", s.node()))[1]
	s.write("agent.conf", fmt.Sprintf(agentConfig, s.dir, domain, port, token))
	s.Start()
	return s
}

func (s *spire) node() string   { return "spiffe://" + s.domain + "/node" }
func (s *spire) Socket() string { return "unix://" + s.dir + "/api.sock" }
func (s *spire) Stop()          { s.stop() }
func (s *spire) Renew()         {} // it does after half of a minute

func (s *spire) Start() {
	s.stop = s.run("agent")
	s.must(sim.Until(s.t.Context(), patient, func() bool {
		return exec.CommandContext(s.t.Context(), filepath.Join(*spireDir, "spire-agent"), "healthcheck", "-socketPath", s.dir+"/api.sock").Run() == nil
	}))
}

func (s *spire) Register(id string) {
	s.server("entry", "create", "-spiffeID", id, "-parentID", s.node(), "-selector", fmt.Sprintf("unix:uid:%d", os.Getuid()),
		"-x509SVIDTTL", "60", "-federatesWith", s.other)
}

func (s *spire) trust(other *spire) {
	s.other = "spiffe://" + other.domain
	s.write("other.json", other.server("bundle", "show", "-format", "spiffe"))
	s.server("bundle", "set", "-format", "spiffe", "-id", s.other, "-path", filepath.Join(s.dir, "other.json"))
}

// run starts the server or the agent, until the end of the test or a call of stop.
func (s *spire) run(which string) (stop func()) {
	log := new(logs)
	cmd := exec.CommandContext(s.t.Context(), filepath.Join(*spireDir, "spire-"+which), "run", "-config", filepath.Join(s.dir, which+".conf"))
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	s.must(cmd.Start())
	stop = func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended
		_ = cmd.Wait()
	}
	s.t.Cleanup(func() {
		if stop(); s.t.Failed() {
			s.t.Logf("spire-%s of %s:\n%s", which, s.domain, log)
		}
	})
	return stop
}

func (s *spire) command(args ...string) *exec.Cmd {
	return exec.CommandContext(s.t.Context(), filepath.Join(*spireDir, "spire-server"), append(args, "-socketPath", s.dir+"/server.sock")...)
}

func (s *spire) server(args ...string) string {
	s.t.Helper()
	out, err := s.command(args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("spire-server %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

func (s *spire) write(name, text string) {
	s.t.Helper()
	s.must(os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))
}

func (s *spire) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
