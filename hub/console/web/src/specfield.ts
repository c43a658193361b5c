/** Returns a manifest whose spec has another value in one field. All else stays as it was typed, with its comments. */
export function withSpecField(manifest: string, name: string, value: unknown): string {
  const text = JSON.stringify(value);
  if (manifest.trimStart().startsWith("{")) return inJson(manifest, name, value) ?? refuse(name, text);
  const lines = manifest.split("\n");
  const spec = lines.findIndex((line) => /^spec:\s*(#.*)?$/.test(line));
  const indent = /^ +/.exec(lines.slice(spec + 1).find((line) => !/^\s*(#.*)?$/.test(line)) ?? "")?.[0];
  if (spec < 0 || !indent) return refuse(name, text);
  const start = lines.findIndex((line, i) => i > spec && line.startsWith(`${indent}${name}:`));
  let end = start + 1;
  while (start >= 0 && new RegExp(`^${indent}[ -]`).test(lines[end] ?? "")) end++;
  lines.splice(start < 0 ? spec + 1 : start, start < 0 ? 0 : end - start, `${indent}${name}: ${text}`);
  return lines.join("\n");
}

function inJson(manifest: string, name: string, value: unknown): string | undefined {
  try {
    const job = JSON.parse(manifest);
    return JSON.stringify({ ...job, spec: { ...job.spec, [name]: value } }, null, 2);
  } catch {
    return undefined;
  }
}

function refuse(name: string, text: string): never {
  throw new Error(`The page cannot change this manifest. Add this to its spec: ${name}: ${text}`);
}
