package discover

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

const (
	maxDepth        = 20 // what is deeper stays a text of JSON
	mostFieldsOfRow = 30 // an object with more, of which each record has few, is a map
)

// node is what the records have at one place.
type node struct {
	scalars

	objects, arrays int
	seen            int // also as null
	names           []string
	fields          map[string]*node
	element         *node
	isTooDeep       bool
}

// parseRecords returns the shape of the records that are objects.
func parseRecords(records []string) (root *node, unread int) {
	root = new(node)
	for _, text := range records {
		text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
		if !strings.HasPrefix(text, "{") || !json.Valid([]byte(text)) {
			unread++
			continue
		}
		in := json.NewDecoder(strings.NewReader(text))
		in.UseNumber()
		root.read(in, 0)
	}
	return root, unread
}

// read takes one value of valid JSON. It reads tokens, since the order of fields counts.
func (n *node) read(in *json.Decoder, depth int) {
	n.seen++
	if depth > maxDepth {
		n.isTooDeep = true
		_ = in.Decode(new(json.RawMessage)) // it is valid
		return
	}
	token, _ := in.Token() // it is valid
	switch value := token.(type) {
	case bool:
		n.addKind(boolean)
	case json.Number:
		n.addNumber(value.String())
	case string:
		n.addText(value, true)
	case json.Delim:
		n.readWithin(in, value == '{', depth)
	}
}

func (n *node) readWithin(in *json.Decoder, isObject bool, depth int) {
	if isObject {
		n.objects++
	} else if n.arrays++; n.element == nil {
		n.element = new(node)
	}
	for in.More() {
		next := n.element
		if isObject {
			name, _ := in.Token()
			text, _ := name.(string)
			next = n.field(text)
		}
		next.read(in, depth+1)
	}
	_, _ = in.Token() // its end
}

func (n *node) field(name string) *node {
	if n.fields == nil {
		n.fields = map[string]*node{}
	}
	if n.fields[name] == nil {
		n.names, n.fields[name] = append(n.names, name), new(node)
	}
	return n.fields[name]
}

var looksLikeData = regexp.MustCompile(`^(\d[\d\-:.T ]*|[0-9a-fA-F-]{16,}|.+@.+\..+)$`)

// isMap reports whether the names of an object's fields are data.
func (n *node) isMap() bool {
	present := 0
	for _, f := range n.fields {
		present += f.seen
	}
	isSparse := len(n.names) > mostFieldsOfRow && present*5 < len(n.names)*n.objects
	areData := !slices.ContainsFunc(n.names, func(name string) bool { return !looksLikeData.MatchString(name) })
	cannotBeNamed := slices.ContainsFunc(n.names, func(name string) bool { return !canName(name) })
	return areData || isSparse || cannotBeNamed || len(n.names) > maxColumns
}

// merge adds what another place has.
func (n *node) merge(other *node) {
	if other == nil {
		return
	}
	n.scalars.merge(other.scalars)
	n.objects, n.arrays, n.seen, n.isTooDeep = n.objects+other.objects, n.arrays+other.arrays, n.seen+other.seen, n.isTooDeep || other.isTooDeep
	if other.element != nil && n.element == nil {
		n.element = new(node)
	}
	n.element.merge(other.element)
	for _, name := range other.names {
		n.field(name).merge(other.fields[name])
	}
}

func (s *scalars) merge(o scalars) {
	s.kinds, s.count, s.quoted = s.kinds|o.kinds, s.count+o.count, s.quoted+o.quoted
	s.digits, s.scale, s.fraction = max(s.digits, o.digits), max(s.scale, o.scale), max(s.fraction, o.fraction)
	s.hasExponent, s.exceedsLong, s.exceedsDouble = s.hasExponent || o.hasExponent, s.exceedsLong || o.exceedsLong, s.exceedsDouble || o.exceedsDouble
	s.endsInZero, s.notMillis, s.hasT, s.hasSpace = s.endsInZero || o.endsInZero, s.notMillis || o.notMillis, s.hasT || o.hasT, s.hasSpace || o.hasSpace
	for scale := range o.quotedScales {
		if s.quotedScales == nil {
			s.quotedScales = map[int]bool{}
		}
		s.quotedScales[scale] = true
	}
}

// countTimes counts the fields that the format would read as times with a T, and those with a space.
func (n *node) countTimes() (withT, withSpace int) {
	if n == nil {
		return 0, 0
	}
	withT, withSpace = n.element.countTimes()
	for _, f := range n.fields {
		t, space := f.countTimes()
		withT, withSpace = withT+t, withSpace+space
	}
	switch isReadable := (n.kinds == localTime || n.kinds == utcTime) && n.hasT != n.hasSpace; {
	case isReadable && n.hasT:
		withT++
	case isReadable:
		withSpace++
	}
	return withT, withSpace
}

// typing gives types to the fields of one column.
type typing struct {
	readsT   bool
	notes    []string
	computed []column
}

// typeOf takes the names of the fields down to a place. An empty one stands for the elements of an array or a map.
func (t *typing) typeOf(n *node, path []string) string {
	name := strings.ReplaceAll(strings.Join(path, "."), "..", "[].")
	if isElement := path[len(path)-1] == ""; isElement {
		name = strings.TrimSuffix(name, ".") + "[]"
	}
	switch {
	case n.isTooDeep, n.objects > 0 && n.arrays > 0, n.objects+n.arrays > 0 && n.count > 0:
		t.notes = append(t.notes, name+" has values of several shapes, or is nested deeply, so it stays a text of JSON.")
		return "STRING"
	case n.arrays > 0:
		return "ARRAY<" + t.typeOf(n.element, append(slices.Clip(path), "")) + ">"
	case n.objects > 0 && n.isMap():
		values := new(node)
		for _, key := range n.names {
			values.merge(n.fields[key])
		}
		t.notes = append(t.notes, name+" is taken for a map, since the names of its fields look like data.")
		return "MAP<STRING, " + t.typeOf(values, append(slices.Clip(path), "")) + ">"
	case n.objects > 0:
		var fields []column
		for _, field := range n.names {
			fields = append(fields, column{name: field, typ: t.typeOf(n.fields[field], append(slices.Clip(path), field))})
		}
		return rowOf(fields)
	}
	return t.take(n.guess(t.readsT), name, path)
}

func (t *typing) take(g guess, name string, path []string) string {
	if g.note != "" {
		t.notes = append(t.notes, name+" "+g.note+".")
	}
	switch {
	case g.computed == nil:
	case slices.Contains(path, ""):
		t.notes = append(t.notes, name+" stays a text. After an UNNEST, this reads it "+strings.SplitN(g.whatIs, ":", 2)[0]+": "+
			strings.Join(strings.Fields(g.computed("x")), " "))
	default:
		t.computed = append(t.computed, column{
			name: strings.Join(path, "_") + g.suffix, expression: g.computed(quoteNames(path, ".")), notes: []string{name + " " + g.whatIs + "."},
		})
	}
	return g.typ
}

// addFields makes a column of each field, and puts the computed ones last.
func (s *schema) addFields(root *node, readsT bool) {
	var computed []column
	for _, name := range root.names {
		field, t := root.fields[name], typing{readsT: readsT}
		if !canName(name) || len(s.columns) == maxColumns {
			s.note("The field %s is left out: SQL cannot name it, or the table has %d columns.", mention(name), maxColumns)
			if len(s.columns) == maxColumns {
				break
			}
			continue
		}
		typ := t.typeOf(field, []string{name})
		if missing := root.objects - field.seen; missing > 0 {
			t.notes = append(t.notes, name+" is missing in "+counted(missing, "record")+", where it is NULL.")
		}
		s.columns, computed = append(s.columns, column{name: name, typ: typ, notes: t.notes}), append(computed, t.computed...)
	}
	for _, c := range computed {
		s.compute(c.name, c.expression, c.notes[0])
	}
}

// ofJSON takes the prefix of the format's options.
func (d discovery) ofJSON(records []string, prefix string) (schema, error) {
	root, unread := parseRecords(records)
	if root.objects == 0 {
		return schema{}, d.refuse("none of its %s is an object of JSON: correct 'format'", counted(len(records), "record"))
	}
	var s schema
	s.note("The columns are guessed from %s. A later record can have other fields or types.", counted(root.objects, "record"))
	if unread > 0 {
		s.note("No object of JSON is in %s more. A job fails at such a record.", counted(unread, "record"))
	}
	key := prefix + "timestamp-format.standard"
	readsT := strings.EqualFold(d.option(key), "ISO-8601")
	if withT, withSpace := root.countTimes(); d.option(key) == "" && withT > 0 && withT >= withSpace {
		s.options, readsT = append(s.options, sql.Option{Key: key, Value: "ISO-8601"}), true
	}
	s.addFields(root, readsT)
	return s, nil
}
