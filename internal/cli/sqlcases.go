package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/sqlcases"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// TestCommand is `waterwheel test`. The runner is the jar of agent/launcher/sql, which this package may not import.
func TestCommand(runner []byte) *cobra.Command {
	var files []string
	var update bool
	var form output
	cmd := &cobra.Command{
		Use: "test -f FILE [CASE_DIR...]", Short: "Test the SQL of a job with rows from files",
		Long: `Run the SQL of a job on rows from files, and compare the tables that it writes with expected ones. The test runs on this
machine. It needs Java, but no hub and no Kafka. It downloads Flink and the connectors for Kafka and JDBC once.

Each directory in tests/JOB beside the manifest is a case. It has TABLE.csv for each table that the job reads, and
TABLE.expected.csv for each table that it writes. Each file can be JSON lines instead, as .jsonl. Real records go into
TABLE.records, which the table's own format reads. Without a case, the command prints the files to create.

The exit code is 1 if a case fails, and 2 if a file or the SQL is wrong.`,
		Example: "  waterwheel test -f orders.yaml\n  waterwheel test -f orders.yaml --update tests/orders/late-rows",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			var results testReport
			return besideJSON(cmd, form, func() error {
				docs, err := jobsToTest(cmd, files)
				if err != nil {
					return err
				}
				if len(dirs) > 0 && len(docs) > 1 {
					return usagef("a case belongs to one job, but -f has %d jobs with SQL: name one manifest, or no directory", len(docs))
				}
				return testJobs(cmd, docs, sqlcases.Test{Cases: dirs, Update: update, Runner: runner, Out: cmd.OutOrStdout()}, &results)
			}, results.message)
		},
	}
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	cmd.Flags().BoolVar(&update, "update", false, "write the job's results into the expected files")
	return jsonFlag(cmd, &form, "a TestOutput")
}

// testedFields are those that a test uses. A manifest needs no cluster for it.
var testedFields = regexp.MustCompile(`^(metadata\.name|spec\.(sql|flinkVersion|flinkConfiguration|env))`)

// jobsToTest are the jobs with SQL.
func jobsToTest(cmd *cobra.Command, files []string) ([]document, error) {
	if len(files) == 0 {
		return nil, usagef("-f is required: -f FILE, -f DIRECTORY or -f - (stdin)")
	}
	docs, err := jobForm().Load(files, cmd.InOrStdin())
	if err != nil {
		return nil, err
	}
	if err := readPrograms(docs); err != nil {
		return nil, err
	}
	docs = slices.DeleteFunc(docs, func(d document) bool {
		hasSQL := d.Value.GetSpec().GetSql() != ""
		if !hasSQL {
			cmd.PrintErrf("job/%s: skipped, since it has no SQL\n", oneLine(d.Value.GetMetadata().GetName()))
		}
		return !hasSQL
	})
	if len(docs) == 0 {
		return nil, usagef("no job has spec.sql or spec.sqlFile: this command tests only SQL")
	}
	return docs, nil
}

func testJobs(cmd *cobra.Command, docs []document, t sqlcases.Test, results *testReport) error {
	var counts sqlcases.Counts
	for _, d := range docs {
		t.Ended = func(r sqlcases.Result) { results.add(d.Value.GetMetadata().GetName(), r) }
		err := testJob(cmd, d, t, &counts)
		if refusal, ok := errors.AsType[sqlcases.Refusal](err); ok {
			results.refusals = append(results.refusals, asText(refusal.Error()))
			cmd.PrintErrln(asText(refusal.Error()))
		} else if err != nil {
			return err
		}
	}
	if summary := counts.Summary(t.Update); summary != "" {
		say(cmd, "%s", summary)
	}
	switch {
	case len(results.refusals)+counts.Wrong() > 0:
		return &exitError{code: ExitUsage}
	case counts.Failed() > 0:
		return &exitError{code: ExitError}
	}
	return nil
}

func testJob(cmd *cobra.Command, d document, t sqlcases.Test, counts *sqlcases.Counts) error {
	name := d.Value.GetMetadata().GetName()
	t.Spec = wire.SpecFromProto(d.Value.GetSpec())
	t.Dir = filepath.Join(filepath.Dir(d.File), "tests", name)
	t.Progress = func(line string) { cmd.PrintErrf("job/%s: %s\n", oneLine(name), oneLine(line)) }
	t.Place = func(text string) string { return inFile(d, &exitError{text: text}).Error() }
	var faults []string
	for _, f := range flink.Validate(orDefault(""), name, nil, t.Spec) {
		if !testedFields.MatchString(f.Field) {
			continue
		}
		text := t.Place(f.String())
		if text == f.String() {
			text = d.Where(f.Field) + ": " + text
		}
		faults = append(faults, text)
	}
	for i, library := range t.Spec.Jar.Libraries {
		if library.File == "" {
			continue
		}
		path, err := filepath.Abs(besideManifest(d, library.File))
		if err == nil {
			_, err = readJar(path)
		}
		if field := fmt.Sprintf("spec.jar.libraries[%d].file", i); err != nil {
			faults = append(faults, fmt.Sprintf("%s: %s: %s: %v", d.Where(field), field, library.File, err))
		}
		t.Spec.Jar.Libraries[i].File = path
	}
	if len(faults) > 0 {
		return sqlcases.Refusal(strings.Join(faults, "\n"))
	}
	warnOfSQL(d, t.Progress)
	return t.Run(cmd.Context(), counts)
}
