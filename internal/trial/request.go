package trial

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Limits of one try.
const (
	DefaultRows = 100 // of each table
	MaxRows     = 1000
	DefaultTime = 30 * time.Second
	MaxTime     = 5 * time.Minute

	MaxQueryBytes = 32 << 10
	MaxHeldBytes  = 384 << 10 // of all tables together; they travel in one message
	MaxSentBytes  = 64 << 20  // of all messages
)

// Request is what somebody wants to see.
type Request struct {
	SQL     string // the statements of the job
	Query   string // runs in place of their INSERTs and queries; empty: none
	Sources bool   // show the tables that are read
	Rows    int32
	Time    time.Duration
}

// Faults are those that flink.Validate does not find in Whole.
func (r Request) Faults() (faults []flink.Fault) {
	add := func(field, value, remedy string) {
		faults = append(faults, flink.Fault{Field: field, Value: value, Remedy: remedy})
	}
	if r.SQL == "" {
		add("spec.sql", "", "is required: only SQL can be tried. For a jar or Python use `waterwheel diff --check`")
	}
	if r.Rows < 1 || r.Rows > MaxRows {
		add("rows", fmt.Sprint(r.Rows), fmt.Sprintf("must be between 1 and %d", MaxRows))
	}
	if r.Time < time.Second || r.Time > MaxTime {
		add("time", r.Time.String(), fmt.Sprintf("must be between 1s and %.0fm", MaxTime.Minutes()))
	}
	if len(r.Query) > MaxQueryBytes {
		add("query", fmt.Sprintf("%d bytes", len(r.Query)), fmt.Sprintf("must have at most %d bytes", MaxQueryBytes))
	} else if query := sql.Parse(r.Query); r.Query != "" && (len(query.Steps) > 0 || len(query.Queries) != 1) {
		add("query", "", "line 1, column 1: must be one SELECT. Write other statements into spec.sql")
	}
	return faults
}

// firstLineOfQuery is in text.
func (r Request) firstLineOfQuery() int { return strings.Count(r.SQL, "\n") + 3 }

func (r Request) text() string {
	if r.Query == "" {
		return r.SQL
	}
	return r.SQL + "\n;\n" + r.Query
}

// Whole is a spec with all statements of the try, to be validated and held to the owner's policy as that of a job is. A script with
// only queries gets an INSERT for that.
func (r Request) Whole(spec flink.Spec) flink.Spec {
	spec.SQL = r.text()
	script := sql.Parse(spec.SQL)
	if len(script.Queries) > 0 && !slices.ContainsFunc(script.Steps, func(s sql.Step) bool { return s.Do == sql.Insert }) {
		spec.SQL += "\n;\nINSERT INTO nothing VALUES (1)"
	}
	return spec
}

// ownOptions are those that a try sets by itself.
var ownOptions = regexp.MustCompile(`^(execution\.checkpointing\.|restart-strategy|pipeline\.operator-chaining)`)

// Script is what the runner takes.
func (r Request) Script() sql.Script {
	steps := slices.Concat(flink.SQLSteps(r.text()), sql.Parse(r.text()).Queries)
	slices.SortStableFunc(steps, func(a, b sql.Step) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	return sql.Script{Steps: slices.DeleteFunc(steps, func(s sql.Step) bool {
		isReplaced := r.Query != "" && s.Line < r.firstLineOfQuery() && (s.Do == sql.Insert || s.Do == sql.Show)
		return isReplaced || s.Do == sql.Set && ownOptions.MatchString(s.Key)
	})}
}

// Line is that of a statement in spec.sql; 0: the statement is the query.
func (r Request) Line(inScript int32) int32 {
	if r.Query != "" && int(inScript) >= r.firstLineOfQuery() {
		return 0
	}
	return inScript
}

var (
	position = regexp.MustCompile(`^line (\d+)(, column .*)`)
	inText   = regexp.MustCompile(`spec\.sql: (line \d+, column \d+: .*)`)
)

// Locate moves a fault of Whole to the query, if it is there.
func (r Request) Locate(f flink.Fault) flink.Fault {
	m := position.FindStringSubmatch(f.Remedy)
	if f.Field != "spec.sql" || m == nil || r.Query == "" {
		return f
	}
	if line, _ := strconv.Atoi(m[1]); line >= r.firstLineOfQuery() {
		f.Field, f.Remedy = "query", fmt.Sprintf("line %d%s", line-r.firstLineOfQuery()+1, m[2])
	}
	return f
}

// FaultIn reads the wrong statement out of a failure of the runner.
func (r Request) FaultIn(failure string) (_ flink.Fault, ok bool) {
	m := inText.FindStringSubmatch(failure)
	if m == nil {
		return flink.Fault{}, false
	}
	return r.Locate(flink.Fault{Field: "spec.sql", Remedy: m[1]}), true
}
