import { Code, ConnectError } from "@connectrpc/connect";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { api, messageOf } from "../api";
import type { ManifestFault } from "../gen/waterwheel/admin/v1/manifest_pb";
import type { TryProgress } from "../gen/waterwheel/flink/v1/rows_pb";
import { Badge, Button, Card, Input, Notice, Problem, Select } from "./basics";
import { Quote } from "./cause";
import { FaultNotice } from "./fault";
import { Rows } from "./rows";

interface Text {
  yaml: string;
  sql: string;
}

/** A try as far as it has come. */
interface Run {
  of: Text;
  isOpen: boolean;
  progress?: TryProgress;
  faults?: ManifestFault[];
  error?: unknown;
}

const rowLimits: Record<string, number> = { "100": 100, "1,000": 1000 };
const timeLimits: Record<string, bigint> = { "30 s": 30n, "2 min": 120n, "5 min": 300n };

/** The tries of an editor's text, one at a time. `prepare` can complete the text first. */
export function useTry(manifest: Text, prepare: () => Promise<Text>, tenant?: string) {
  const [options, setOptions] = useState({ query: "", rows: "100", time: "30 s" });
  const [run, setRun] = useState<Run>();
  const stream = useRef<AbortController | undefined>(undefined);
  useEffect(() => () => stream.current?.abort(), []);
  const start = async () => {
    stream.current?.abort();
    stream.current = new AbortController();
    const { signal } = stream.current;
    const show = (next: Partial<Run>) => signal.aborted || setRun((last) => last && { ...last, ...next });
    const query = options.query.trim() && options.query;
    const request = { tenant, query, rows: rowLimits[options.rows], time: { seconds: timeLimits[options.time] } };
    setRun({ of: manifest, isOpen: true });
    try {
      const of = await prepare();
      show({ of });
      for await (const { progress, faults } of api.tries.tryManifest({ ...request, manifest: of }, { signal })) {
        if (progress) show({ progress });
        if (faults.length > 0) show({ faults });
      }
      show({ isOpen: false });
    } catch (error) {
      show({ isOpen: false, error });
    }
  };
  const stop = () => {
    stream.current?.abort();
    setRun((last) => last && { ...last, isOpen: false });
  };
  const isOfThisText = run?.of.yaml === manifest.yaml && run.of.sql === manifest.sql;
  return { options, setOptions, run, isOfThisText, start, stop };
}

function statusOf({ isOpen, progress, faults, error }: Run): string {
  const hasRun = !!progress?.tables.length;
  if (isOpen) return hasRun ? "The statements run." : `${progress?.waiting || "The hub reads the statements"}…`;
  const end = progress?.end || (faults || error ? "" : "You have stopped the try.");
  return hasRun ? `${end} It ran without the job's state, and wrote to no sink.` : end;
}

function Failure({ of: { error, progress } }: { of: Run }) {
  if (!error) return null;
  const { code } = ConnectError.from(error);
  if (progress && code === Code.Unknown) return <Problem error="The connection to the hub has ended. Try again." />;
  const canQuoteRows = progress && code === Code.FailedPrecondition;
  if (!canQuoteRows) return <Problem error={error} />;
  return (
    <>
      <Notice tone="bad">The try has failed.</Notice>
      <Quote from="Cause">{messageOf(error)}</Quote>
    </>
  );
}

export function Try({ options, setOptions, run, isOfThisText, start, stop }: ReturnType<typeof useTry>) {
  const tryButton = useRef<HTMLButtonElement>(null);
  const body = useRef<HTMLDivElement>(null);
  const hasBegun = run?.isOpen && !run.progress;
  useEffect(() => {
    if (hasBegun) body.current?.scrollIntoView({ block: "nearest" });
  }, [hasBegun]);
  const set = (name: keyof typeof options) => (value: string) => setOptions({ ...options, [name]: value });
  const tables = run?.progress?.tables;
  // Not drawn again at each key that is typed.
  const rows = useMemo(() => tables?.map((table, i) => <Rows key={i} of={table} />), [tables]);
  const submit = (event: Event) => {
    event.preventDefault();
    void start();
  };
  return (
    <Card
      title="Rows"
      tools={run && (!isOfThisText ? <Badge tone="idle">Of an earlier text</Badge> : run.isOpen && <Badge tone="busy">Trying</Badge>)}
    >
      <div class={run?.isOpen ? "stack pad try open" : "stack pad try"} ref={body}>
        <form class="filters" onSubmit={submit} onKeyDown={(e) => e.key === "Enter" && (e.ctrlKey || e.metaKey) && submit(e)}>
          <Input
            label="Query, in place of the INSERTs"
            hint="Optional: SELECT * FROM …"
            optional
            value={options.query}
            set={set("query")}
          />
          <Select label="Most rows" options={Object.keys(rowLimits)} value={options.rows} set={set("rows")} />
          <Select label="Most time" options={Object.keys(timeLimits)} value={options.time} set={set("time")} />
          <div class="row">
            <button type="submit" ref={tryButton} aria-keyshortcuts="Control+Enter Meta+Enter">
              Try
            </button>
            <Button
              disabled={!run?.isOpen}
              onClick={() => {
                tryButton.current?.focus(); // a disabled button loses the focus
                stop();
              }}
            >
              Stop
            </Button>
          </div>
        </form>
        <p class="muted" role="status">
          {run
            ? statusOf(run)
            : "Try runs the statements on the real sources, and writes to no sink. In the editor, press Ctrl-Enter or ⌘-Enter."}
        </p>
        {run?.faults?.map((f) => (
          <FaultNotice key={`${f.source}${f.line}${f.message}`} of={f} />
        ))}
        {run && <Failure of={run} />}
        {rows}
      </div>
    </Card>
  );
}
