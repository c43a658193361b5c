//go:build e2e && !kind

package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// The connector comes into Flink's lib while a job runs. Its next run then has it there, as a job of an earlier release may.
func TestCopyOfMySQLTellsOfATruncateAndOfAConnectorInLib(t *testing.T) {
	root := repository(t, "mysql-cdc")
	lib := filepath.Join(t.TempDir(), "lib")
	framework.Must(t, os.CopyFS(lib, os.DirFS(flinkLib)))
	t.Setenv("FLINK_HOME", filepath.Dir(lib))
	env := host.New(t, bin, flinkVersion)
	useMirror(t, env, "file://"+root)
	db := mysql.Start(t)
	db.Run(t, "CREATE TABLE orders (id INT PRIMARY KEY, cents INT); INSERT INTO orders VALUES (1, 250)")
	db.Run(t, fmt.Sprintf("ALTER USER %s IDENTIFIED BY '%s'", mysql.User, postgres.Password))
	script := printing("orders", fmt.Sprintf(`'connector' = 'mysql-cdc', 'hostname' = '%s', 'port' = '%s', 'username' = '%s',
  'database-name' = '%s', 'table-name' = 'orders', 'server-time-zone' = 'UTC'`, db.Host, db.Port, mysql.User, mysql.Database))
	const connectors = "  connectors: [mysql-cdc]\n"
	job := sqlJob(env, "older", script)
	job.Spec.Extra = connectors
	job.Start(t)
	waitPrinted(t, env, job, "orders> +I[1, 250]")
	db.Run(t, "TRUNCATE orders")
	job.WaitWhy(t, "a TRUNCATE had emptied table shop.orders")
	waitStatusHas(t, env, job, "Uncorrected", false)
	env.Run(t, "acknowledge", job.Name)

	for i, jar := range connector.Jars([]string{"mysql-cdc"}, flinkVersion, false) {
		framework.Must(t, os.Symlink(filepath.Join(root, jar.Path()), filepath.Join(lib, fmt.Sprintf("connector-%02d.jar", i))))
	}
	job.Spec.Extra += "  flinkConfiguration: {pipeline.auto-watermark-interval: 300ms}\n"
	job.Apply(t)
	job.WaitNewRun(t)
	waitWhyMatches(t, env, job, "connector cannot be corrected in Flink's lib")
	db.Run(t, "INSERT INTO orders VALUES (2, 450)")
	waitPrinted(t, env, job, "orders> +I[2, 450]")
	waitStatusHas(t, env, job, "Skipped", false)

	newer := sqlJob(env, "newer", script)
	newer.Spec.Extra = connectors
	newer.Apply(t)
	waitWhyMatches(t, env, newer, "add mysql-cdc to spec.connectors")
	waitStatusHas(t, env, newer, "Failed", true)
}
