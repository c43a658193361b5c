package discover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Sample is the result of one try.
type Sample struct {
	Rows     [][]*string
	IsCut    bool   // the table has more rows
	WhyEmpty string // empty: it has rows, or that is not known
}

// Try runs a script that has one query.
type Try func(script string) (Sample, error)

// Table is one that was discovered.
type Table struct {
	Name        string
	Declaration string // with its comments, and its semicolon
	Script      string // the whole script with that declaration
}

// Refusal says why a table cannot be discovered.
type Refusal struct{ flink.Fault }

func (r Refusal) Error() string { return r.String() }

// discovery is one call of Run.
type discovery struct {
	sql.Declaration

	try  Try
	spec flink.Spec
}

// Run discovers a table of a job's SQL; an empty name: the first one without columns.
func Run(spec flink.Spec, name string, try Try) (Table, error) {
	script := spec.SQL
	declared, err := find(script, name)
	if err != nil {
		return Table{}, err
	}
	d := discovery{Declaration: declared, try: try, spec: spec}
	var found schema
	switch connector := d.option("connector"); connector {
	case "kafka", "upsert-kafka":
		found, err = d.ofTopic()
	case "filesystem":
		found, err = d.ofFiles()
	case "jdbc", "postgres-cdc", "mysql-cdc":
		found, err = d.ofDatabase()
	default:
		err = d.refuse("'connector' = %q: must be kafka, upsert-kafka, filesystem, jdbc, postgres-cdc or mysql-cdc", connector)
	}
	if err == nil && len(found.columns) == 0 {
		err = d.refuse("no column of it can be declared. %s", strings.Join(found.notes, " "))
	}
	if err != nil {
		return Table{}, err
	}
	text := found.write(declared)
	return Table{Name: declared.Name, Declaration: text + ";", Script: script[:declared.Start] + text + script[declared.End:]}, nil
}

func find(script, name string) (sql.Declaration, error) {
	all := sql.Declarations(script)
	var names []string
	for _, d := range all {
		names = append(names, d.Name)
	}
	i := slices.Index(names, name)
	if name == "" {
		i = slices.IndexFunc(all, func(d sql.Declaration) bool { return !d.HasColumns })
	}
	if i >= 0 {
		return all[i], nil
	}
	const example = "Write CREATE TABLE NAME WITH ('connector' = …) into the job's SQL"
	remedy := "the script declares no table without columns. " + example
	if name != "" {
		remedy = fmt.Sprintf("the script declares no such table%s. %s", flink.Meant(name, names), example)
	}
	return sql.Declaration{}, Refusal{flink.Fault{Field: "table", Value: name, Remedy: remedy}}
}

func (d discovery) refuse(format string, args ...any) error {
	remedy := fmt.Sprintf("%s: the table %s: %s", d.Position, d.Name, fmt.Sprintf(format, args...))
	return Refusal{flink.Fault{Field: "spec.sql", Remedy: remedy}}
}

// option is the value of the first of some keys that the table has, with the plain variables put in.
func (d discovery) option(keys ...string) (value string) {
	for _, key := range keys {
		value = cmp.Or(value, d.Option(key))
	}
	for name, plain := range d.spec.PlainVariables() {
		value = strings.ReplaceAll(value, "$("+name+")", plain)
	}
	return value
}

// read tries a table with other columns and options. It stands in the line of the declaration, so that an error names that.
func (d discovery) read(columns string, options []sql.Option) (Sample, error) {
	var list []string
	for _, o := range options {
		list = append(list, writeOption(o))
	}
	name := quoteName(d.Name)
	return d.try(fmt.Sprintf("%sCREATE TEMPORARY TABLE %s (%s) WITH (%s); SELECT * FROM %[2]s", //nolint:unqueryvet // the columns are those just declared
		strings.Repeat("\n", d.Line-1), name, columns, strings.Join(list, ", ")))
}

// describe asks the table's system about it. DescribedTable.java has the columns of the answer.
func (d discovery) describe(columns, what string) (Sample, error) {
	return d.read(columns, append(slices.Clone(d.Options), sql.Option{Key: DescribeOption, Value: what}))
}

// DescribeOption has a try read the description of a table in place of its rows. An older agent does not know it.
const DescribeOption = "waterwheel.describe"

// optionsWithout leaves out the options that begin with one of some prefixes.
func (d discovery) optionsWithout(prefixes ...string) []sql.Option {
	return slices.DeleteFunc(slices.Clone(d.Options), func(o sql.Option) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(o.Key, prefix) })
	})
}

func (d discovery) refuseEmpty(s Sample) error {
	if s.IsCut {
		return d.refuse("its first record is too large for a try: write its columns by hand")
	}
	return d.refuse("no record was found. Write one, or correct the options. %s", s.WhyEmpty)
}

func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
