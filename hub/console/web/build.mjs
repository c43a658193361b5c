// Builds ../dist, which the hub embeds. With --check it only compares.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";

process.chdir(import.meta.dirname);
const dist = "../dist";
const { outputFiles, metafile } = await build({
  absWorkingDir: import.meta.dirname,
  entryPoints: ["src/main.tsx", "src/style.css"],
  entryNames: "[name]-[hash]",
  outdir: dist,
  bundle: true,
  splitting: true,
  minify: true,
  format: "esm",
  target: "es2022",
  legalComments: "none",
  metafile: true,
  write: false,
});

const files = new Map(outputFiles.map((f) => [basename(f.path), f.text]));
const outputOf = (entry) => Object.keys(metafile.outputs).find((name) => metafile.outputs[name].entryPoint === entry);
const main = outputOf("src/main.tsx");
const preloads = metafile.outputs[main].imports.filter((i) => i.kind === "import-statement").map((i) => i.path);
const tags = [
  `<link rel="stylesheet" href="/assets/${basename(outputOf("src/style.css"))}">`,
  ...preloads.map((path) => `<link rel="modulepreload" href="/assets/${basename(path)}">`),
  `<script type="module" src="/assets/${basename(main)}"></script>`,
];
files.set("index.html", readFileSync("src/index.html", "utf8").replace("<!-- assets -->", tags.join("\n")));
files.set("icon.svg", readFileSync("src/icon.svg", "utf8"));

const packages = new Set(Object.keys(metafile.inputs).flatMap((path) => path.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []));
// A package without a file for its licence has the notices at the top of its sources.
const noticesInSources = (dir) => {
  const sources = Object.keys(metafile.inputs).filter((path) => path.startsWith(`${dir}/`));
  const notices = sources.flatMap((path) => readFileSync(path, "utf8").match(/^\/\/ Copyright.*\n(\/\/.*\n)*/)?.[0] ?? []);
  return [...new Set(notices)].sort().join("\n");
};
const licenses = [...packages].sort().map((dir) => {
  const { name, version, license } = JSON.parse(readFileSync(join(dir, "package.json"), "utf8"));
  const file = join(dir, "LICENSE");
  const text = existsSync(file) ? readFileSync(file, "utf8").replaceAll("\r", "").trim() : noticesInSources(dir);
  return `${name} ${version}: ${license}\n\n${text}`.trim();
});
files.set("licenses.txt", `${licenses.join("\n\n----\n\n")}\n`);

if (process.argv.includes("--check")) {
  const names = new Set([...files.keys(), ...readdirSync(dist)]);
  const stale = [...names].filter((name) => !existsSync(join(dist, name)) || readFileSync(join(dist, name), "utf8") !== files.get(name));
  if (stale.length > 0) {
    console.error(`hub/console/dist is out of date: ${stale.join(", ")}\nRun: make console`);
    process.exit(1);
  }
} else {
  rmSync(dist, { recursive: true, force: true });
  mkdirSync(dist);
  for (const [name, text] of files) writeFileSync(join(dist, name), text);
}
