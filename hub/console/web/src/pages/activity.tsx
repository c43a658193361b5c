import type { Timestamp } from "@bufbuild/protobuf/wkt";
import type { ComponentChildren } from "preact";
import { api, may } from "../api";
import { caller, secondsOf } from "../format";
import type { JobVersion } from "../gen/waterwheel/admin/v1/admin_pb";
import type { Decision, Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { Ago, Badge, Button, Card, Sentence, type Tone } from "../parts/basics";
import { act } from "../parts/dialog";
import { Charts, JobFacts } from "../parts/metrics";
import { Changes, toneOfState } from "../parts/status";
import { idOf } from "../route";

interface Happening {
  at?: Timestamp;
  title: string;
  tone: Tone;
  /** Its name in the charts; absent: it is not in them. */
  mark?: string;
  body: ComponentChildren;
}

function Decided({ job, decision: d }: { job: Job; decision: Decision }) {
  const id = idOf(job);
  const answer = (answer: string, done: string) => () => act(api.jobs.answerDecision({ ...id, answer, decision: d.id }), done);
  return (
    <>
      <Sentence text={[d.symptom, d.evidence, d.why].filter(Boolean).join(" · ")} />
      <Changes of={d.changes} />
      {may("operator", id.tenant) && job.status?.overrides.some((o) => o.decision === d.id) && (
        <div class="row">
          <Button kind="small" onClick={answer("accept", "The values are now in the spec.")}>
            Accept into the spec
          </Button>
          <Button kind="small" onClick={answer("undo", "The agent undoes the decision.")}>
            Undo
          </Button>
        </div>
      )}
    </>
  );
}

/** A move changes spec.cluster, and has its own mark. */
function markOf({ generation, changes }: JobVersion) {
  if (generation === 1) return "created";
  return changes.length === 1 && changes[0]?.field === "spec.cluster" ? undefined : "edit";
}

function happenings(job: Job, versions: JobVersion[]): Happening[] {
  const { transitions = [], decisions = [], earlierMoves = [], move } = job.status ?? {};
  const all: Happening[] = [
    ...versions.map(
      (v): Happening => ({
        at: v.changedAt,
        title: `Generation ${v.generation}`,
        tone: "idle",
        mark: markOf(v),
        body: `${caller(v.changedBy) || "A caller"} ${v.generation === 1 ? "created the job" : `changed ${v.changes.map((c) => c.field).join(", ") || "the job"}`}`,
      }),
    ),
    ...[...earlierMoves, ...(move ? [move] : [])].map(
      (m): Happening => ({
        at: m.beganAt,
        title: m.phase === "Failed" ? "Move failed" : "Move",
        tone: m.phase === "Failed" ? "warn" : "idle",
        mark: "move",
        body: <Sentence text={`From ${m.from} to ${m.to}${m.by && `, by ${caller(m.by)}`}. ${m.message}`} />,
      }),
    ),
    ...decisions.map(
      (d): Happening => ({
        at: d.at,
        title: `Decision: ${d.outcome.toLowerCase()}`,
        tone: "busy",
        mark: d.by,
        body: <Decided job={job} decision={d} />,
      }),
    ),
    ...transitions.map((t): Happening => ({ at: t.at, title: t.state, tone: toneOfState(t.state), body: <Sentence text={t.message} /> })),
  ];
  return all.reverse().sort((a, b) => secondsOf(b.at) - secondsOf(a.at));
}

export function Activity({ job }: { job: Job }) {
  const versions = useLoad(job.metadata?.generation, (call) => api.jobs.listJobVersions(idOf(job), call));
  const all = happenings(job, versions.data?.items ?? []);
  return (
    <>
      <JobFacts job={job} />
      <Charts job={job} marks={all.flatMap((h) => (h.mark ? { at: secondsOf(h.at), label: h.mark } : []))} />
      <Card title="What happened">
        <ol class="timeline">
          {all.map((h) => (
            <li key={`${secondsOf(h.at)} ${h.title}`}>
              <span class="muted">
                <Ago at={h.at} />
              </span>
              <span>
                <Badge tone={h.tone}>{h.title}</Badge>
              </span>
              <div>{h.body}</div>
            </li>
          ))}
        </ol>
      </Card>
    </>
  );
}
