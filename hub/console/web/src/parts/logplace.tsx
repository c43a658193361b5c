import type { LogSource } from "../gen/waterwheel/admin/v1/inspect_pb";
import type { FailureGroup } from "../gen/waterwheel/flink/v1/failure_pb";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { idOf, jobPath } from "../route";
import { Notice } from "./basics";

/** The most lines of a process that the hub gives. */
export const searchedLines = 10_000;

/** Where a failure is in the logs. */
export interface Place {
  run: string;
  processId: string;
  exception: string;
  text: string;
}

/** A TaskManager's crash is in its own log. The JobManager logs every other failure. A log does not say how its process ended. */
export function linkToLog(job: Job, { origin, term, run, processId, cause }: FailureGroup): string {
  const query = new URLSearchParams({ run: `t${term}/r${run}`, process: processId ? "-1" : "0" });
  const hasEnded = origin === "JobManager" || origin === "TaskManager";
  const [start = ""] = (hasEnded ? "" : (cause?.text ?? "")).slice(0, 60).split(/ \(|…|\*\*\*/);
  for (const [name, value] of Object.entries({ id: processId, previous: hasEnded ? "1" : "", exception: cause?.exception, text: start })) {
    if (value) query.set(name, value);
  }
  return `${jobPath(idOf(job), "logs")}?${query}`;
}

export function placeIn(query: URLSearchParams): Place | undefined {
  const get = (name: string) => query.get(name) ?? "";
  return get("run") ? { run: get("run"), processId: get("id"), exception: get("exception"), text: get("text") } : undefined;
}

/** The number of the last line with the failure's exception and text, or else with one of them. */
export function findPlace(lines: { n: number; text: string }[], place?: Place): number | undefined {
  const { exception = "", text = "" } = place ?? {};
  for (const wanted of [[exception, text], [text], [exception]]) {
    const parts = wanted.filter(Boolean);
    const line = parts.length > 0 ? lines.findLast((l) => parts.every((part) => l.text.includes(part))) : undefined;
    if (line) return line.n;
  }
}

function noteOn(place: Place, isFound: boolean, source?: LogSource): string {
  if (isFound) return "The failure is marked.";
  if (!source) return "The log of the failure cannot be read.";
  if (place.exception || place.text) return "The failure is no longer in the part of this log that is kept.";
  return source.run === place.run ? "This log is of the run that failed." : "This log may be of another run than the one that failed.";
}

export function PlaceNote({ job, place, source, isFound }: { job: Job; place: Place; source?: LogSource; isFound: boolean }) {
  return (
    <div class="pad">
      <Notice tone="idle">
        {noteOn(place, isFound, source)} <a href={jobPath(idOf(job), "logs")}>Follow the present log</a>
      </Notice>
    </div>
  );
}
