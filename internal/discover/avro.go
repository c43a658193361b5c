package discover

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// maxSchemas is how many of the newest schemas in a sample are read.
const maxSchemas = 20

// ofAvro takes messages in Base64. Each begins with a zero and the id of its schema in the registry.
func (d discovery) ofAvro(records []string, prefix string) (s schema, err error) {
	var ids []uint32
	for _, record := range records {
		if head, _ := base64.StdEncoding.DecodeString(record[:min(len(record), 8)]); len(head) >= 5 && head[0] == 0 {
			ids = append(ids, binary.BigEndian.Uint32(head[1:]))
		}
	}
	if len(ids) == 0 {
		return s, d.refuse("none of its %s names a schema in a registry: correct 'format'", counted(len(records), "record"))
	}
	named := len(ids)
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	slices.Reverse(ids)
	var list []string
	for _, id := range ids[:min(len(ids), maxSchemas)] {
		list = append(list, strconv.FormatUint(uint64(id), 10))
	}
	described, err := d.describe("`schema` STRING", prefix+" "+strings.Join(list, " "))
	if err != nil {
		return s, err
	}
	versions := texts(described.Rows, 0)
	if len(versions) == 0 {
		return s, d.refuse("its schema is too large for a try: write its columns by hand")
	}
	s.note("The columns are from the registry: from the schema with the id %s, found in %s.", strings.Join(list, " or "), counted(named, "record"))
	if named < len(records) {
		s.note("No schema is named by %s more. A job fails at such a record.", counted(len(records)-named, "record"))
	}
	if err := s.addAvro(versions, prefix); err != nil {
		return s, d.refuse("%v", err)
	}
	if d.option(prefix+"schema") != "" {
		s.options = nil
	}
	return s, nil
}

// object is one in a schema of Avro.
type object = map[string]any

// avroReader writes the schema by which Flink reads all versions. In it each field can be missing, and each named type is spelled out.
type avroReader struct {
	named       map[string]object
	open        []string // the records around the type that is read
	values      int
	needsSchema bool // Flink's own, which follows from the columns, would not fit
	notes       []string
	computed    []column
}

// addAvro takes the newest schema first. An older one adds only the fields that were removed since.
func (s *schema) addAvro(versions []string, prefix string) error {
	r := avroReader{}
	var root object
	var fields []any
	for _, text := range versions {
		var version object
		if json.Unmarshal([]byte(text), &version) != nil || version["type"] != "record" {
			return errors.New("its schema is no record of Avro: Flink reads no other")
		}
		r.named, r.open = map[string]object{}, []string{nameOf(version)}
		if root == nil {
			root = object{"type": "record", "name": version["name"], "namespace": version["namespace"]}
		}
		for _, field := range fieldsOf(version) {
			c, read := r.field(field, nil)
			if read != nil && !s.has(c.name) && len(s.columns) < maxColumns {
				s.columns, fields = append(s.columns, c), append(fields, read)
			}
		}
	}
	s.notes = append(s.notes, slices.Compact(slices.Sorted(slices.Values(r.notes)))...)
	for i, c := range r.computed {
		if !slices.ContainsFunc(r.computed[:i], func(earlier column) bool { return earlier.name == c.name }) {
			s.compute(c.name, c.expression, c.notes[0])
		}
	}
	if root["fields"] = fields; r.needsSchema {
		text, _ := json.Marshal(withoutRepeats(root, map[string]bool{})) //nolint:errchkjson // it was read from JSON
		s.options = append(s.options, sql.Option{Key: prefix + "schema", Value: string(text)})
		s.note("Flink needs the option '%sschema' for these types. Keep it and the columns alike.", prefix)
	}
	return nil
}

// nameOf is the name of a type without its namespace.
func nameOf(typ object) string {
	name, _ := typ["name"].(string)
	return name[strings.LastIndex(name, ".")+1:]
}

func fieldsOf(record object) (fields []object) {
	list, _ := record["fields"].([]any)
	for _, entry := range list {
		if field, isObject := entry.(object); isObject {
			fields = append(fields, field)
		}
	}
	return fields
}

// field returns nil if Flink cannot read it. A reader of Avro passes over such a field.
func (r *avroReader) field(written object, path []string) (c column, read object) {
	c.name, _ = written["name"].(string)
	path = append(slices.Clip(path), c.name)
	var typ any
	if canName(c.name) {
		c.typ, typ = r.typeOf(written["type"], path)
	}
	if typ == nil {
		r.notes = append(r.notes, "The field "+mention(strings.Join(path, "."))+" is left out: Flink has no type for it.")
		return c, nil
	}
	return c, object{"name": c.name, "type": []any{"null", typ}, "default": nil}
}

var avroPrimitives = map[string]string{
	"boolean": "BOOLEAN", "int": "INT", "long": "BIGINT", "float": "FLOAT", "double": "DOUBLE", "bytes": "BYTES", "string": "STRING",
}

// maxAvroValues bounds a schema whose named types refer to each other many times.
const maxAvroValues = 20_000

// typeOf returns the type in SQL, and that for the reader's schema; nil: there is none. An empty name in the path is an element.
func (r *avroReader) typeOf(written any, path []string) (typ string, read any) {
	if r.values++; len(path) > maxDepth || r.values > maxAvroValues {
		return "", nil
	}
	switch t := written.(type) {
	case string:
		if named, isKnown := r.named[t[strings.LastIndex(t, ".")+1:]]; isKnown {
			return r.typeOf(named, path)
		}
		if avroPrimitives[t] != "" {
			return avroPrimitives[t], t
		}
	case []any:
		if others := slices.DeleteFunc(slices.Clone(t), func(branch any) bool { return branch == "null" }); len(others) == 1 {
			return r.typeOf(others[0], path)
		}
	case object:
		if nameOf(t) != "" {
			r.named[nameOf(t)] = t
		}
		if typ, read = r.logical(t, path); read != nil {
			return typ, read
		}
		return r.complex(t, path)
	}
	return "", nil
}

func (r *avroReader) logical(t object, path []string) (typ string, read any) {
	name := strings.Join(path, ".")
	switch logical, _ := t["logicalType"].(string); logical {
	case "decimal":
		precision, _ := t["precision"].(float64)
		scale, _ := t["scale"].(float64)
		if precision < 1 || precision > maxPrecision {
			r.notes = append(r.notes, name+" has more digits than any number of Flink, so it has the bytes of the number.")
			return "", nil
		}
		r.needsSchema = r.needsSchema || t["type"] != "bytes"
		return fmt.Sprintf("DECIMAL(%d, %d)", int(precision), int(scale)), t
	case "date":
		return "DATE", t
	case "time-millis":
		return "TIME(3)", t
	case "timestamp-millis", "timestamp-micros", "timestamp-nanos":
		// The format would give the time of day in UTC without a zone, and take microseconds for milliseconds.
		perMilli := map[string]string{"timestamp-micros": " / 1000", "timestamp-nanos": " / 1000000"}[logical]
		unit := strings.TrimPrefix(logical, "timestamp-")
		if slices.Contains(path, "") {
			r.notes = append(r.notes, name+" is a time in "+unit+", which TO_TIMESTAMP_LTZ(x"+perMilli+", 3) reads.")
		} else {
			r.computed = append(r.computed, column{
				name: strings.Join(path, "_") + "_ltz", expression: "TO_TIMESTAMP_LTZ(" + quoteNames(path, ".") + perMilli + ", 3)",
				notes: []string{name + " as an instant, to the millisecond. The field has it in " + unit + "."},
			})
		}
		return "BIGINT", "long"
	case "", "uuid":
	default:
		r.notes = append(r.notes, name+" has the logical type "+mention(logical)+", of which Flink gives the plain value.")
	}
	return "", nil
}

func (r *avroReader) complex(t object, path []string) (typ string, read any) {
	switch t["type"] {
	case "enum":
		r.needsSchema = true
		return "STRING", object{"type": "enum", "name": t["name"], "namespace": t["namespace"], "symbols": t["symbols"]}
	case "fixed":
		r.needsSchema = true
		size, _ := t["size"].(float64)
		return fmt.Sprintf("VARBINARY(%d)", int(size)), object{"type": "fixed", "name": t["name"], "namespace": t["namespace"], "size": size}
	case "array":
		if typ, read = r.typeOf(t["items"], append(slices.Clip(path), "")); read != nil {
			return "ARRAY<" + typ + ">", object{"type": "array", "items": []any{"null", read}}
		}
	case "map":
		if typ, read = r.typeOf(t["values"], append(slices.Clip(path), "")); read != nil {
			return "MAP<STRING NOT NULL, " + typ + ">", object{"type": "map", "values": []any{"null", read}}
		}
	case "record":
		return r.record(t, path)
	default:
		return r.typeOf(t["type"], path)
	}
	return "", nil
}

func (r *avroReader) record(t object, path []string) (typ string, read any) {
	if containsItself := slices.Contains(r.open, nameOf(t)); containsItself {
		return "", nil
	}
	r.open = append(r.open, nameOf(t))
	defer func() { r.open = r.open[:len(r.open)-1] }()
	var columns []column
	var fields []any
	for _, field := range fieldsOf(t) {
		if c, read := r.field(field, path); read != nil {
			columns, fields = append(columns, c), append(fields, read)
		}
	}
	if len(fields) == 0 {
		return "", nil
	}
	return rowOf(columns), object{"type": "record", "name": t["name"], "namespace": t["namespace"], "fields": fields}
}

// withoutRepeats names a type where a schema has it again, since Avro defines each only once.
func withoutRepeats(value any, defined map[string]bool) any {
	switch v := value.(type) {
	case []any:
		list := make([]any, len(v))
		for i, entry := range v {
			list[i] = withoutRepeats(entry, defined)
		}
		return list
	case object:
		if isNamedType := v["type"] == "record" || v["type"] == "enum" || v["type"] == "fixed"; isNamedType {
			name, _ := v["name"].(string)
			if space, _ := v["namespace"].(string); space != "" && !strings.Contains(name, ".") {
				name = space + "." + name
			}
			if defined[name] {
				return name
			}
			defined[name] = true
		}
		copied := object{}
		for key, entry := range v {
			if entry != nil || key == "default" {
				copied[key] = withoutRepeats(entry, defined)
			}
		}
		return copied
	}
	return value
}
