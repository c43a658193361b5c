package inspect

import (
	"net/url"
	"path"
	"regexp"
	"strings"
)

// kind is what a path of Flink gives.
type kind int

const (
	refused kind = iota
	file         // of the web UI itself
	answer       // JSON
	records      // JSON that can have a job's data: only if logs are allowed
	output       // the log of a process, which the agent reads itself
)

// allowed lists every path that the agent sends to Flink. Missing on purpose: what acts although it is a GET (yarn-cancel,
// yarn-stop, thread-dump, flamegraph), and what gives files (jars, profiler, logs by name).
var allowed = []struct {
	kind  kind
	paths *regexp.Regexp
}{
	{file, oneOf(`/`, `/index\.html`, `/[\w-]+(\.[0-9a-f]+)?\.(js|css)`, `/assets(/[\w-][\w.-]*)+\.(js|css|png|svg|ico|json|ttf)`)},
	{answer, oneOf(
		`/config`, `/overview`, `/jobs`, `/jobs/overview`, `/applications/overview`, `/applications/ID(/exceptions)?`,
		`/jobmanager/(config|environment|metrics)`, `/taskmanagers`, `/taskmanagers/TM(/metrics)?`,
		`/jobs/ID(/(config|exceptions|metrics|plan|status|resource-requirements))?`,
		`/jobs/ID/jobmanager/(config|environment)`,
		`/jobs/ID/checkpoints(/config|/details/\d+(/subtasks/ID)?)?`,
		`/jobs/ID/rescales/(config|history|overview|summary|details/[0-9a-f-]+)`,
		`/jobs/ID/vertices/ID(/(backpressure|metrics|subtasks/metrics|subtasktimes|taskmanagers|watermarks))?`,
	)},
	{records, oneOf(`/jobs/ID/accumulators`, `/jobs/ID/vertices/ID(/subtasks)?/accumulators`)},
	{output, oneOf(`/(jobmanager|taskmanagers/TM)/(log|stdout)`)},
}

// parameters are those of a query that are passed on.
var parameters = []string{"get", "agg", "subtasks", "maxExceptions"}

func oneOf(paths ...string) *regexp.Regexp {
	ids := strings.NewReplacer("ID", `[0-9a-f]{32}`, "TM", `\w[\w.:-]*`)
	return regexp.MustCompile(`^(?:` + ids.Replace(strings.Join(paths, "|")) + `)$`)
}

// allow decodes and cleans a path with its query, and looks it up. Flink gets what allow returns, never what was asked.
func allow(asked string) (k kind, clean, query string) {
	u, err := url.ParseRequestURI(asked)
	if err != nil || !strings.HasPrefix(asked, "/") {
		return refused, "", ""
	}
	clean = path.Clean(u.Path)
	kept := url.Values{}
	for _, name := range parameters {
		if value := u.Query().Get(name); value != "" {
			kept.Set(name, value)
		}
	}
	for _, a := range allowed {
		if !a.paths.MatchString(clean) {
			continue
		}
		if len(kept) > 0 && a.kind == answer {
			query = "?" + kept.Encode()
		}
		return a.kind, clean, query
	}
	return refused, "", ""
}
