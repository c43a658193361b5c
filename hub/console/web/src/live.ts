import type { MessageInitShape } from "@bufbuild/protobuf";
import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "./api";
import type { WatchJobsRequestSchema } from "./gen/waterwheel/admin/v1/fleet_pb";
import { Store, useStore } from "./store";

/** Counts the changes that this page has made. */
export const changes = new Store(0);

// A hidden tab holds no stream: without HTTP/2 a browser has only six connections for all tabs.
export const visible = new Store(!document.hidden);
document.addEventListener("visibilitychange", () => visible.set(!document.hidden));

export const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export interface Loaded<T> {
  data?: T;
  error?: unknown;
}

interface Options {
  /** Seconds between loads; absent: only after a change. */
  every?: number;
  /** Loads again when one of these jobs changes. */
  watch?: MessageInitShape<typeof WatchJobsRequestSchema>;
}

/** Loads data and keeps it up to date. It starts over when the JSON of `key` changes; the old data stays until then. */
export function useLoad<T>(key: unknown, load: (call: { signal: AbortSignal }) => Promise<T>, options: Options = {}): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T>>({});
  const latest = useRef({ load, options });
  latest.current = { load, options };
  const id = JSON.stringify([key, useStore(changes)]);
  const shown = useStore(visible);
  useEffect(() => {
    const { every, watch } = latest.current.options;
    if (!id || (!shown && (every || watch))) return;
    const abort = new AbortController();
    const { signal } = abort;
    let wake = () => {};
    void (async () => {
      while (!signal.aborted) {
        const changed = new Promise<void>((resolve) => {
          wake = resolve;
        });
        const next = await latest.current.load({ signal }).then(
          (data): Loaded<T> => ({ data }),
          (error: unknown): Loaded<T> => ({ error }),
        );
        if (signal.aborted) return;
        setLoaded((last) => ({ data: last.data, ...next }));
        if (!every) return;
        await Promise.all([pause(500), Promise.race([changed, pause(next.error ? 2000 : every * 1000)])]);
      }
    })();
    if (watch) void follow(watch, signal, () => wake());
    return () => abort.abort();
  }, [id, shown]);
  return loaded;
}

async function follow(request: NonNullable<Options["watch"]>, signal: AbortSignal, changed: () => void) {
  while (!signal.aborted) {
    try {
      for await (const m of api.fleet.watchJobs({ ...request, light: true, emptySnapshot: true }, { signal })) {
        if (m.snapshot || m.jobs.length > 0 || m.removed.length > 0) changed();
      }
    } catch {
      // The next load shows what is wrong.
    }
    changed();
    await pause(2000);
  }
}
