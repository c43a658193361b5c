import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { api } from "../api";
import type { LogSource } from "../gen/waterwheel/admin/v1/inspect_pb";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { pause, visible } from "../live";
import { Button, Card, Input, Problem, Select, Sentence } from "../parts/basics";
import { findPlace, PlaceNote, placeIn, searchedLines } from "../parts/logplace";
import { go, idOf, useAddress, withQuery } from "../route";
import { useStore } from "../store";

const maxLines = 2000;

interface Line {
  n: number;
  text: string;
  level?: string;
}

interface Log {
  lines: Line[];
  source?: LogSource;
  end?: string;
  error?: unknown;
}

/** A line of a stack trace has the level of the line that it belongs to. */
function levelOf(line: string, before?: string): string | undefined {
  if (/^(\[[^\]]+\] )?(\s+at |\s+\.\.\. \d+ |\s*Suppressed: |Caused by: |[\w.$]+(Exception|Error)\b)/.test(line)) return before;
  return line.slice(0, 70).match(/\b(FATAL|ERROR|WARN|INFO|DEBUG|TRACE)\b/)?.[1];
}

function LogLine({ line: { text, level = "" }, isFound }: { line: Line; isFound: boolean }) {
  if (isFound) return <div class={`found ${level}`}>{text}</div>;
  const at = level ? text.slice(0, 70).indexOf(level) : -1;
  if (at < 0) return <div class={level}>{text}</div>;
  return (
    <div class={level}>
      <span>{text.slice(0, at)}</span>
      <b>{level}</b>
      {text.slice(at + level.length)}
    </div>
  );
}

export function Logs({ job }: { job: Job }) {
  const { tenant, name } = idOf(job);
  const query = useAddress().searchParams;
  const taskManager = Number(query.get("process") ?? -1) || 0;
  const previous = query.has("previous");
  const place = placeIn(query);
  const { run = "", processId = "" } = place ?? {};
  const [log, setLog] = useState<Log>({ lines: [] });
  const [filter, setFilter] = useState("");
  const [attempt, setAttempt] = useState(0);
  const shown = useStore(visible);
  // A new run or state can have a log where there was none.
  const moment = run ? `${attempt}` : `${attempt} ${job.status?.term} ${job.status?.run} ${job.status?.summary?.ready}`;
  useEffect(() => {
    if (!shown || !moment) return;
    const abort = new AbortController();
    let now: Log = { lines: [] };
    let n = 0;
    let level: string | undefined;
    const lineOf = (text: string): Line => {
      level = levelOf(text, level);
      return { n: n++, text, level };
    };
    const show = (next: Partial<Log>) => {
      now = { ...now, ...next };
      if (!abort.signal.aborted) setLog(now);
    };
    show({});
    void (async () => {
      try {
        for await (const m of api.inspect.streamLogs(
          { tenant, name, taskManager, previous, follow: !previous && !run, run, processId, tailLines: run ? searchedLines : 0 },
          { signal: abort.signal },
        )) {
          if (m.lines.length === 0 && !m.source && !m.end) continue;
          show({
            source: m.source ?? now.source,
            end: m.end,
            lines: [...now.lines, ...m.lines.map(lineOf)].slice(run ? -searchedLines : -maxLines),
          });
          await pause(m.lines.length / 10); // the page stays usable beside a fast log
        }
        show({ end: now.end || "End of the log." });
      } catch (error) {
        show({ error });
      }
    })();
    return () => abort.abort();
  }, [tenant, name, taskManager, previous, run, processId, shown, moment]);

  const view = useRef<HTMLDivElement>(null);
  const atEnd = useRef(true);
  const found = useMemo(() => (log.end ? findPlace(log.lines, place) : undefined), [log, query.toString()]);
  useLayoutEffect(() => {
    const line = view.current?.querySelector(".found");
    if (found === undefined || !line) return;
    atEnd.current = false;
    line.scrollIntoView({ block: "center" });
  }, [found]);
  useLayoutEffect(() => {
    if (atEnd.current) view.current?.scrollTo(0, view.current.scrollHeight);
  });
  const processes = [
    "All",
    "JobManager",
    ...Array.from({ length: Math.max(1, taskManager, log.source?.taskManagers ?? 0) }, (_, i) => `TaskManager ${i + 1}`),
  ];
  const lines = log.lines.filter((line) => line.text.toLowerCase().includes(filter.toLowerCase()));
  return (
    <Card>
      <div class="filters pad">
        <Select
          label="Process"
          options={processes}
          value={processes[taskManager + 1] ?? ""}
          set={(p) => go(withQuery({ process: String(processes.indexOf(p) - 1), id: "" }), true)}
        />
        <Input label="Lines with" hint="Any text" optional value={filter} set={setFilter} />
        <label class="row">
          <input
            type="checkbox"
            checked={previous}
            onChange={(e) => go(withQuery({ previous: e.currentTarget.checked ? "1" : "" }), true)}
          />
          Previous process
        </label>
      </div>
      {place && (log.end || !!log.error) && <PlaceNote job={job} place={place} source={log.source} isFound={found !== undefined} />}
      {(log.lines.length > 0 || !log.error) && (
        <div
          class="log"
          role="log"
          aria-label="Log"
          aria-live="off"
          tabIndex={0}
          ref={view}
          onScroll={({ currentTarget: e }) => {
            atEnd.current = e.scrollHeight - e.scrollTop - e.clientHeight < 40;
          }}
        >
          {lines.map((line) => (
            <LogLine key={line.n} line={line} isFound={line.n === found} />
          ))}
          {lines.length === 0 && <div>{!log.source ? "Asking the agent…" : filter ? "No line has this text." : "No lines yet."}</div>}
        </div>
      )}
      <footer class="row pad">
        <div class="grow muted">
          <Problem error={log.error} />
          {log.source && !log.error && (
            <Sentence
              text={`${log.source.process} of run ${log.source.run} on ${log.source.cluster}. ${log.source.note} ${log.end || "Following."}`}
            />
          )}
        </div>
        {(!!log.error || log.end) && <Button onClick={() => setAttempt(attempt + 1)}>Read again</Button>}
      </footer>
    </Card>
  );
}
