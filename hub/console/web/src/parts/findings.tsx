import { reasonWords } from "../format";
import type { Finding, Job } from "../gen/waterwheel/flink/v1/job_pb";
import { Badge } from "./basics";

/** Those of a status that is not live may be over. */
export const findingsOf = ({ status }: Job) => (status?.freshness === "live" ? status.findings : []);

/** The name of a kind reads as a sentence, so a kind of a later release needs nothing here. */
export function FindingBadge({ of }: { of: Finding }) {
  return <Badge tone={of.silenced ? "idle" : "warn"}>{reasonWords(of.kind) + (of.silenced ? ", silenced" : "")}</Badge>;
}

/** For lists: each kind once, without the one that the state names already. */
export function OtherFindings({ job }: { job: Job }) {
  const all = findingsOf(job).filter((f) => !f.silenced && f.kind !== job.status?.summary?.reason);
  return <>{[...new Map(all.map((f) => [f.kind, f])).values()].map((f) => [" ", <FindingBadge key={f.kind} of={f} />])}</>;
}
