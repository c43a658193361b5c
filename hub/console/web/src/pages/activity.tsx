import { useState } from "preact/hooks";
import { api, may } from "../api";
import { caller, plural, secondsOf, span } from "../format";
import type { TimelineEntry } from "../gen/waterwheel/admin/v1/history_pb";
import type { Decision, Job, Transition } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { Ago, Badge, Button, Card, Show, type Tone } from "../parts/basics";
import { CauseBlock } from "../parts/cause";
import { act } from "../parts/dialog";
import { Flow } from "../parts/flow";
import { Charts, JobFacts } from "../parts/metrics";
import { idOf, jobPath } from "../route";

const tones: Record<string, Tone> = { good: "good", busy: "busy", warning: "warn", critical: "bad" };

/** The kinds of entries that are marked in the charts, and their names there. */
const marks: Record<string, string> = {
  Create: "created",
  Edit: "edit",
  Restart: "restart",
  Move: "move",
  Failover: "failover",
  Healing: "healing",
  Scaling: "autoscale",
};

function DecisionButtons({ job, decision }: { job: Job; decision: number }) {
  const id = idOf(job);
  if (!may("operator", id.tenant) || !job.status?.overrides.some((o) => o.decision === decision)) return null;
  const answer = (answer: string, done: string) => () => act(api.jobs.answerDecision({ ...id, answer, decision }), done);
  return (
    <div class="row">
      <Button kind="small" onClick={answer("accept", "The values are now in the spec.")}>
        Accept into the spec
      </Button>
      <Button kind="small" onClick={answer("undo", "The agent undoes the decision.")}>
        Undo
      </Button>
    </div>
  );
}

/** A message can quote the job, so nothing in it is marked up. */
function Step({ step }: { step: Transition }) {
  return (
    <li>
      <span class="muted">{new Date(secondsOf(step.at) * 1000).toLocaleTimeString("en-GB")}</span>
      <div>
        {step.headline}
        {step.message && step.message !== step.headline && <div class="sub">{step.message}</div>}
      </div>
    </li>
  );
}

function Details({ entry, decision }: { entry: TimelineEntry; decision?: Decision }) {
  const { steps, omittedSteps, at, endedAt } = entry;
  if (steps.length === 0 && !decision) return null;
  const took = endedAt && secondsOf(endedAt) > secondsOf(at) ? `, ${span(secondsOf(endedAt) - secondsOf(at))}` : "";
  return (
    <details>
      <summary>{decision ? "Why" : plural(steps.length + omittedSteps, "step") + took}</summary>
      {decision && <p class="sub">{[decision.symptom, decision.evidence, decision.why].filter(Boolean).join(" · ")}</p>}
      <ol>
        {steps.map((step, i) => (
          <Step key={i} step={step} />
        ))}
      </ol>
      {omittedSteps > 0 && <p class="sub">Not kept: {plural(omittedSteps, "step")}.</p>}
    </details>
  );
}

function Entry({ job, entry: e }: { job: Job; entry: TimelineEntry }) {
  const origin = [e.generation > 0 && `generation ${e.generation}`, e.by && `by ${e.by === "hub" ? "the hub" : caller(e.by)}`]
    .filter(Boolean)
    .join(", ");
  return (
    <li>
      <span class="muted">
        <Ago at={e.at} />
      </span>
      <span>
        <Badge tone={tones[e.tone] ?? "idle"}>{e.outcome}</Badge>
      </span>
      <div>
        {e.headline} {origin && <span class="muted">({origin})</span>}
        {(e.cause?.exception || e.cause?.text) && (
          <a href={jobPath(idOf(job), "failures")} title="See the failures">
            <CauseBlock of={e.cause} brief />
          </a>
        )}
        {e.decision > 0 && <DecisionButtons job={job} decision={e.decision} />}
        <Details entry={e} decision={job.status?.decisions.find((d) => d.id === e.decision)} />
      </div>
    </li>
  );
}

/** More entries than this would push the charts away. */
const entriesAtFirst = 8;

export function Activity({ job }: { job: Job }) {
  const [allShown, setAllShown] = useState(false);
  const { situation, move } = job.status ?? {};
  const news = [job.metadata?.generation, situation, move?.phase];
  const timeline = useLoad(news, (call) => api.history.getJobTimeline(idOf(job), call), { every: 5 });
  const marked = (timeline.data?.items ?? []).flatMap(({ at, kind }) => (marks[kind] ? { at: secondsOf(at), label: marks[kind] } : []));
  const entries = timeline.data?.items.length ?? 0;
  const more = entries > entriesAtFirst && (
    <button type="button" class="small" aria-pressed={allShown} onClick={() => setAllShown(!allShown)}>
      All {entries}
    </button>
  );
  return (
    <>
      <Flow job={job} />
      <JobFacts job={job} />
      <Card title="What happened" tools={more}>
        <Show of={timeline}>
          {({ items }) => (
            <ol class="timeline">
              {items.slice(0, allShown ? undefined : entriesAtFirst).map((e) => (
                <Entry key={`${secondsOf(e.at)} ${e.kind} ${e.kind === "Request" ? e.headline : e.generation}`} job={job} entry={e} />
              ))}
            </ol>
          )}
        </Show>
      </Card>
      <Charts job={job} marks={marked} />
    </>
  );
}
