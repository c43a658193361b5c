package discover

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Of a table that the database has described. DatabaseColumns.java gives them in this order.
const describedColumns = "`table` STRING, `column` STRING, `type` STRING, `key` STRING, `needs_quotes` STRING"

// anyScale is for a number whose column does not limit its digits.
const anyScale = 10

// reader is what the table's connector can read.
type reader struct {
	captures   bool
	givesTexts bool // of postgresTexts, which jdbc does since its release 4.1
}

func (d discovery) ofDatabase() (s schema, err error) {
	described, err := d.describe(describedColumns, "columns")
	switch {
	case err != nil:
		return s, err
	case described.IsCut:
		return s, d.refuse("it has more than %d columns: write those that the job needs by hand", maxColumns)
	case len(described.Rows) == 0:
		return s, d.refuse("the database has no such table, or the user may not see it: correct 'table-name'")
	}
	r := reader{captures: d.option("connector") != "jdbc"}
	r.givesTexts = r.captures || !slices.Contains([]string{"1.20", "2.0"}, d.spec.FlinkVersion)
	key := map[int]string{}
	for _, row := range described.Rows {
		values := make([]string, 5)
		for i, value := range row[:min(len(row), len(values))] {
			values[i] = *cmp.Or(value, new(""))
		}
		table, name, written, needsQuotes := values[0], values[1], values[2], values[4] == "true"
		if len(s.notes) == 0 {
			s.note("The columns are those of the table %s in the database. No record was read.", mention(table))
		}
		declared := s.addOfDatabase(name, written, r, needsQuotes && !r.captures)
		if place, _ := strconv.Atoi(values[3]); place > 0 {
			key[place] = declared
		}
	}
	for place := range len(key) {
		s.key = append(s.key, key[place+1])
	}
	if slices.Contains(s.key, "") {
		s.key = nil
	}
	return s, nil
}

// addOfDatabase returns the name of the column that is read; empty: it is left out. written begins with the kind of the database.
func (s *schema) addOfDatabase(name, written string, r reader, needsQuotes bool) (declared string) {
	database, written, _ := strings.Cut(written, ":")
	g := ofPostgres(written, r)
	if database == "mysql" {
		g = ofMySQL(written, r.captures)
	}
	if g.typ == "" || !canName(name) || needsQuotes && strings.Contains(name, `"`) {
		s.note("The column %s is left out: the connector cannot read its name, or its type %s.", mention(name), mention(written))
		return ""
	}
	c := column{name: name, typ: g.typ}
	if g.note != "" {
		c.notes = []string{name + " " + g.note + "."}
	}
	if !needsQuotes {
		s.columns = append(s.columns, c)
		return name
	}
	c.name = `"` + name + `"`
	s.columns = append(s.columns, c)
	s.compute(name, quoteName(c.name), "The connector sends each name to PostgreSQL as it is, so the column above has quotes in its name.")
	return c.name
}

var typeArguments = regexp.MustCompile(`\((\d+)(?:,(\d+))?\)`)

// splitType takes precision and scale out of a type. Each is -1 if the type has none.
func splitType(written string) (name string, precision, scale int) {
	precision, scale = -1, -1
	if found := typeArguments.FindStringSubmatch(written); found != nil {
		precision, _ = strconv.Atoi(found[1])
		scale, _ = strconv.Atoi(found[2])
	}
	return typeArguments.ReplaceAllString(written, ""), precision, scale
}

func ofDecimal(precision, scale int, captures bool) guess {
	switch {
	case precision < 0:
		return guess{
			typ:  fmt.Sprintf("DECIMAL(%d, %d)", maxPrecision, anyScale),
			note: fmt.Sprintf("can have any number of digits. Flink rounds to %d after the point, and gives NULL for more than %d before it", anyScale, maxPrecision-anyScale),
		}
	case precision > maxPrecision && captures:
		return guess{typ: "STRING", note: "has more digits than any number of Flink"}
	case precision > maxPrecision:
		scale = min(scale, maxPrecision/2)
		return guess{
			typ:  fmt.Sprintf("DECIMAL(%d, %d)", maxPrecision, scale),
			note: fmt.Sprintf("has more digits than any number of Flink. That rounds to %d after the point, and gives NULL for more than %d before it", scale, maxPrecision-scale),
		}
	}
	return guess{typ: fmt.Sprintf("DECIMAL(%d, %d)", precision, scale)}
}

const inZoneOfJava = "is an instant, which the connector gives as the time of day in the zone of its Java. That is UTC in Flink's images"

var postgresTypes = map[string]string{
	"smallint": "SMALLINT", "integer": "INT", "bigint": "BIGINT", "real": "FLOAT", "double precision": "DOUBLE", "boolean": "BOOLEAN",
	"text": "STRING", "character varying": "STRING", "character": "STRING", "name": "STRING", "enum": "STRING", "bytea": "BYTES", "date": "DATE",
	"time without time zone": "TIME(0)",
}

// postgresTexts are the types for which the driver has classes of its own.
var postgresTexts = []string{"uuid", "json", "jsonb", "xml", "inet", "cidr", "macaddr", "citext"}

func ofPostgres(written string, r reader) guess {
	if element, isArray := strings.CutSuffix(written, "[]"); isArray {
		name, _, _ := splitType(element)
		if slices.Contains([]string{"smallint", "integer", "bigint", "double precision", "boolean", "text", "character varying"}, name) {
			return guess{typ: "ARRAY<" + postgresTypes[name] + ">"}
		}
		return guess{}
	}
	name, precision, scale := splitType(written)
	if precision < 0 && strings.HasPrefix(name, "timestamp") {
		precision = 6
	}
	switch {
	case name == "numeric":
		return ofDecimal(precision, scale, r.captures)
	case name == "timestamp without time zone":
		return guess{typ: fmt.Sprintf("TIMESTAMP(%d)", max(precision, 3))}
	case name == "timestamp with time zone" && r.captures:
		return guess{typ: fmt.Sprintf("TIMESTAMP_LTZ(%d)", precision)}
	case name == "timestamp with time zone":
		return guess{typ: fmt.Sprintf("TIMESTAMP(%d)", max(precision, 3)), note: inZoneOfJava}
	case slices.Contains(postgresTexts, name) && r.givesTexts:
		return guess{typ: "STRING"}
	}
	return guess{typ: postgresTypes[name]}
}

var mysqlTypes = map[string]string{
	"tinyint": "TINYINT", "smallint": "SMALLINT", "mediumint": "INT", "int": "INT", "bigint": "BIGINT", "float": "FLOAT", "double": "DOUBLE",
	"tinyint unsigned": "SMALLINT", "smallint unsigned": "INT", "mediumint unsigned": "INT", "int unsigned": "BIGINT", "bigint unsigned": "DECIMAL(20, 0)",
	"float unsigned": "FLOAT", "double unsigned": "DOUBLE", "date": "DATE", "time": "TIME(0)",
	"char": "STRING", "varchar": "STRING", "tinytext": "STRING", "text": "STRING", "mediumtext": "STRING", "longtext": "STRING", "json": "STRING",
	"binary": "BYTES", "varbinary": "BYTES", "tinyblob": "BYTES", "blob": "BYTES", "mediumblob": "BYTES", "longblob": "BYTES",
}

func ofMySQL(written string, captures bool) guess {
	name, precision, scale := splitType(strings.TrimSuffix(written, " zerofill"))
	switch {
	case strings.HasPrefix(name, "enum("), strings.HasPrefix(name, "set("):
		return guess{typ: "STRING"}
	case precision == 1 && (name == "tinyint" || name == "bit"):
		return guess{typ: "BOOLEAN"}
	case strings.HasPrefix(name, "decimal"):
		return ofDecimal(precision, scale, captures)
	case name == "datetime":
		return guess{typ: fmt.Sprintf("TIMESTAMP(%d)", max(precision, 3))}
	case name == "timestamp" && captures:
		return guess{typ: fmt.Sprintf("TIMESTAMP_LTZ(%d)", max(precision, 0))}
	case name == "timestamp":
		return guess{typ: fmt.Sprintf("TIMESTAMP(%d)", max(precision, 3)), note: "is an instant, which the connector gives as the time of day in the server's zone"}
	case name == "year" && captures:
		return guess{typ: "INT"}
	case name == "year":
		return guess{typ: "DATE", note: "is a year, which the connector gives as its first day"}
	}
	return guess{typ: mysqlTypes[name]}
}
