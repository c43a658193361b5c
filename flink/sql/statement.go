package sql

import (
	"cmp"
	"slices"
	"strings"
)

// refused are statements by their first words, and what to do instead.
var refused = []struct{ words, remedy string }{
	{"SOURCE", "SOURCE is a command of Flink's SQL client: write the statements here"},
	{"STOP JOB", "use `waterwheel delete job`"},
	{"CREATE MATERIALIZED TABLE", "it needs Flink's SQL gateway: write CREATE TABLE, then INSERT INTO it"},
	{"CREATE OR ALTER MATERIALIZED TABLE", "it needs Flink's SQL gateway: write CREATE TABLE, then INSERT INTO it"},
	{"ALTER MATERIALIZED TABLE", "it needs Flink's SQL gateway: use a table"},
	{"EXECUTE PLAN", "compiled plans are not supported: write the INSERT"},
	{"COMPILE", "compiled plans are not supported: write the INSERT"},
	{"UPDATE", once},
	{"DELETE", once},
	{"TRUNCATE", once},
	{"CALL", once},
	{"ANALYZE", once},
}

const once = "a job runs only INSERT and statements that define its tables: run it in Flink's SQL client"

// running are the first words of statements that run before the job.
var running = []string{"CREATE", "DROP", "ALTER", "USE", "LOAD", "UNLOAD", "ADD", "REMOVE", "REPLACE"}

// The first words of statements that only show something in Flink's SQL client.
var (
	queries = []string{"SELECT", "WITH", "VALUES", "TABLE", "("}
	showing = []string{"SHOW", "DESCRIBE", "DESC", "EXPLAIN", "HELP", "CLEAR"}
)

// statement adds a step. s has no comments.
func (p *parsing) statement(s []token) {
	if p.quit {
		if len(s) > 0 {
			p.fault(s[0], "Flink's SQL client runs nothing after QUIT or EXIT: remove one of the two statements")
		}
		return
	}
	if s = p.inSet(s); len(s) == 0 {
		return
	}
	if p.begins(s, "EXECUTE INSERT") {
		s = s[1:]
	}
	first := p.word(s[0])
	if first != "SET" {
		p.literals(s)
	}
	for _, r := range refused {
		if p.begins(s, r.words) {
			p.fault(s[0], "%s", r.remedy)
			return
		}
	}
	switch {
	case first == "INSERT", (first == "CREATE" || first == "REPLACE") && p.fromQuery(s):
		p.filled = true
		p.step(Insert, s)
	case p.set != nil:
		p.fault(s[0], "only INSERT can be in a statement set: write it before, or write END; first")
	case slices.Contains(queries, first), slices.Contains(showing, first), first == "SET" && len(s) == 1:
		p.skip(s)
	case (first == "QUIT" || first == "EXIT") && len(s) == 1:
		p.quit = true
	case first == "SET":
		p.option(s)
	case first == "RESET":
		p.reset(s)
	case slices.Contains(running, first):
		p.step(Run, s)
	case first == "#":
		p.fault(s[0], "# begins no comment in SQL: write --")
	case s[0].kind == literal: // it can be a secret
		p.fault(s[0], "a text in quotes begins no statement of SQL")
	default:
		p.fault(s[0], "%q begins no statement of SQL", p.raw(s[0]))
	}
}

// skip leaves out a statement that only shows something. Flink never sees it, so no other statement may hide in it.
func (p *parsing) skip(s []token) {
	what := p.word(s[0])
	for i := 1; i < len(s) && what != "EXPLAIN"; i++ {
		if w := p.word(s[i]); slices.Contains([]string{"INSERT", "CREATE", "DROP", "ALTER", "SET", "USE"}, w) && p.word(s[i-1]) != "SHOW" {
			p.fault(s[i], "%s must begin its statement: write ; before it, or move it to the front", w)
			return
		}
	}
	if slices.Contains(queries, what) {
		what, p.query = "the query", cmp.Or(p.query, &s[0])
		p.Queries = p.withStep(p.Queries, Show, s)
	}
	p.Notes = append(p.Notes, Fault{Position: p.places.at(s[0].start), Remedy: what + " is skipped: a job has no screen to show its result"})
}

func (p *parsing) step(do string, s []token) { p.Steps = p.withStep(p.Steps, do, s) }

func (p *parsing) withStep(steps []Step, do string, s []token) []Step {
	if s[len(s)-1].open {
		return steps
	}
	step := Step{Position: p.places.at(s[0].start), Do: do, Parts: p.statementParts(s), source: p.text[s[0].start:s[len(s)-1].end]}
	if p.set != nil {
		step.InSet = p.sets
	}
	return append(steps, step)
}

// inSet takes away what only puts several statements together. All INSERTs are together.
func (p *parsing) inSet(s []token) []token {
	for _, opening := range []string{"EXECUTE STATEMENT SET BEGIN", "BEGIN STATEMENT SET"} {
		if !p.begins(s, opening) {
			continue
		}
		if p.set != nil {
			p.fault(s[0], "a statement set cannot be in another one: write END; before")
		}
		p.set, p.filled = &s[0], false
		p.sets++
		s = s[len(strings.Fields(opening)):]
	}
	if len(s) == 1 && p.begins(s, "END") {
		switch {
		case p.set == nil:
			p.fault(s[0], "END ends nothing: write EXECUTE STATEMENT SET BEGIN before the first INSERT")
		case !p.filled:
			p.fault(*p.set, "this statement set has no INSERT")
		}
		p.set = nil
		return nil
	}
	return s
}

// end is what can be said after the last statement.
func (p *parsing) end() {
	if p.set != nil {
		p.fault(*p.set, "this statement set has no end: write END; after its last INSERT")
	}
	switch {
	case len(p.Faults) > 0 || slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Do == Insert }):
	case p.query != nil:
		p.fault(*p.query, "SELECT shows its rows to nobody here: write INSERT INTO a table SELECT …, or see its rows with `waterwheel try`")
	default:
		p.fault(token{}, "has no INSERT, so there is nothing to run: write INSERT INTO a table SELECT …")
	}
}

// fromQuery reports whether a statement makes a table and fills it: AS outside of all parentheses.
func (p *parsing) fromQuery(s []token) bool {
	depth := 0
	table := false
	for i, t := range s {
		switch w := p.word(t); {
		case w == "(":
			depth++
		case w == ")":
			depth--
		case w == "TABLE" && i <= 4:
			table = true
		case w == "VIEW" && !table, w == "FUNCTION" && !table, w == "MODEL" && !table:
			return false
		case w == "AS" && depth == 0 && table && !p.hiveClause(s[i-1:]):
			return true
		}
	}
	return false
}

// hiveClause reports whether a word and the AS after it begin STORED AS or NULL DEFINED AS. A table can have such a name too.
func (p *parsing) hiveClause(s []token) bool {
	return len(s) > 2 && (p.begins(s, "STORED") || p.begins(s, "DEFINED")) && !slices.Contains(queries, p.word(s[2]))
}

// word is a token in upper case; empty: it is in quotes.
func (p *parsing) word(t token) string {
	if t.kind != word && t.kind != symbol {
		return ""
	}
	return strings.ToUpper(p.text[t.start:t.end])
}

func (p *parsing) begins(s []token, words string) bool {
	all := strings.Fields(words)
	if len(s) < len(all) {
		return false
	}
	for i, w := range all {
		if p.word(s[i]) != w {
			return false
		}
	}
	return true
}
