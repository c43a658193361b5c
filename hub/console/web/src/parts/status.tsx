import { reasonWords, secondsOf, span, withLocalTimes } from "../format";
import type { Job, Move } from "../gen/waterwheel/flink/v1/job_pb";
import { Badge, type Tone } from "./basics";

export function toneOfState(state: string): Tone {
  if (state === "Running") return "good";
  if (state === "Failed" || state === "Failing") return "bad";
  return ["Suspended", "Finished", "Unknown"].includes(state) ? "idle" : "busy";
}

/** As the hub's summary says. A job that has failed is never calm, also while its agent still tries by itself. */
export function toneOf({ status }: Job): Tone {
  const summary = status?.summary;
  if (summary?.needsPerson) return summary.severity === "critical" ? "bad" : "warn";
  if (summary?.ready) return "good";
  if (status?.state === "Failing" || status?.state === "Failed") return "warn";
  return status?.freshness !== "live" || summary?.upToDate ? "idle" : "busy";
}

export const headlineOf = ({ status }: Job) => withLocalTimes(status?.summary?.headline ?? "");

/** "Fenced" is only the job that a failover has stopped. */
export function FenceBadge({ on }: { on: boolean }) {
  return <Badge tone={on ? "idle" : "warn"}>{on ? "Has a fence" : "No fence"}</Badge>;
}

export function State({ job }: { job: Job }) {
  const { state: reported = "Unknown", freshness, summary, move } = job.status ?? {};
  const standsBy = reported === "Suspended" && !summary?.suspended && isMoving(move); // its owner has not suspended it
  const state = standsBy ? "Stopped" : reported;
  const reason = summary?.reason === "MoveBlocked" && move?.failover ? "FailoverBlocked" : (summary?.reason ?? "");
  const old = freshness === "stale" || freshness === "frozen";
  const more = summary?.needsPerson && reason !== state ? reasonWords(reason).toLowerCase() : old ? freshness : "";
  return <Badge tone={toneOf(job)}>{`${old ? "Was " : ""}${old ? state.toLowerCase() : state}${more && `, ${more}`}`}</Badge>;
}

export const isMoving = (move?: Move) => !!move && move.phase !== "Moved" && move.phase !== "Failed";

const movePhases: Record<string, string> = {
  Preparing: "Check the target",
  Releasing: "Stop on the source",
  Starting: "Start on the target",
  Tidying: "Clean up the source",
  Moved: "Moved",
  Returning: "Return to the source",
  Undoing: "Undo",
  Failed: "Not moved",
};

const failoverPhases = { ...movePhases, Preparing: "Prepare the target", Moved: "Failed over", Failed: "Not failed over" };

export function MoveSteps({ move }: { move: Move }) {
  const phases: Record<string, string> = move.failover ? failoverPhases : movePhases;
  const usualPhases = move.failover ? ["Preparing", "Starting", "Moved"] : ["Preparing", "Releasing", "Starting", "Tidying", "Moved"];
  const ahead = usualPhases.includes(move.phase) ? usualPhases.slice(usualPhases.indexOf(move.phase) + 1) : [];
  return (
    <ol class="steps" aria-label={`${move.failover ? "Failover" : "Move"} from ${move.from} to ${move.to}`}>
      {move.steps.map((step, i) => {
        const next = move.steps[i + 1];
        const last = move.phase === "Failed" ? "failed" : isMoving(move) ? "now" : "done";
        return (
          <li key={step.phase} class={next ? "done" : last}>
            {phases[step.phase] ?? step.phase}
            <small>{next ? span(secondsOf(next.at) - secondsOf(step.at)) : last}</small>
          </li>
        );
      })}
      {ahead.map((phase) => (
        <li key={phase}>
          {phases[phase]}
          <small>waits</small>
        </li>
      ))}
    </ol>
  );
}

export function Spark({ values }: { values: number[] }) {
  if (values.length === 0) return null;
  const step = 60 / Math.max(3, values.length - 1);
  const top = Math.max(1, ...values);
  const path = values.map((v, i) =>
    v < 0 ? "" : `${(values[i - 1] ?? -1) < 0 ? "M" : "L"}${62 - step * (values.length - 1 - i)} ${18 - (16 * v) / top}h0`,
  );
  return (
    <svg class="spark" viewBox="0 0 64 20" aria-hidden="true">
      <path d={path.join("")} />
    </svg>
  );
}
