package process

import (
	"os"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	statements "github.com/waterwheel-io/waterwheel/flink/sql"
)

// statementVariables are those of the agent's environment that the SQL of a job refers to, as its settings can. Variables of
// the job itself come first.
func statementVariables(s flink.Spec) []string {
	var env []string
	for _, name := range statements.Parse(s.SQL).Variables() {
		value, ok := os.LookupEnv(name)
		if ok && name != flink.EnvTerm && !slices.ContainsFunc(s.Env, func(v flink.Variable) bool { return v.Name == name }) {
			env = append(env, name+"="+value)
		}
	}
	return env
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
