import { caller, localTime, secondsOf, span } from "../format";
import type { Job, Move } from "../gen/waterwheel/flink/v1/job_pb";
import { Remedies } from "./actions";
import { Ago, ClusterLink, Notice, Sentence } from "./basics";
import { CauseBlock } from "./cause";
import { OpenRequests } from "./requests";
import { StateList } from "./stateverdict";
import { FenceBadge, headlineOf, isMoving, MoveSteps, toneOf } from "./status";

/** What the hub concludes about a job, in the order in which a person needs it: meaning, cause, remedies, details. */
export function JobSummary({ job }: { job: Job }) {
  const { summary, move, message, verdict } = job.status ?? {};
  return (
    <section class={`card verdict stack ${toneOf(job)}`} aria-label="Status">
      <div class="row lead">
        <p class="grow headline" aria-live="polite">
          {headlineOf(job)}
        </p>
        <Freshness job={job} />
      </div>
      <ReplayBar job={job} />
      {summary?.causeKind !== "Verdict" && <CauseBlock of={summary?.cause} kind={summary?.causeKind} />}
      <StateList of={verdict} brief />
      <div class="row">
        <Remedies job={job} />
      </div>
      <Edits job={job} />
      <Referral job={job} />
      <OpenRequests job={job} />
      {move && <LastMove job={job} move={move} />}
      <details>
        <summary>Details</summary>
        <div class="stack">
          <p class="detail">{message}</p>
          <FailoverMode job={job} />
        </div>
      </details>
    </section>
  );
}

/** The button of an edit only opens the editor, so the page says what to change. */
function Edits({ job }: { job: Job }) {
  const edits = job.status?.summary?.remedies.filter((r) => r.action === "edit" && r.note) ?? [];
  return (
    <>
      {edits.map((r) => (
        <p key={r.title} class="muted">
          {edits.length > 1 && `${r.title}: `}
          <Sentence text={`${r.note} ${r.warning}`} />
        </p>
      ))}
    </>
  );
}

/** The headline has the numbers. */
function ReplayBar({ job }: { job: Job }) {
  const replay = job.status?.replay?.progress;
  if (!replay || replay.caughtUpAt || job.status?.state !== "Running") return null;
  const isMeasured = replay.records > 0 && replay.recordsLeft >= 0;
  if (!isMeasured) return <progress aria-label="Replayed" />;
  return <progress aria-label="Replayed" value={Math.max(replay.records - replay.recordsLeft, 0)} max={replay.records} />;
}

export function Referral({ job }: { job: Job }) {
  const referral = job.status?.summary?.referral;
  return referral ? (
    <p class="muted referral">
      <Sentence text={referral} />
    </p>
  ) : null;
}

function Freshness({ job }: { job: Job }) {
  const { asOf, freshness } = job.status ?? {};
  if (freshness === "live") return <span class="muted live">live</span>;
  if (!asOf) return <span class="muted">no report yet</span>;
  return (
    <span class="muted">
      last report <Ago at={asOf} />
    </span>
  );
}

/** How long a move and a failover stay on the page after their end, in seconds. */
const moveShownFor = 600;
const failoverShownFor = 3600;

function LastMove({ job, move }: { job: Job; move: Move }) {
  const endedFor = isMoving(move) ? 0 : Date.now() / 1000 - secondsOf(move.since);
  // The steps of a move that went well would make a job that is in trouble now look fine.
  const stepsMatter = isMoving(move) || (endedFor < moveShownFor && !!job.status?.summary?.upToDate && !job.status.summary.needsPerson);
  const what = (
    <>
      <MoveRoute move={move} />, <Ago at={move.beganAt} />.{move.outage && ` The job stood still for ${span(secondsOf(move.outage))}.`}
    </>
  );
  const whyNot = move.phase === "Failed" && endedFor < moveShownFor;
  return (
    <>
      {move.failover && move.phase !== "Failed" && endedFor < failoverShownFor ? (
        <Notice tone="warn">
          {what} <RepeatedWork job={job} move={move} />
        </Notice>
      ) : (
        (stepsMatter || whyNot) && <p class="muted">{what}</p>
      )}
      {(stepsMatter || whyNot) && <MoveSteps move={move} />}
      {whyNot && <p class="detail">Reason: {move.message}</p>}
    </>
  );
}

/** Such as: Failover from eu-1 to eu-2, by admin/ann */
export function MoveRoute({ move }: { move: Move }) {
  const automatic = move.failover && move.by === "hub";
  if (automatic && move.from === move.to) {
    return (
      <>
        <strong>Failover</strong> within <ClusterLink name={move.to} />, which was replaced
      </>
    );
  }
  return (
    <>
      <strong>{automatic ? "Automatic failover" : move.failover ? "Failover" : "Move"}</strong> from <ClusterLink name={move.from} /> to{" "}
      <ClusterLink name={move.to} />
      {move.by && !automatic && `, by ${caller(move.by)}`}
    </>
  );
}

function RepeatedWork({ job, move }: { job: Job; move: Move }) {
  if (job.spec?.upgradeMode === "stateless") return <>It starts without state, so rows can repeat or be missing.</>;
  const since = move.snapshotAt ? `its snapshot of ${localTime(new Date(secondsOf(move.snapshotAt) * 1000))}` : "its last snapshot";
  return <>It repeats its work since {since}, so rows can repeat in sinks without transactions.</>;
}

function FailoverMode({ job }: { job: Job }) {
  const { failover, fence } = job.status ?? {};
  if (!failover) return null;
  return (
    <p class="muted">
      {fence && <FenceBadge on={fence.on} />} Failover is{" "}
      {failover.automatic ? `automatic after ${job.spec?.failover?.after || "2m"}` : "manual"}.{" "}
      {failover.limits.join(" ") || "It writes nothing twice."}
    </p>
  );
}
