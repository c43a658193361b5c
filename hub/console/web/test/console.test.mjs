// With SHOTS=DIR, each screen that axe checks is also saved as a picture. ONLY=TEXT runs the scenarios with that text in their names.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import axe from "axe-core";
import { layoutFaults, phone } from "./phone.mjs";
import { launch, startWorld } from "./world.mjs";

const html = '<img src=x onerror="alert(1)">';
const desktop = { width: 1360, height: 860 };
let world;
let browser;
let chosen = 0;

before(async () => {
  [world, browser] = await Promise.all([startWorld(), launch()]);
  for (const cluster of ["eu-1", "eu-2", "us-1"]) await world.do(`join ${cluster}`);
  for (const name of ["clicks", "orders", "payments"])
    await world.apply(name, { cluster: "eu-1", settle: "10s" }, { labels: { team: name === "clicks" ? "ads" : "shop" } });
});

after(() => Promise.all([browser?.close(), world?.close()]));

/** A test with a page that is signed in. It fails if the page throws, breaks its policy, or calls anybody else. */
function scenario(name, run, config = async () => undefined) {
  if (!name.includes(process.env.ONLY ?? "")) return;
  chosen++;
  test(name, async () => {
    const link = await world.link(await config());
    const { origin } = new URL(link);
    const context = await browser.newContext({ baseURL: origin, viewport: desktop });
    context.setDefaultTimeout(120_000);
    const page = await context.newPage();
    const faults = [];
    page.on("pageerror", (error) => faults.push(error.message));
    page.on("console", (message) => /Content.Security.Policy|Trusted/.test(message.text()) && faults.push(message.text()));
    page.on("request", (request) => request.url().startsWith(origin) || faults.push(request.url()));
    try {
      await page.goto(link);
      await page.getByRole("heading", { name: "Overview" }).waitFor();
      await run(page, link);
      assert.deepEqual(faults, []);
    } catch (error) {
      // A new error, since the report prints the stack, which keeps its first message.
      throw new Error(`${faults.join("\n")}\nThe page shows:\n${await page.locator("body").innerText()}`, { cause: error });
    } finally {
      await context.close();
    }
  });
}

const see = (page, text) => page.getByText(text).first().waitFor();
const click = (page, role, name) => page.getByRole(role, { name, exact: true }).last().click();

async function type(page, editor, text) {
  await page.getByRole("textbox", { name: editor }).click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.press("Backspace");
  await page.keyboard.insertText(text);
}

/** Checks a screen on a phone and on a desktop, in dark and in light. */
async function accessible(page, name) {
  await page.locator(".loading").first().waitFor({ state: "detached" });
  await page.evaluate(axe.source);
  await resize(page, phone);
  assert.deepEqual(await page.evaluate(layoutFaults), [], name);
  await checkWithAxe(page, `${name}-phone`);
  await resize(page, desktop);
  await checkWithAxe(page, name);
}

async function resize(page, size) {
  await page.setViewportSize(size);
  await page.waitForFunction(
    (width) => innerWidth === width && [...document.querySelectorAll(".uplot")].every((c) => c.offsetWidth <= c.parentElement.clientWidth),
    size.width,
  );
}

async function checkWithAxe(page, name) {
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    await page.waitForFunction((scheme) => document.documentElement.style.colorScheme === scheme, colorScheme);
    if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `${name}-${colorScheme}.png`), fullPage: true });
    const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"] }));
    const serious = violations.filter((v) => v.impact === "serious" || v.impact === "critical");
    assert.deepEqual(
      serious.flatMap((v) => v.nodes.map((n) => `${name}, ${colorScheme}: ${v.id}: ${n.html}: ${n.failureSummary}`)),
      [],
    );
  }
}

scenario("a link signs in once, and signing out ends the session", async (page, link) => {
  assert.equal(new URL(page.url()).hash, "");
  assert.equal(await page.evaluate(() => document.cookie), "");
  await page.reload();
  await click(page, "button", "Sign out");
  await see(page, "You are signed out.");
  await page.goto(link);
  await see(page, "The link was used already");
  await accessible(page, "sign-in");
});

scenario("a SQL job goes from the editor to its rows in the log", async (page) => {
  await click(page, "link", "New job");
  await see(page, "Not checked yet");
  await accessible(page, "new-job");
  await click(page, "button", "Check in the cluster");
  await see(page, "Check passed");
  await click(page, "button", "Create job");
  await page.locator(".head .badge.good").waitFor();
  await click(page, "link", "Logs");
  await see(page, "+U[red, 5]");
  await accessible(page, "logs");
  const [flink] = await Promise.all([page.waitForEvent("popup"), click(page, "button", "Flink UI ↗")]);
  await see(flink, "Apache Flink Dashboard");
  assert.deepEqual(await flink.evaluate(() => [window.origin, window.opener]), ["null", null]);
});

scenario("the editor has the SQL first and wide, its rows in view, and the manifest folded", async (page) => {
  const screen = { width: 1360, height: 900 };
  const manifest = page.getByRole("textbox", { name: "Manifest" });
  const table = page.getByRole("region", { name: "INSERT INTO counts" });
  const sql = `${"-- a long script\n".repeat(60)}INSERT INTO counts SELECT * FROM balls;`;
  await world.apply("long", { cluster: "eu-1", state: "suspended", sql });
  await resize(page, screen);
  for (const [name, path] of Object.entries({ change: "/jobs/default/long/change", new: "/new" })) {
    await page.goto(path);
    await click(page, "button", "Try");
    await table.getByRole("cell", { name: html }).waitFor();
    if (process.env.SHOTS) await page.screenshot({ path: join(process.env.SHOTS, `editor-${name}.png`) });
    assert.deepEqual(await page.locator("main h2").allInnerTexts(), ["SQL", "Rows", "Manifest", "What this does"]);
    assert.equal(await page.evaluate(() => scrollY), 0);
    for (const part of [page.locator(".statements .cm-editor"), table]) {
      const box = await part.boundingBox();
      assert.ok(box.width > 0.75 * screen.width && box.y + box.height <= screen.height, `${path}: ${JSON.stringify(box)}`);
    }
    assert.ok(await manifest.isHidden());
    await click(page, "button", "Stop");
  }
  await click(page, "button", "Review ↓");
  assert.ok((await page.getByRole("heading", { name: "What this does" }).boundingBox()).y < screen.height);
  await click(page, "button", "Edit the manifest");
  await type(page, "Manifest", "kind: [");
  await see(page, "Refused");
  await page.reload();
  await manifest.waitFor(); // the draft has a fault there
  await world.cli("delete job long --policy cancel --wait");
});

scenario("a try shows its rows as text, and a wrong statement marks its line", async (page) => {
  const ended = () => page.waitForEvent("requestfailed", (request) => request.url().endsWith("/TryManifest"));
  const table = page.getByRole("region", { name: "INSERT INTO counts" });
  await click(page, "link", "New job");
  await page.getByLabel("Most time").selectOption("5 min");
  await click(page, "button", "Try");
  await table.getByRole("cell", { name: html }).waitFor();
  const cells = await table.getByRole("cell").allTextContents();
  assert.deepEqual(cells.slice(2, 5), ["NULL", "NULL, no value", "\\x1b[2J\\u202e"]);
  assert.equal(await page.locator("main img").count(), 0);
  await table.getByRole("cell", { name: cells[1] }).waitFor({ state: "detached" });
  await page.locator(".rows .quote", { hasText: /Why there are no rows.*balls/ }).waitFor();
  await Promise.all([ended(), click(page, "button", "Stop")]);
  await see(page, "You have stopped the try. It ran without the job's state, and wrote to no sink.");
  await table.locator("summary").click();
  await accessible(page, "try");

  await type(page, "SQL", "-- only a query, which cannot be applied\nSELECT *\nFROM balls");
  await see(page, "Of an earlier text");
  await page.keyboard.press("Control+Enter");
  await see(page, "The statements run.");
  await type(page, "SQL", "INSERT INTO counts\nSELECT *\nFROM nowhere");
  await Promise.all([ended(), page.keyboard.press("Control+Enter")]);
  await page.getByRole("alert").getByText("Object 'nowhere' not found").waitFor();
  await page.locator(".cm-line:has(.cm-lintRange-error)", { hasText: "FROM nowhere" }).waitFor();
  await accessible(page, "try-wrong");

  await type(page, "SQL", "INSERT INTO counts SELECT * FROM balls");
  await page.getByRole("textbox", { name: "Query" }).fill("DROP TABLE balls");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("must be one SELECT").waitFor();
  await page.getByRole("textbox", { name: "Query" }).fill("");
  await page.keyboard.press("Enter");
  await table.waitFor();
  await Promise.all([ended(), click(page, "link", "Clusters")]);

  await click(page, "link", "us-1");
  await page.locator(".pairs > div", { hasText: "Rows of a try" }).getByText("Stay in the cluster").waitFor();
  await page.goto("/new?jar=1");
  const spec = '{cluster: us-1, flinkVersion: "2.3", sql: SELECT 1}';
  await type(page, "Manifest", `apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: private}\nspec: ${spec}\n`);
  await click(page, "button", "Try");
  await page.getByRole("alert").getByText("inspect.rows: true").waitFor();
});

scenario("a refused edit shows its cause, and the job keeps running", async (page) => {
  const manifest = (more, entryClass = "Main") => `apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: payments, labels: {team: shop}}
spec:
  cluster: eu-1
  flinkVersion: "2.3"
  settle: 10s
  jar: {uri: "local:///opt/flink/usrlib/job.jar", entryClass: com.example.${entryClass}}
${more}`;
  await world.cli("wait job/payments --for condition=Ready");
  await world.cli("snapshot create payments"); // which the check compares
  await page.goto("/jobs/default/payments/change");
  await type(page, "Manifest", manifest("  paralelism: 2\n"));
  await see(page, "Manifest, line 9");
  await page.locator(".cm-lintRange-error").first().waitFor();
  assert.ok(await page.getByRole("button", { name: "Apply" }).isDisabled());
  await accessible(page, "change-refused");
  await type(page, "Manifest", manifest("", "DropsState"));
  await page.locator("ins", { hasText: "DropsState" }).waitFor();
  await click(page, "button", "Check in the cluster");
  await see(page, "Check not passed");
  await accessible(page, "change-check");
  await page.route("**/PreviewManifest", () => {}); // the answer stays out
  await type(page, "Manifest", manifest("# a remark\n", "DropsState"));
  await page.locator(".outdated ins").waitFor();
  await accessible(page, "change-outdated");
  await page.unroute("**/PreviewManifest");
  await type(page, "Manifest", manifest("", "DropsState"));
  await click(page, "button", "Apply");
  await page.locator(".verdict.warn").waitFor();
  await accessible(page, "job-refused");
  await page.locator(".verdict").getByRole("button", { name: /^Roll/ }).first().click();
  await page.locator("dialog del", { hasText: "DropsState" }).waitFor();
  await click(page, "button", "Roll back");
  await page.locator(".verdict.good").waitFor();
  await see(page.locator(".timeline"), "Rolled back to generation 1.");
  const refused = page.locator(".timeline > li", { hasText: "generation 2" });
  await refused.locator(".badge.warn", { hasText: "Refused" }).waitFor();
  assert.doesNotMatch(await page.locator(".timeline").innerText(), /t1\/r\d/);
  await refused.locator("summary").click();
  await refused
    .getByText(/t1\/r\d/)
    .first()
    .waitFor();
  await accessible(page, "timeline");
  await click(page, "link", "Versions");
  const version = page.getByRole("row", { name: /^2 Refused/ });
  await version.waitFor();
  assert.equal(await version.getByRole("button", { name: "Roll back" }).count(), 0);
  await accessible(page, "versions");
});

scenario("a change that is refused for its state is allowed after a confirmation", async (page) => {
  const jar = (entryClass) => ({ uri: "local:///opt/flink/usrlib/job.jar", entryClass });
  await world.apply("backlog", { cluster: "eu-1", checkpointing: { interval: "1s" } });
  await world.cli("wait job/backlog --for condition=Ready");
  await world.cli("snapshot create backlog");
  await world.apply("backlog", { cluster: "eu-1", checkpointing: { interval: "1s" }, jar: jar("com.example.OtherMeaning") });
  await page.goto("/jobs/default/backlog");
  await page.getByRole("button", { name: "Keep the state anyway" }).waitFor();
  await accessible(page, "job-ways");
  await click(page, "button", "Let operators start empty");
  await page.locator("dialog", { hasText: "start empty: source; count" }).waitFor();
  await accessible(page, "job-ways-confirm");
  await page.locator("dialog").getByRole("button", { name: "Let operators start empty" }).click();
  await page.locator(".verdict.good").waitFor();
  await world.cli("delete job backlog --policy cancel");
  await world.cli("wait job/backlog --for deleted");
});

scenario("a refused edit of SQL is replayed from a time, and then again on request", async (page) => {
  const spec = (total) => ({ cluster: "eu-1", checkpointing: { interval: "1s" }, sql: `INSERT INTO sums SELECT ${total} FROM carts;` });
  await world.apply("sums", spec("SUM(cents)"));
  await world.cli("wait job/sums --for condition=Ready");
  await world.cli("snapshot create sums");
  const listsVerdict = async (screen) => {
    const refused = page.locator(".states li", { hasText: "Cannot keep its state" });
    await refused.waitFor();
    assert.match(await refused.innerText(), /INSERT INTO sums\s+line 9.*Change\s+the list of aggregates.*State.*Ways\s+a replay is exact/s);
    assert.equal(await page.locator(".quote").count(), 0);
    await accessible(page, screen);
  };
  await page.goto("/jobs/default/sums/change");
  await type(page, "SQL", spec("MAX(cents)").sql);
  await page.locator("ins", { hasText: "MAX" }).waitFor();
  await click(page, "button", "Check in the cluster");
  await see(page, /stateChange: {id: "\w{12}", state: replay}/);
  await listsVerdict("change-verdict");
  await world.apply("sums", spec("MAX(cents)"));
  await page.goto("/jobs/default/sums");
  await listsVerdict("job-verdict");
  await page.locator(".verdict button.primary", { hasText: "Replay the sources" }).click();
  const asked = page.locator("dialog");
  await asked.getByText("Source carts reaches back to").waitFor();
  await asked.getByLabel("Read Kafka since").fill("soon");
  await asked.getByRole("button", { name: "Replay" }).click();
  await asked.getByText("must be a time such as").waitFor();
  await asked.getByLabel("Read Kafka since").fill("2020-01-01");
  await accessible(page, "job-replay-confirm");
  await asked.getByRole("button", { name: "Replay" }).click();
  await page.locator(".verdict.good .headline", { hasText: "records are left" }).waitFor();
  await page.getByRole("progressbar", { name: "Replayed" }).waitFor();
  await accessible(page, "job-replay");

  await click(page, "button", "Actions");
  await page.getByRole("button", { name: "Replay", exact: true }).click();
  await asked.getByRole("button", { name: "Replay" }).click();
  await asked.waitFor({ state: "hidden" });
  assert.match(await world.cli("audit"), /requests replay/);
  await world.cli("delete job sums --policy cancel");
  await world.cli("wait job/sums --for deleted");
});

scenario("an edit that fails is on the Overview and on its page, with its cause", async (page) => {
  const spec = { cluster: "eu-1", rollback: "never", checkpointing: { interval: "2s" }, settle: "10s" };
  await world.apply("scores", spec);
  await world.cli("wait job/scores --for condition=Ready");
  await world.apply("scores", { ...spec, jar: { uri: "local:///opt/flink/usrlib/job.jar", entryClass: "com.example.Crashes" } });
  const row = page.locator(".needs li", { hasText: "Failing since the last edit" });
  await row.locator(".quote", { hasText: "/ by zero" }).waitFor();
  assert.equal(await row.locator(".badge:is(.warn, .bad)").count(), 1);
  await click(page, "link", "scores");
  await page.locator(".verdict:is(.warn, .bad) .headline", { hasText: "Failing since the last edit" }).waitFor();
  await accessible(page, "job-failing");
  await world.cli("delete job scores --policy cancel");
  await world.cli("wait job/scores --for deleted");
});

scenario("a deleted job comes back with its state", async (page) => {
  await world.apply("returns", { cluster: "eu-1", settle: "10s" });
  await world.cli("wait job/returns --for condition=Ready");
  await world.cli("delete job returns --wait");
  await page.goto("/jobs/default/returns");
  await see(page, "Its last snapshot is");
  await accessible(page, "job-deleted");
  await click(page, "link", "See all jobs");
  await click(page, "link", "Deleted jobs");
  const row = page.getByRole("row", { name: /returns/ });
  await row.waitFor();
  await accessible(page, "deleted");
  await row.getByRole("button", { name: "Undelete" }).click();
  await page.locator("dialog", { hasText: "/savepoints/" }).getByRole("button", { name: "Undelete" }).click();
  await page.locator(".verdict.good").waitFor();
  await world.cli("delete job returns --policy cancel --wait");
  await page.goto("/access?tab=people");
  await see(page, "No roles were given");
  await accessible(page, "people");
});

scenario("a secret that the page seals reaches its job, and never leaves the page readable", async (page) => {
  const value = "pä$$-w0rd";
  const sent = [];
  page.on("request", (request) => sent.push(request.postData() ?? ""));
  await click(page, "link", "Jobs");
  await click(page, "link", "Secrets");
  await see(page, "default has no secrets");
  await click(page, "button", "New secret");
  await page.getByLabel("Name").fill("kafka");
  await page.getByLabel("Value", { exact: true }).fill(value);
  await see(page, "This page seals the value for eu-1");
  await accessible(page, "secret-new");
  await click(page, "button", "Seal and save");
  await page.getByRole("rowheader", { name: "kafka" }).waitFor();
  await world.apply("logins", { cluster: "eu-1", env: [{ name: "PASSWORD", sealed: "kafka" }] });
  await world.cli("wait job/logins --for condition=Ready");
  await world.do(`has eu-1 logins PASSWORD=${value}`);
  assert.ok(!sent.some((body) => body.includes("w0rd")));
  await page.reload();
  await page.getByRole("link", { name: "logins" }).waitFor();
  await accessible(page, "secrets");
  await click(page, "button", "Delete");
  await page.locator("dialog").getByRole("button", { name: "Delete" }).click();
  await see(page, "used by job logins");
  await world.cli("delete job logins --policy cancel --wait");
});

scenario("a jar goes from a file to a running job", async (page) => {
  const spec = '{cluster: eu-1, flinkVersion: "2.3", jar: {file: own.jar, entryClass: com.example.Main}}';
  await page.goto("/new?jar=1");
  await type(page, "Manifest", `apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: own}\nspec: ${spec}\n`);
  await click(page, "button", "Upload a jar");
  const choose = (text) =>
    page.getByLabel("Jar", { exact: true }).setInputFiles({ name: "own.jar", mimeType: "", buffer: Buffer.from(text) });
  await choose("no archive");
  await click(page, "button", "Upload");
  await see(page, "must be a jar");
  await accessible(page, "upload");
  await choose("PK\x03\x04own");
  await click(page, "button", "Upload");
  await see(page, "upload://own.jar");
  await click(page, "button", "Create job");
  await page.locator(".head .badge.good").waitFor();
  await world.cli("delete job own --policy cancel --wait");
});

scenario("a key counts as soon as the page or the menu is drawn", async (page) => {
  await page.addInitScript(() => {
    const pressWhenDrawn = (selector, key) => {
      const observer = new MutationObserver(() => {
        if (!document.querySelector(selector)) return;
        observer.disconnect();
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
      });
      observer.observe(document, { childList: true, subtree: true });
    };
    pressWhenDrawn(".shell", "/");
    pressWhenDrawn(".menu .card", "Escape");
  });
  await page.goto("/jobs/default/clicks");
  await page.getByRole("dialog", { name: "Jump to" }).waitFor();
  await page.keyboard.press("Escape");
  await click(page, "button", "Actions");
  assert.equal(await page.getByRole("button", { name: "Actions" }).getAttribute("aria-expanded"), "false");
});

scenario("a move is followed live", async (page) => {
  await page.keyboard.press("/");
  await page.keyboard.type("click");
  await page.getByRole("option", { name: /clicks/, selected: true }).waitFor();
  await accessible(page, "jump");
  await page.keyboard.press("Enter");
  await page.locator(".verdict.good").waitFor();
  await click(page, "button", "Actions");
  await click(page, "button", "Move");
  await page.getByLabel("To cluster").selectOption("eu-2");
  await see(page, "eu-2 first checks whether it can run the job");
  await click(page, "button", "Move");
  await page.locator(".steps .now").waitFor();
  await page.locator(".steps .done", { hasText: "Moved" }).waitFor();
  await page.locator(".facts", { hasText: "eu-2" }).waitFor();
  await page.locator("figcaption", { hasText: /Checkpoint size [\d.]+ MiB/ }).waitFor();
  await page.locator("figcaption", { hasText: /Checkpoint duration \d+ ms/ }).waitFor();
  await page.locator("figcaption", { hasText: "Restarts, planned or not" }).waitFor();
  await accessible(page, "job");
  await click(page, "link", "Snapshots");
  await see(page, "savepoints/");
  await accessible(page, "snapshots");
});

scenario("a job's page begins with its flow, and Delete is in a menu", async (page) => {
  await world.apply("wide", { cluster: "eu-1", settle: "10s" });
  await page.goto("/jobs/default/wide");
  const steps = page.locator(".flow li");
  await steps.filter({ hasText: html }).first().waitFor();
  assert.equal(await steps.count(), 101);
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(await page.locator("main h2").allInnerTexts(), ["Flow", "What happened", "Metrics"]);
  await page.locator("figcaption", { hasText: "Watermark delay 5 s" }).waitFor();
  await accessible(page, "job-flow");
  await click(page, "button", "Table");
  await page.getByRole("rowheader", { name: /^totals/ }).waitFor();
  assert.equal(await page.locator("main .primary").count(), 1);
  assert.equal(await page.getByRole("button", { name: "Delete" }).count(), 0);
  await click(page, "button", "Actions");
  await page.getByRole("button", { name: "Delete" }).focus();
  await accessible(page, "job-menu");
  await page.keyboard.press("Escape");
  await page.locator(".menu > button[aria-expanded=false]:focus").waitFor();
  await world.cli("suspend wide");
  await see(page, "The graph is shown while the job runs.");
  await world.cli("delete job wide --policy cancel --wait");
});

scenario("filters are in the address, and many jobs get one preview", async (page) => {
  await click(page, "link", "Jobs");
  await accessible(page, "jobs");
  await page.getByLabel("Labels").fill("team=shop");
  await page.waitForURL("**/jobs?labels=team%3Dshop");
  await page.reload();
  await see(page, "2 jobs");
  await page.getByLabel("Select all on this page").check();
  await click(page, "button", "Suspend");
  await page.locator("dialog").getByRole("rowheader", { name: "orders" }).waitFor();
  await accessible(page, "jobs-suspend");
  await click(page, "button", "Suspend");
  await page.locator(".badge", { hasText: "Suspended" }).nth(1).waitFor();
  await page.getByLabel("Search").fill(html);
  await see(page, "No job matches");
});

scenario("a failure is one click from its cause and two from its log, and HTML stays text", async (page) => {
  await world.do(`fail us-1 cannot parse ${html} \x1b[2J \u202e. Run \`waterwheel delete job broken\``);
  await world.apply(
    "broken",
    { cluster: "us-1", healing: { rules: [{ name: "stop", when: "failures >= 1", stop: "Correct the input" }] } },
    { annotations: { note: html } },
  );
  await page
    .locator(".needs li", { has: page.locator(".badge.bad") })
    .locator(".quote", { hasText: html })
    .waitFor();
  await accessible(page, "overview");
  await click(page, "link", "broken");
  const verdict = page.locator(".verdict.bad");
  await verdict.locator(".quote", { hasText: html }).waitFor();
  assert.match(await verdict.locator(".quote").innerText(), /\\u202e\. Run `waterwheel delete job broken`/);
  assert.doesNotMatch(await verdict.locator(".headline").innerText(), /cannot parse|waterwheel/);
  assert.equal(await verdict.getByRole("button", { name: /Delete/ }).count(), 0);
  assert.ok(await verdict.locator("details .detail").isHidden());
  await verdict.getByText("Details").click();
  assert.equal(await page.locator("main code", { hasText: "delete job" }).count(), 0);
  assert.doesNotMatch(await page.locator("body").textContent(), /[\p{Bidi_Control}]|(?![\n\t])\p{Cc}/u);
  await accessible(page, "job-failed");
  await click(page, "link", "Jobs");
  await page
    .getByRole("row", { name: /broken/ })
    .locator(".quote", { hasText: "IllegalStateException: cannot parse" })
    .waitFor();
  await accessible(page, "jobs-failed");
  await click(page, "link", "broken");
  await click(page, "link", "Failures");
  await page.locator(".failures li", { hasText: "A task failed" }).getByText("Stack trace").click();
  await see(page, "Parser.java:31");
  await accessible(page, "failures");
  await click(page, "link", "Show in the log");
  await see(page, "JobManager of run t1/r1");
  await see(page, "The failure is no longer in the part of this log that is kept");
  await page.goto("/jobs/default/broken/logs?run=t1/r1&process=0&text=record 1");
  await page.locator(".log .found", { hasText: html }).waitFor();
  await page.goto("/jobs/default/broken/logs?run=t9/r9");
  await see(page, "the log of that run is gone");
  await click(page, "link", "Logs");
  await page.getByRole("log").getByText(html).first().waitFor();
  assert.equal(await page.locator("main img").count(), 0);
  await click(page, "link", "Versions");
  await page.locator("pre.pad", { hasText: "<img src=x" }).waitFor();
  await page.goto("/new?jar=1");
  await type(page, "Manifest", `apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: '${html}', labels: {a: '${html}'}}\n`);
  await page.getByRole("alert").getByText("<img src=x").first().waitFor();
  assert.equal(await page.locator("main img").count(), 0);
  const spec = '{cluster: eu-1, flinkVersion: "2.3", jar: {uri: "local:///opt/flink/usrlib/job.jar", entryClass: com.example.Main}}';
  await type(page, "Manifest", `apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: broken}\nspec: ${spec}\n`);
  await see(page, "A job with this name exists");
  await type(page, "Manifest", "# \u202e");
  await page.locator(".cm-line mark", { hasText: "\\u202e" }).waitFor();
});

scenario("clusters are invited and drained, and tokens are created and audited", async (page) => {
  await click(page, "link", "Clusters");
  await click(page, "button", "Invite a cluster");
  await page.getByLabel("Name").fill("ap-1");
  await click(page, "button", "Create invitation");
  await see(page, "clusterName=ap-1");
  await accessible(page, "invite");
  await page.keyboard.press("Escape");
  await see(page, "Invited");
  await accessible(page, "clusters");
  await page.getByRole("row", { name: /^eu-2/ }).getByRole("button", { name: "Drain" }).click();
  await page.getByLabel("To cluster").selectOption("eu-1");
  await page
    .locator("dialog")
    .getByRole("row", { name: /clicks eu-1/ })
    .waitFor();
  await accessible(page, "drain");
  await click(page, "button", "Drain");
  await see(page, "Move from eu-2 to eu-1");
  await click(page, "link", "Access");
  await accessible(page, "access");
  await click(page, "link", "Tokens");
  await click(page, "button", "New token");
  await page.getByLabel("Name").fill("ci");
  await click(page, "button", "Create");
  await see(page, "wwt_");
  await click(page, "button", "Close");
  await accessible(page, "tokens");
  await click(page, "link", "Audit log");
  await see(page, "token.create");
  await accessible(page, "audit");
});

scenario("a cluster is checked from its page", async (page) => {
  await world.do("join ca-1"); // earlier scenarios leave us-1 failing each job, and eu-2 drained
  await page.goto("/clusters/ca-1");
  await click(page, "button", "Check the cluster");
  await see(page, "a new run continued from that savepoint");
  await see(page, "Jobs with state can run there.");
  await accessible(page, "cluster-check");
});

scenario("a lost cluster is on its page and on its jobs, and a failover warns of a job that still runs", async (page) => {
  await world.do("join ap-2");
  await world.apply("billing", { cluster: "ap-2", checkpointing: { interval: "1s" }, settle: "10s" });
  await world.cli("wait job/billing --for condition=Ready");
  await page.goto("/jobs/default/billing");
  await page.locator(".facts").getByRole("link", { name: "ap-2" }).click();
  await page.getByRole("rowheader", { name: "billing" }).waitFor();
  await page.locator(".pairs > div", { hasText: "Logs" }).getByText("Can be read here").waitFor();
  await click(page, "button", "Cordon");
  await page.locator(".events li", { hasText: "Closed to new jobs, by admin/test" }).waitFor();
  await accessible(page, "cluster");
  await world.do("leave ap-2");
  await page.locator(".head .badge.warn", { hasText: "Not connected" }).waitFor();
  await page.locator(".events li", { hasText: "Its agent went silent" }).waitFor();
  await accessible(page, "cluster-lost");
  await click(page, "link", "billing");
  await page.locator(".verdict.warn .headline", { hasText: "Cluster ap-2 is lost" }).waitFor();
  assert.equal(await page.locator(":is(.head, .verdict) .good").count(), 0);
  await accessible(page, "job-lost");
  await click(page, "button", "Plan a failover");
  await page.getByLabel("To cluster").selectOption("eu-1");
  await page.locator("dialog .notice.warn", { hasText: "billing still runs there" }).waitFor();
  await see(page.locator("dialog"), "Has a fence");
  await accessible(page, "failover");
  await page.getByLabel("ap-2 is down").check();
  await click(page, "button", "Fail over");
  await page.locator(".verdict .notice", { hasText: /Failover from ap-2 to eu-1, by admin\/test.*rows can repeat/ }).waitFor();
  await accessible(page, "job-failed-over");
  await page.locator(".verdict").getByRole("link", { name: "ap-2" }).click();
  await page.locator(".events li", { hasText: "billing: Failover from ap-2 to eu-1, by admin/test" }).waitFor();
  await accessible(page, "cluster-failed-over");
});

scenario("the menu of a phone has all that the desktop has, and an unknown address leads back", async (page) => {
  assert.equal((await page.goto("/job/clicks")).status(), 404);
  await see(page, "The console has no page at this address");
  await accessible(page, "not-found");
  await page.setViewportSize(phone);
  assert.ok(await page.getByRole("button", { name: "Sign out" }).isHidden());
  await click(page, "button", "More");
  await page.getByRole("button", { name: "Sign out" }).waitFor();
  await page.getByRole("button", { name: "Jump to" }).click();
  await page.keyboard.type("us-1");
  await page.getByRole("option", { name: "us-1 cluster", selected: true }).click();
  await page.getByRole("heading", { name: "us-1" }).waitFor();
  await page.goto("/clusters/us-2");
  await see(page, "This cluster does not exist");
});

const token = (name, role) => async () => {
  await world.cli(`token create ${name} --role ${role} --all-tenants --out ${name}.yaml --hub-address ${world.address}`);
  return `${name}.yaml`;
};

scenario(
  "a viewer sees no button that it may not use",
  async (page) => {
    for (const path of [
      "/",
      "/jobs",
      "/jobs/default/payments",
      "/new",
      "/jobs/default/payments/versions",
      "/jobs/default/clicks/snapshots",
      "/clusters",
      "/clusters/eu-1",
      "/access",
    ]) {
      await page.goto(path);
      await page.locator("main .card").first().waitFor();
      await page.locator(".loading").first().waitFor({ state: "detached" });
      const controls = await page.locator("main :is(button:not([aria-pressed]), .button, td input, [role=alert])").allInnerTexts();
      assert.deepEqual(controls, [], path);
    }
  },
  token("guest", "viewer"),
);

scenario("a rollout is planned, halts at a bad image, and goes on with a good one", async (page) => {
  await world.do("join sa-1");
  await world.do("offer sa-1 flink:old");
  for (const name of ["first", "second"]) {
    await world.apply(name, { cluster: "sa-1", settle: "10s", checkpointing: { interval: "2s" } }, { labels: { fleet: "asia" } });
    await world.cli(`wait job/${name}`);
  }
  await world.do("offer sa-1 flink:throws");
  await page.goto("/jobs/default/first");
  await see(page, "flink:throws");
  await accessible(page, "job-outdated");
  await page.goto("/rollouts");
  await click(page, "button", "New rollout");
  await page.getByLabel("Labels").fill("fleet=asia");
  await page.getByRole("button", { name: "Restart 2 jobs" }).waitFor();
  await accessible(page, "rollout-plan");
  await click(page, "button", "Restart 2 jobs");
  await see(page, "A job has failed and is rolled back.");
  await accessible(page, "rollout-halted");
  await world.do("offer sa-1 flink:new");
  await click(page, "button", "Resume");
  await see(page, "2 settled");
});

scenario("a job's page shows an open request, and withdraws it", async (page) => {
  await world.apply("resting", { cluster: "eu-1", state: "suspended" });
  await world.cli("restart resting --empty");
  await page.goto("/jobs/default/resting");
  await see(page, "Open request restart-1:");
  await see(page, "restart without state, by admin/test");
  await accessible(page, "job-request");
  await click(page, "button", "Withdraw");
  await click(page.getByRole("dialog"), "button", "Withdraw");
  await see(page, "Request restart-1 was to restart without state. It was withdrawn.");
  await page.getByText("request restart-1:").waitFor({ state: "detached" });
});

scenario("a job's page names each slot that was left or rests, until it is acknowledged", async (page) => {
  const reads = (slot) => {
    const jar = { uri: "local:///opt/flink/usrlib/job.jar", entryClass: "com.example.Main", args: [`slot=${slot}@db`] };
    return world.apply("copy", { cluster: "eu-1", settle: "10s", jar });
  };
  await reads("copy_orders");
  while (!(await world.cli("get job copy -o json")).includes('"copy_orders"')) await page.waitForTimeout(500);
  await reads("copy_refunds");
  await page.goto("/jobs/default/copy");
  await see(page, "slot copy_orders is left behind");
  await see(page, "Running, replication slot left");
  await accessible(page, "job-slot-left");
  await world.cli("suspend copy --wait");
  await see(page, "SELECT pg_drop_replication_slot('copy_refunds');");
  await accessible(page, "job-slot-rests");
  await click(page, "button", "Acknowledge the replication slots");
  await accessible(page, "job-slot-acknowledge");
  await page.getByRole("dialog").getByRole("button", { name: "Acknowledge" }).click();
  await page.getByText("Replication slot copy_refunds rests").first().waitFor({ state: "detached" });
});

scenario("a page says that the hub is away, and continues after its restart", async (page) => {
  await click(page, "link", "Jobs");
  await see(page, "clicks");
  await world.do("stop");
  await see(page, "The hub has not answered since");
  await see(page, "clicks");
  await accessible(page, "hub-away");
  await world.do("start");
  await world.apply("later", { cluster: "eu-1" });
  await see(page, "later");
  await page.getByText("The hub has not answered since").waitFor({ state: "detached" });
});

scenario(
  "an ended session asks to sign in, and keeps the draft",
  async (page) => {
    await click(page, "link", "New job");
    await type(page, "SQL", "-- my draft");
    await see(page, "Discard");
    await page.context().clearCookies(); // as the browser does when the session expires
    await page.keyboard.type("!");
    await see(page, "Your session has ended.");
    await page.goto(`/${new URL(await world.link("shift.yaml")).hash}`);
    await click(page, "link", "New job");
    await see(page, "-- my draft");
    await click(page, "link", "Overview");
    await world.cli("token revoke shift --all-tenants");
    await see(page, "Your session has ended.");
  },
  token("shift", "operator"),
);

assert.ok(chosen > 0, `ONLY=${process.env.ONLY}: no scenario has that text in its name`);
