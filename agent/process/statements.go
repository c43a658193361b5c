package process

import (
	"os"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	statements "github.com/waterwheel-io/waterwheel/flink/sql"
)

// statementVariables are those of the agent's environment that the SQL or the filled files of a job refer to, as its
// settings can.
func statementVariables(s flink.Spec) []string {
	names := append(statements.Parse(s.SQL).Variables(), s.FilledVariables()...)
	return inherited(s, slices.DeleteFunc(names, func(name string) bool { return name == flink.EnvTerm }))
}

// offerVariables gives them to a job in a shared Flink, whose environment is fixed already. They may be secrets, so the job's
// settings, which Flink shows, only name a file.
func (e *ensuring) offerVariables(seat flink.Seat) error {
	env := statementVariables(e.launch.Spec)
	if len(env) == 0 {
		return nil
	}
	file := e.dir.path("variables")
	seat.Settings["waterwheel.variables"] = file
	return os.WriteFile(file, []byte(strings.Join(env, "\x00")), 0o600)
}
