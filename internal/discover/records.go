package discover

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

const (
	formatJSON = "json"
	formatCSV  = "csv"
	formatAvro = "avro-confluent"
)

func texts(rows [][]*string, column int) (all []string) {
	for _, row := range rows {
		if column < len(row) && row[column] != nil && *row[column] != "" {
			all = append(all, *row[column])
		}
	}
	return all
}

// ofTopic reads from the oldest record, whatever the table's own start is.
func (d discovery) ofTopic() (s schema, err error) {
	format, prefix := d.option("format"), d.option("format")+"."
	if format == "" {
		format, prefix = d.option("value.format"), "value."+d.option("value.format")+"."
	}
	keyFormat := d.option("key.format")
	switch {
	case !slices.Contains([]string{formatJSON, formatCSV, formatAvro}, format):
		return s, d.refuse("'format' = %q: must be json, csv or avro-confluent", format)
	case !slices.Contains([]string{"", "raw", formatJSON, formatAvro}, keyFormat):
		return s, d.refuse("'key.format' = %q: must be json, raw or avro-confluent", keyFormat)
	}
	typeOf := map[bool]string{true: "BYTES", false: "STRING"}
	columns := "`record` " + typeOf[format == formatAvro]
	options := append(d.optionsWithout("connector", "format", format+".", "value.", "key.", "scan.", "sink."),
		sql.Option{Key: "connector", Value: "kafka"}, sql.Option{Key: "value.format", Value: "raw"},
		sql.Option{Key: "scan.startup.mode", Value: "earliest-offset"}, sql.Option{Key: "scan.bounded.mode", Value: "latest-offset"})
	if keyFormat != "" {
		columns += ", `key` " + typeOf[keyFormat == formatAvro]
		options = append(options, sql.Option{Key: "key.format", Value: "raw"}, sql.Option{Key: "key.fields", Value: "key"},
			sql.Option{Key: "value.fields-include", Value: "EXCEPT_KEY"})
	}
	sample, err := d.read(columns, options)
	switch records := texts(sample.Rows, 0); {
	case err != nil:
		return s, err
	case len(records) == 0:
		return s, d.refuseEmpty(sample)
	case format == formatAvro:
		s, err = d.ofAvro(records, prefix)
	case format == formatCSV:
		s, err = d.ofCSV(records, prefix, false)
	default:
		s, err = d.ofJSON(records, prefix)
	}
	if err == nil && keyFormat != "" {
		err = d.addKey(&s, keyFormat, texts(sample.Rows, 1))
	}
	return s, err
}

// addKey adds the columns that a message has in its key.
func (d discovery) addKey(s *schema, format string, keys []string) (err error) {
	var key schema
	switch {
	case len(keys) == 0:
		return d.refuse("none of its records has a key: remove 'key.format', and use the connector kafka")
	case format == formatAvro:
		key, err = d.ofAvro(keys, "key."+format+".")
	case format == formatJSON:
		key, err = d.ofJSON(keys, "key."+format+".")
	default:
		name := d.option("key.fields")
		if name == "" {
			name = "key"
		}
		key.columns = []column{{name: strings.TrimPrefix(name, d.option("key.fields-prefix")), typ: "STRING"}}
	}
	if err != nil {
		return err
	}
	var names []string
	var added []column
	for _, c := range key.columns {
		if c.name = d.option("key.fields-prefix") + c.name; c.typ == "" {
			continue
		}
		if names = append(names, c.name); !s.has(c.name) {
			added = append(added, c)
		}
	}
	if len(added) > 0 && d.option("value.fields-include") == "" {
		s.options = append(s.options, sql.Option{Key: "value.fields-include", Value: "EXCEPT_KEY"})
	}
	s.columns, s.options = append(added, s.columns...), append(s.options, key.options...)
	if d.option("connector") == "upsert-kafka" {
		s.key = names
	} else if d.option("key.fields") == "" {
		s.options = append(s.options, sql.Option{Key: "key.fields", Value: strings.Join(names, ";")})
	}
	return nil
}

// ofFiles reads lines. Each file's first one comes before its others.
func (d discovery) ofFiles() (s schema, err error) {
	format := d.option("format")
	if format != formatJSON && format != formatCSV {
		return s, d.refuse("'format' = %q: must be json or csv", format)
	}
	options := append(d.optionsWithout("format", format+".", "source.monitor-interval", "sink.", "auto-compaction", "compaction."),
		sql.Option{Key: "format", Value: "raw"})
	sample, err := d.read("`record` STRING, `file.path` STRING NOT NULL METADATA", options)
	lines := texts(sample.Rows, 0)
	switch {
	case err != nil:
		return s, err
	case len(lines) == 0:
		return s, d.refuseEmpty(sample)
	case format == formatJSON:
		s, err = d.ofJSON(lines, format+".")
	default:
		s, err = d.ofCSV(joinByFile(sample.Rows), format+".", true)
	}
	d.addPartitions(&s, texts(sample.Rows, 1))
	return s, err
}

func joinByFile(rows [][]*string) (files []string) {
	var paths []string
	lines := map[string][]string{}
	for _, row := range rows {
		if len(row) < 2 || row[0] == nil || row[1] == nil {
			continue
		}
		if lines[*row[1]] == nil {
			paths = append(paths, *row[1])
		}
		lines[*row[1]] = append(lines[*row[1]], *row[0])
	}
	for _, file := range paths {
		files = append(files, strings.Join(lines[file], "\n"))
	}
	return files
}

// addPartitions makes columns of the directories such as day=2030-01-31, if each file is below the same ones.
func (d discovery) addPartitions(s *schema, files []string) {
	root := strings.Split(d.option("path"), "/")
	var names []string
	for i, file := range files {
		var own []string
		for directory := range strings.SplitSeq(path.Dir(file), "/") {
			key, _, isPartition := strings.Cut(directory, "=")
			if name, err := url.PathUnescape(key); isPartition && err == nil && canName(name) && !slices.Contains(root, directory) {
				own = append(own, name)
			}
		}
		if i > 0 && !slices.Equal(own, names) {
			return
		}
		names = own
	}
	if slices.ContainsFunc(names, s.has) {
		return // the records have these values too
	}
	for _, name := range names {
		s.columns = append(s.columns, column{name: name, typ: "STRING", notes: []string{name + " is in the names of the directories."}})
	}
	s.partitionBy = names
}
