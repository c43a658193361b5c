import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "../api";
import type { ManifestFault } from "../gen/waterwheel/admin/v1/manifest_pb";
import { Notice, Problem } from "./basics";
import { FaultNotice } from "./fault";

interface Text {
  yaml: string;
  sql: string;
}

interface Search {
  waiting?: string;
  written?: string;
  faults?: ManifestFault[];
  error?: unknown;
}

/** Has the columns of the first table without any written. `take` gets the SQL with them, and throws if it no longer fits. */
export function useDiscover(prepare: () => Promise<Text>, take: (before: string, after: string) => void, tenant?: string) {
  const [search, setSearch] = useState<Search>({});
  const stream = useRef<AbortController | undefined>(undefined);
  useEffect(() => () => stream.current?.abort(), []);
  const start = async () => {
    stream.current = new AbortController();
    setSearch({ waiting: "The hub reads the statements" });
    try {
      const manifest = await prepare();
      let end: Search = { error: "The connection to the hub has ended. Try again." };
      for await (const { waiting, table, faults } of api.discover.discoverInManifest(
        { tenant, manifest },
        { signal: stream.current.signal },
      )) {
        if (waiting) setSearch({ waiting });
        if (faults.length > 0) end = { faults };
        if (!table) continue;
        take(manifest.sql, table.sql);
        end = { written: table.name };
      }
      setSearch(end);
    } catch (error) {
      setSearch({ error });
    }
  };
  return { search, start };
}

export function Discovery({ search: { waiting, written, faults, error } }: { search: Search }) {
  if (!waiting && !written && !faults && !error) return null;
  return (
    <div class="stack pad">
      {waiting && <Notice tone="busy">{waiting}…</Notice>}
      {written && (
        <Notice tone="good">
          The table <samp>{written}</samp> has its columns now. The comments say what was guessed.
        </Notice>
      )}
      {faults?.map((f) => (
        <FaultNotice key={f.message} of={f} />
      ))}
      <Problem error={error} />
    </div>
  );
}
