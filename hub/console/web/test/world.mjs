// A hub with agents (e2e/console), the command line, and Chromium.
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

const program = process.env.WATERWHEEL_WORLD ?? join(import.meta.dirname, "../../../../bin/console-world");

export const launch = () =>
  chromium.launch({
    executablePath:
      process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium || command -v chromium-browser"], { encoding: "utf8" }).trim(),
    args: ["--disable-gpu", "--disable-quic"],
  });

export async function startWorld() {
  const dir = mkdtempSync(join(tmpdir(), "waterwheel-console-"));
  const children = [];
  const start = (args, config, errors) => {
    const child = spawn(program, args, { env: { ...process.env, WATERWHEEL_CONFIG: join(dir, config) }, stdio: ["pipe", "pipe", errors] });
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    children.push({ child, ended: once(child, "exit") });
    const line = async () => (await lines.next()).value ?? Promise.reject(new Error(`${args.join(" ")} has ended`));
    return { child, line };
  };
  const world = start(["world", dir], "admin.yaml", "inherit");
  const cli = (line, input = "") =>
    new Promise((resolve, reject) => {
      const options = { cwd: dir, env: { ...process.env, WATERWHEEL_CONFIG: join(dir, "admin.yaml") } };
      execFile(program, line.split(" "), options, (error, out) => (error ? reject(error) : resolve(out))).stdin.end(input);
    });
  const address = await world.line();
  await cli(`config set-context test --hub ${address} --identity hub/admin/test`);
  return {
    dir,
    address,
    cli,
    /** A command of e2e/console. */
    do: (command) => {
      world.child.stdin.write(`${command}\n`);
      return world.line();
    },
    apply: (name, spec, metadata = {}) => {
      const jar = spec.sql ? undefined : { uri: "local:///opt/flink/usrlib/job.jar", entryClass: "com.example.Main" };
      const job = {
        apiVersion: "waterwheel.dev/v1",
        kind: "Job",
        metadata: { name, ...metadata },
        spec: { flinkVersion: "2.3", jar, ...spec },
      };
      return cli("apply -f -", JSON.stringify(job));
    },
    /** The link that `waterwheel console` prints for a file of contexts. */
    link: (config = "admin.yaml") => start(["console", "--no-browser"], config, "ignore").line(),
    close: async () => {
      for (const { child } of children) child.kill();
      await Promise.all(children.map((c) => c.ended));
      rmSync(dir, { recursive: true });
    },
  };
}
