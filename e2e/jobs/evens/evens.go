package evens

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// rows is how many the job of Manifest writes.
const rows = 500

// Manifest is the manifest of a job that has SQL instead of a jar. It writes even numbers below out, and ends. Flink 1.20
// cannot write CSV to object storage.
func Manifest(name, cluster, version, out string) string {
	return fmt.Sprintf(`apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec:
  cluster: %s
  flinkVersion: %q
  jobManager: {cpu: "0.05"}
  taskManager: {cpu: "0.05"}
  env: [{name: OUT, value: %q}]
  sql: |
    CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen',
      'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '%d');
    CREATE TABLE evens (n INT) WITH ('connector' = 'filesystem', 'path' = '$(OUT)', 'format' = 'json');
    INSERT INTO evens SELECT n FROM numbers WHERE MOD(n, 2) = 0;
`, name, cluster, version, out, 2*rows)
}

// Check reads what the job of Manifest wrote below a directory. Each row has to be there once.
func Check(dir string) error {
	seen := map[int]bool{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.HasPrefix(e.Name(), ".") {
			return err
		}
		text, err := os.ReadFile(path)
		for line := range strings.Lines(string(text)) {
			n, bad := strconv.Atoi(strings.Trim(strings.TrimSpace(line), `{"n:}`))
			if bad != nil || n%2 != 0 || n < 2 || n > 2*rows || seen[n] {
				return errors.Join(err, fmt.Errorf("%s has the row %q, which is wrong or there twice", path, line))
			}
			seen[n] = true
		}
		return err
	})
	if err == nil && len(seen) != rows {
		err = fmt.Errorf("%s has %d rows instead of %d", dir, len(seen), rows)
	}
	return err
}
