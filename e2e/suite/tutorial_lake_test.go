//go:build e2e && !kind

package suite

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// orderRow is a line of a table that starts with an id.
var orderRow = regexp.MustCompile(`(?m)^ *\d+ .*`)

// The reader has the programs of the section Install. Each read of the lake must equal both the page and the database.
func TestTutorialsLake(t *testing.T) {
	shell := newReadersShell(t)
	shell.installForLake(t)
	shell.isolate(t)
	reads := 0
	shell.followPage(t, "tutorial-lake.md", func(t *testing.T, commands, shown string) {
		t.Helper()
		if !strings.Contains(commands, "FROM lake.") {
			shell.follow(t, commands, shown)
			return
		}
		shell.readLake(t, commands, shown)
		reads++
	})
	if reads != 3 {
		t.Errorf("the page reads the lake %d times, and should after the start, the edit and the move", reads)
	}
}

// installForLake gives the reader MinIO, and a mirror with the job's jars.
func (s *readersShell) installForLake(t *testing.T) {
	t.Helper()
	server, err := minio.Binary(t.Context())
	framework.Must(t, err)
	framework.Must(t, os.Symlink(server, filepath.Join(s.home, "minio")))
	plugin, isPinned := plugins.Jar(plugins.For("s3"), flinkVersion)
	if !isPinned {
		t.Fatalf("no plugin for S3 is pinned for Flink %s", flinkVersion)
	}
	_, err = flinkdist.Repository(t.Context(), []connector.Jar{plugin})
	framework.Must(t, err)
	s.env = append(s.env, "PATH="+bin+":"+s.home+":"+os.Getenv("PATH"),
		connector.EnvMirror+"=file://"+repository(t, "postgres-cdc", "paimon"))
}

// isolate makes the reader a user other than root, in a network that has only loopback. So the page's ports are free, and an S3
// client that ignores its endpoint reaches nobody.
func (s *readersShell) isolate(t *testing.T) {
	t.Helper()
	// This process waits for the end of its input, so that neither server outlives a test that fails or is killed.
	const holdNetwork = `ip link set lo up && echo up; read end
cd "$0/lake" && [ -e postgres/postmaster.pid ] || exit 0
kill -QUIT $(head -1 postgres/postmaster.pid); kill $(cat minio.pid)`
	holder := exec.CommandContext(context.WithoutCancel(t.Context()),
		"unshare", "--map-user=nobody", "--map-group=65534", "--net", "--keep-caps", "sh", "-c", holdNetwork, s.home)
	holder.Env = append(os.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin")
	holder.Stderr = os.Stderr
	holder.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	end, endErr := holder.StdinPipe()
	out, outErr := holder.StdoutPipe()
	framework.Must(t, errors.Join(endErr, outErr, holder.Start()))
	t.Cleanup(func() { framework.Must(t, errors.Join(end.Close(), holder.Wait())) })
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "up\n" {
		t.Fatalf("the network namespace has no loopback: %v", err)
	}
	s.wrapper = []string{"nsenter", "--target", strconv.Itoa(holder.Process.Pid), "--user", "--net", "--preserve-credentials"}
	s.env = append(s.env, "AWS_EC2_METADATA_DISABLED=true")
}

// readLake repeats a read that lacks a change, as the page says. No read may fail.
func (s *readersShell) readLake(t *testing.T, commands, shown string) {
	t.Helper()
	database, err := s.run(t.Context(), `psql -XAtF ' ' -P null=NULL -c 'SELECT * FROM orders'`)
	framework.Must(t, err)
	want := parseOrders(database)
	if len(want) == 0 || !slices.Equal(parseOrders(shown), want) {
		t.Fatalf("the page shows\n%sand the database has\n%s", shown, database)
	}
	var out string
	framework.Eventually(t, "the database's rows in the lake", func(context.Context) error {
		out, err = s.run(t.Context(), commands)
		t.Logf("\n%s\n%s", commands, out)
		return framework.Unless(err != nil || slices.Equal(parseOrders(out), want), nil, "it has\n%s", out)
	})
	framework.Must(t, err)
	if header, _, _ := strings.Cut(shown, "\n"); !linesInOrder(header).MatchString(out) {
		t.Errorf("the page shows\n%s", shown)
	}
}

// parseOrders returns the rows of a printed table, sorted and without their layout.
func parseOrders(table string) (rows []string) {
	for _, line := range orderRow.FindAllString(table, -1) {
		rows = append(rows, strings.Join(strings.Fields(line), " "))
	}
	slices.Sort(rows)
	return rows
}
