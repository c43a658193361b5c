//go:build e2e

package suite

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The job's processes get plantedLogin in the variable plantedVariable. Its exception has only the last part, which no form
// gives away: the JobManager alone knows it.
const (
	plantedVariable = "PLANTED_LOGIN"
	planted         = "Zq7Planted9x"
	plantedLogin    = "user=me password=" + planted
)

func TestAPlantedPasswordDoesNotReachTheHub(t *testing.T) {
	env := setup(t)
	job := sqlJob(env, "leaky", `CREATE TABLE words (word STRING) WITH ('connector' = 'datagen', 'rows-per-second' = '1', 'fields.word.length' = '1');
CREATE TABLE numbers (n INT) WITH ('connector' = 'blackhole');
INSERT INTO numbers SELECT CAST(word || ' ' || SPLIT_INDEX('$(`+plantedVariable+`)', '=', 2) AS INT) FROM words`)
	plantLogin(t, job)
	job.Apply(t)
	job.Wait(t, "failing with a masked text", func(o framework.Object) bool {
		return strings.Contains(o.Status.Message, "NumberFormatException") && strings.Contains(o.Status.Message, " ***")
	})
	t.Log(job.Status.Message)

	dir := t.TempDir()
	env.Run(t, "backup", filepath.Join(dir, "hub.backup"))
	framework.Must(t, env.SaveLogs(t.Context(), dir))
	texts := map[string]string{"get": env.Run(t, "get", "job", job.Name, "-o", "json"), "describe": env.Run(t, "describe", "job", job.Name)}
	framework.Must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && strings.Contains(name, "hub") {
			var text []byte
			text, err = os.ReadFile(filepath.Join(dir, name))
			texts[name] = string(text)
		}
		return err
	}))
	if len(texts) < 4 {
		t.Errorf("the hub's log was not found")
	}
	for place, text := range texts {
		if strings.Contains(text, planted) {
			t.Errorf("%s has the password", place)
		}
	}
}
