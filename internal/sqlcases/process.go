package sqlcases

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// machine has what runs a test.
type machine struct {
	java      string
	classPath []string
	version   string   // of Flink
	lacking   []string // libraries that only a cluster can get
}

// jvmFlags make a JVM that starts fast, and that knows nothing of this machine's language and time zone.
var jvmFlags = []string{
	"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:+DisplayVMOutputToStderr", "-Xlog:disable",
	"-Duser.timezone=UTC", "-Duser.language=en", "-Duser.country=US", "-Dfile.encoding=UTF-8",
	"--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.util=ALL-UNNAMED", "--add-opens=java.base/java.time=ALL-UNNAMED",
	"--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
}

// process is a running Cases.java.
type process struct {
	cmd      *exec.Cmd
	dir      string
	requests io.WriteCloser
	answers  *json.Decoder
	said     tail
}

// tail keeps the end of what is written.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	const most = 2000
	*t = append(*t, p...)
	*t = (*t)[max(0, len(*t)-most):]
	return len(p), nil
}

func (m machine) start(ctx context.Context, runner []byte) (_ *process, err error) {
	p := new(process)
	if p.dir, err = os.MkdirTemp("", "waterwheel-test-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			os.RemoveAll(p.dir)
		}
	}()
	jar := filepath.Join(p.dir, "sql.jar")
	if err := os.WriteFile(jar, runner, 0o600); err != nil {
		return nil, err
	}
	classPath := strings.Join(append([]string{jar}, m.classPath...), string(filepath.ListSeparator))
	p.cmd = exec.CommandContext(ctx, m.java, jvmFlags...)
	p.cmd.Args = append(p.cmd.Args, "-Djava.io.tmpdir="+p.dir, "-cp", classPath, "dev.waterwheel.sql.Cases")
	p.cmd.Dir, p.cmd.Stderr = p.dir, &p.said
	if p.requests, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	answers, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.answers = json.NewDecoder(answers)
	return p, p.cmd.Start()
}

func (p *process) ask(ctx context.Context, request, answer any) error {
	err := json.NewEncoder(p.requests).Encode(request)
	if err == nil && p.answers.Decode(answer) == nil {
		return nil
	}
	p.stop()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("the process of Flink ended without an answer (%s): %s", p.cmd.ProcessState, strings.TrimSpace(string(p.said)))
}

// stop may be called twice. The process has nothing to save.
func (p *process) stop() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
	os.RemoveAll(p.dir)
}
