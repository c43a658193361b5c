//go:build e2e && !kind

package suite

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

func TestCopySaysWhatStaysInEachSink(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "jdbc", "paimon", "iceberg"))
	db := postgres.Start(t)
	db.Run(t, "CREATE TABLE orders (id INT PRIMARY KEY)")
	job := env.NewJob("stays")
	job.Spec.Sizing, job.Spec.Extra = "  checkpointing: {interval: 3s}", "  connectors: [jdbc, paimon, iceberg]"
	job.Spec.SQL = strings.NewReplacer(
		"COLUMNS", "(id INT, PRIMARY KEY (id) NOT ENFORCED)", "OUT", job.Output,
		"URL", "jdbc:postgresql://"+db.Host+":"+db.Port+"/"+postgres.Database, "USER", postgres.User, "PASSWORD", postgres.PasswordVariable,
	).Replace(`CREATE TABLE ids COLUMNS WITH ('connector' = 'datagen', 'rows-per-second' = '1');
CREATE TABLE orders_copy COLUMNS WITH ('connector' = 'jdbc', 'url' = 'URL', 'table-name' = 'orders', 'username' = 'USER', 'password' = '$(PASSWORD)');
CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 'OUT/paimon');
CREATE DATABASE IF NOT EXISTS lake.shop;
CREATE TABLE IF NOT EXISTS lake.shop.orders COLUMNS WITH ('bucket' = '1');
CREATE CATALOG berg WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = 'OUT/iceberg');
CREATE DATABASE IF NOT EXISTS berg.shop;
CREATE TABLE IF NOT EXISTS berg.shop.stock COLUMNS WITH ('format-version' = '2');
EXECUTE STATEMENT SET BEGIN
INSERT INTO orders_copy SELECT * FROM ids;
INSERT INTO lake.shop.orders SELECT * FROM ids;
INSERT INTO berg.shop.stock SELECT * FROM ids;
END;`)
	says := func(command string, want ...string) {
		t.Helper()
		out := strings.Join(strings.Fields(env.Run(t, append(strings.Fields(command), job.Name)...)), " ")
		t.Logf("%s: %s", command, out)
		for _, text := range want {
			if !regexp.MustCompile(text).MatchString(out) {
				t.Errorf("%s does not print %q", command, text)
			}
		}
	}
	job.Start(t)
	framework.Eventually(t, "the job's outputs", func(ctx context.Context) error {
		var o struct {
			Status struct{ Fence struct{ Outputs []any } }
		}
		err := env.Client.JSON(ctx, &o, "get", "job", job.Name)
		return framework.Unless(len(o.Status.Fence.Outputs) > 0, err, "the status has none")
	})

	says("dr", "no test has shown that for its kind: (orders, berg.shop.stock|berg.shop.stock, orders). Fail", "get no row twice in a failover: orders_copy.")
	says("restart --dry-run --from "+job.Output+"/older", "Rows twice in berg.shop.stock:", "Older values in orders_copy, lake.shop.orders ")
	says("suspend --wait")
	says("restart --empty", "Rows twice in berg.shop.stock:", "Deleted rows stay in orders_copy, lake.shop.orders:", "For an exact table")
	job.Delete(t, "cancel")
}
