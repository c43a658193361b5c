// A job's first week in the browser, on real Flink and Kafka. The command line only plays the other systems. SHOTS=DIR saves pictures.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launch } from "./world.mjs";

const root = join(import.meta.dirname, "../../../..");
const dir = mkdtempSync(join(tmpdir(), "waterwheel-console-flink-"));
const waterwheel = (line, input) =>
  execFileSync(join(root, "bin/waterwheel"), line.split(" "), {
    env: { ...process.env, WATERWHEEL_CONFIG: join(dir, "config.yaml") },
    encoding: "utf8",
    input,
  });
const kafka = (line, input) => waterwheel(`dev kafka ${line} --dir ${dir}`, input);

const broker = "'properties.bootstrap.servers' = '$(DEV_KAFKA)'";
const tables = `CREATE TABLE orders WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json',
  'scan.startup.mode' = 'earliest-offset', ${broker});
CREATE TABLE revenue (country STRING, total DECIMAL(38, 2), PRIMARY KEY (country) NOT ENFORCED) WITH (
  'connector' = 'upsert-kafka', 'topic' = 'revenue', 'key.format' = 'json', 'value.format' = 'json', ${broker});
INSERT INTO revenue SELECT customer.country, SUM(total) FROM orders GROUP BY customer.country;`;
const order = (total) => JSON.stringify({ order_id: 9, customer: { country: "IS" }, total });

let browser;
let page;

before(async () => {
  waterwheel(`dev up --dir ${dir} --clusters 1 --kafka`);
  kafka("write orders", readFileSync(join(root, "docs/examples/team/orders.jsonl")));
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1360, height: 900 }, colorScheme: "light" });
  page.setDefaultTimeout(300_000);
  await page.goto(waterwheel("console --no-browser").match(/http\S+/)[0]);
});

after(async () => {
  await look("last");
  await browser?.close();
  waterwheel(`dev down --dir ${dir} --purge`);
  rmSync(dir, { recursive: true, force: true });
});

const click = (role, name) => page.getByRole(role, { name, exact: true }).last().click();
const see = (text) => page.getByText(text).first().waitFor();
const look = (name) => process.env.SHOTS && page?.screenshot({ path: join(process.env.SHOTS, `flink-${name}.png`), fullPage: true });

async function type(sql) {
  await page.getByRole("textbox", { name: "SQL" }).click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(sql);
}

async function comesToWrite(total) {
  const row = `{"country":"IS","total":${total}}`;
  for (let tries = 0; !kafka("read revenue").includes(row); tries++) {
    assert.ok(tries < 60, `the topic revenue lacks ${row}`);
    await page.waitForTimeout(3000);
  }
}

test("a table gets its columns, a bad record is skipped, and a refused edit is replayed", async () => {
  await click("link", "New job");
  await type(tables);
  await click("button", "Write the columns");
  await see("has its columns now");
  await click("button", "Try");
  await page.getByRole("region", { name: "INSERT INTO revenue" }).getByRole("cell", { name: "FR" }).first().waitFor();
  await look("columns");
  await click("button", "Create job");
  await page.locator(".verdict.good").waitFor();

  kafka("write orders", order("1.25"));
  await comesToWrite("1.25");
  kafka("write orders", `{not json\n${order("2.50")}`);
  await page.getByRole("button", { name: "Skip that record" }).waitFor();
  await look("failing");
  await click("button", "Skip that record");
  await look("skip");
  await click("button", "Skip");
  await comesToWrite("3.75");

  await page.goto(new URL("/jobs/default/my-job/change", page.url()).href);
  await type(JSON.parse(waterwheel("get job my-job -o json")).spec.sql.replace("SUM(", "MIN("));
  await page.locator("ins", { hasText: "MIN" }).waitFor();
  await click("button", "Check in the cluster");
  await see("Cannot keep its state");
  await look("refused");
  await page.getByRole("button", { name: /^Replay (the sources|and lose history)$/ }).click();
  await look("replay");
  await click("button", "Apply the change");
  kafka("write orders", order("0.75"));
  await comesToWrite("0.75");

  await click("link", "Activity");
  await see("Replayed the sources");
  await see(/skip orders:\d+:\d+/);
  await look("timeline");
});
