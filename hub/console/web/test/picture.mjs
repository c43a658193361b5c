// Takes the README's picture: node picture.mjs FILE. The jobs run on real Flink, in a development environment of their own.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launch } from "./world.mjs";

const dir = mkdtempSync(join(tmpdir(), "waterwheel-picture-"));

const waterwheel = (line, input) =>
  execFileSync(join(import.meta.dirname, "../../../../bin/waterwheel"), line.split(" "), {
    env: { ...process.env, WATERWHEEL_CONFIG: join(dir, "config.yaml") },
    encoding: "utf8",
    input,
  });

function apply(name, cluster, result, select, more = {}) {
  const sql = `CREATE TABLE events (shop INT, product INT, cents INT) WITH ('connector' = 'datagen', 'rows-per-second' = '200',
      'fields.shop.min' = '1', 'fields.shop.max' = '20', 'fields.product.min' = '1', 'fields.product.max' = '500',
      'fields.cents.min' = '100', 'fields.cents.max' = '9999');
    CREATE TABLE ${name} (${result}) WITH ('connector' = 'blackhole');
    INSERT INTO ${name} ${select};`;
  const job = { apiVersion: "waterwheel.dev/v1", kind: "Job", metadata: { name }, spec: { cluster, flinkVersion: "2.3", sql, ...more } };
  waterwheel("apply -f -", JSON.stringify(job));
}

const payments = (amount) =>
  apply("payments", "dev-1", "shop INT, amount INT", `SELECT shop, ${amount} FROM events`, { rollback: "never", settle: "30s" });
const revenue = (key) =>
  apply("revenue", "dev-2", "id INT, cents BIGINT", `SELECT ${key}, SUM(CAST(cents AS BIGINT)) FROM events GROUP BY ${key}`);

const browser = await launch();
try {
  waterwheel(`dev up --dir ${dir} --clusters 2`);
  payments("cents");
  revenue("shop");
  apply("backfill", "dev-2", "shop INT", "SELECT shop FROM events", { state: "suspended" });
  for (const name of ["payments", "revenue"]) waterwheel(`wait job/${name} --for condition=Ready --timeout 10m`);

  const page = await browser.newPage({ viewport: { width: 1360, height: 720 }, colorScheme: "light" });
  page.setDefaultTimeout(600_000);
  await page.goto(waterwheel("console --no-browser").match(/http\S+/)[0]);
  revenue("product"); // its state does not fit another key
  await page.locator(".needs li", { hasText: "revenue" }).waitFor();
  payments("CAST(CONCAT(CAST(cents AS STRING), ' EUR') AS INT)");
  await page
    .locator(".needs li", { hasText: "payments", has: page.locator(".badge.bad") })
    .locator(".quote")
    .waitFor();
  await page.screenshot({ path: process.argv[2], fullPage: true });
} finally {
  await browser.close();
  waterwheel(`dev down --dir ${dir} --purge`);
  rmSync(dir, { recursive: true, force: true });
}
