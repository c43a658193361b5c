// Takes the README's picture: node picture.mjs FILE. The job runs on real Flink, in a development environment of its own.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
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

const sql = readFileSync(join(import.meta.dirname, "shop.sql"), "utf8"); // some of its orders come too late
const job = {
  apiVersion: "waterwheel.dev/v1",
  kind: "Job",
  metadata: { name: "revenue" },
  spec: { cluster: "dev-1", flinkVersion: "2.3", sql },
};

const browser = await launch();
try {
  waterwheel(`dev up --dir ${dir} --clusters 1`);
  waterwheel("apply -f -", JSON.stringify(job));
  const page = await browser.newPage({ viewport: { width: 1360, height: 860 }, colorScheme: "light" });
  page.setDefaultTimeout(600_000);
  await page.goto(waterwheel("console --no-browser").match(/http\S+/)[0]);
  await page.getByRole("link", { name: "revenue" }).click();
  await page.locator(".flow .marked").waitFor();
  await page.screenshot({ path: process.argv[2] });
} finally {
  await browser.close();
  waterwheel(`dev down --dir ${dir} --purge`);
  rmSync(dir, { recursive: true, force: true });
}
