package sql

import (
	"slices"
	"strings"
)

// refused are statements by their first words, and what to do instead.
var refused = []struct{ words, remedy string }{
	{"SELECT", "SELECT shows its rows to nobody here: write INSERT INTO a table SELECT …"},
	{"WITH", "a query shows its rows to nobody here: write INSERT INTO a table WITH … SELECT …"},
	{"VALUES", "VALUES shows its rows to nobody here: write INSERT INTO a table VALUES …"},
	{"SHOW", "SHOW prints to nobody here: remove it"},
	{"DESCRIBE", "DESCRIBE prints to nobody here: remove it"},
	{"DESC", "DESC prints to nobody here: remove it"},
	{"EXPLAIN", "EXPLAIN prints to nobody here: remove it"},
	{"HELP", "HELP is a command of Flink's SQL client: remove it"},
	{"CLEAR", "CLEAR is a command of Flink's SQL client: remove it"},
	{"QUIT", "QUIT is a command of Flink's SQL client: remove it"},
	{"EXIT", "EXIT is a command of Flink's SQL client: remove it"},
	{"SOURCE", "SOURCE is a command of Flink's SQL client: write the statements here"},
	{"RESET", "RESET is not supported: remove it, and the SET before it"},
	{"STOP JOB", "use `waterwheel delete job`"},
	{"CREATE MATERIALIZED TABLE", "it needs Flink's SQL gateway: write CREATE TABLE, then INSERT INTO it"},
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

// statement adds a step. s has no comments.
func (p *parsing) statement(s []token) {
	s = p.inSet(s)
	if len(s) == 0 {
		return
	}
	if p.begins(s, "EXECUTE INSERT") {
		s = s[1:]
	}
	first := p.word(s[0])
	switch {
	case p.begins(s, "INSERT"):
		p.filled = true
		p.step(Insert, s)
		return
	case p.set != nil:
		p.fault(s[0], "only INSERT can be in a statement set: write it before, or write END; first")
		return
	case first == "(":
		first = "SELECT"
	case first == "SET":
		p.option(s)
		return
	}
	for _, r := range refused {
		if r.words == first || p.begins(s, r.words) {
			p.fault(s[0], "%s", r.remedy)
			return
		}
	}
	switch {
	case !slices.Contains(running, first):
		p.fault(s[0], "%q begins no statement of SQL", p.text[s[0].start:s[0].end])
	case p.fromQuery(s):
		p.fault(s[0], "a table from a query exists already at the second start: write CREATE TABLE with its columns, then INSERT INTO it")
	default:
		p.step(Run, s)
	}
}

func (p *parsing) step(do string, s []token) {
	if s[len(s)-1].open {
		return
	}
	step := Step{Position: p.places.at(s[0].start), Do: do, Parts: p.statementParts(s)}
	if p.set != nil {
		step.InSet = p.sets
	}
	p.Steps = append(p.Steps, step)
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
	inserts := slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Do == Insert })
	if !inserts && len(p.Faults) == 0 {
		p.Faults = append(p.Faults, Fault{Position: Position{1, 1}, Remedy: "has no INSERT, so there is nothing to run: write INSERT INTO a table SELECT …"})
	}
}

// option is SET 'key' = 'value'.
func (p *parsing) option(s []token) {
	if len(s) != 4 || s[1].kind != literal || p.text[s[2].start:s[2].end] != "=" || s[3].kind != literal {
		p.fault(s[0], "write SET 'KEY' = 'VALUE'")
		return
	}
	if slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Do == Insert }) {
		p.fault(s[0], "all INSERTs run as one job, which has each option once: write SET before the first INSERT")
		return
	}
	if s[3].open {
		return
	}
	step := Step{Position: p.places.at(s[0].start), Do: Set, Key: p.value(s[1]), Parts: p.parts(s[3].start+1, s[3].end-1, "")}
	for i := range step.Parts {
		step.Parts[i].Text = strings.ReplaceAll(step.Parts[i].Text, "''", "'")
	}
	p.Steps = append(p.Steps, step)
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
		case w == "AS" && depth == 0 && table:
			return true
		}
	}
	return false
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
