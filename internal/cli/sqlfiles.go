package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

const maxSQLFiles = 100

// joinSQLFiles puts the texts of spec.sqlFiles into spec.sql, before the job's own. It returns all faults.
func joinSQLFiles(d document, ownFile string) (faults []string) {
	s := d.Value.GetSpec()
	names := s.GetSqlFiles()
	if len(names) > maxSQLFiles {
		return []string{fmt.Sprintf("%s: spec.sqlFiles: has %d files, must have at most %d", d.Where("spec.sqlFiles"), len(names), maxSQLFiles)}
	}
	var files []sql.File
	var paths []string
	for i, name := range names {
		path := filepath.Join(filepath.Dir(d.File), name)
		text, err := readSQLFile(d.File, name)
		if slices.Contains(paths, path) || ownFile != "" && path == filepath.Join(filepath.Dir(d.File), ownFile) {
			err = fmt.Errorf("%q: is named twice: remove one", name)
		}
		file := sql.File{Name: filepath.ToSlash(name), Text: text}
		if field := fmt.Sprintf("spec.sqlFiles[%d]", i); err != nil {
			faults = append(faults, fmt.Sprintf("%s: %s: %v", d.Where(field), field, err))
		} else if fault, isFound := file.Unfinished(); isFound {
			faults = append(faults, fmt.Sprintf("%s:%d:%d: %s", path, fault.Line, fault.Column, fault.Remedy))
		}
		files, paths = append(files, file), append(paths, path)
	}
	if len(faults) > 0 {
		return faults
	}
	if own := (sql.File{Text: s.GetSql()}); own.Text != "" {
		if sql.IsFileName(ownFile) {
			own.Name = filepath.ToSlash(ownFile)
		}
		files, paths = append(files, own), append(paths, "")
	}
	text, linesBefore := sql.Join(files)
	d.IncludeAll("spec.sql", paths, linesBefore)
	s.SetSql(text)
	s.SetSqlFiles(nil)
	return nil
}

// readSQLFile also reads outside the manifest's directory, where shared tables are. There it takes only SQL, so that a manifest which
// somebody else wrote sends no other file to the hub.
func readSQLFile(manifestPath, name string) (string, error) {
	switch {
	case !sql.IsFileName(name):
		return "", fmt.Errorf("%q: must be a path of 1 to 200 characters, without a backtick", name)
	case filepath.IsAbs(name):
		return "", fmt.Errorf("%q: must be a path from the directory of the manifest, such as ../tables.sql", name)
	case !filepath.IsLocal(name) && !strings.EqualFold(filepath.Ext(name), ".sql"):
		return "", fmt.Errorf("%q: must end in .sql, since it is not below the directory of the manifest", name)
	}
	return asProgram(readAtMost(filepath.Join(filepath.Dir(manifestPath), name), flink.MaxSpecBytes))
}

// warnOfSQL tells of statements that give wrong rows without an error.
func warnOfSQL(d document, say func(string)) {
	for _, warning := range flink.SQLWarnings(d.Value.GetSpec().GetSql()) {
		say("warning: " + oneLine(inFile(d, &exitError{text: warning}).Error()))
	}
}
