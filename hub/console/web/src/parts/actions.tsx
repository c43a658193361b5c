import { useState } from "preact/hooks";
import { api, messageOf } from "../api";
import { plural } from "../format";
import type { PreviewJobResponse } from "../gen/waterwheel/admin/v1/admin_pb";
import type { Job, Remedy } from "../gen/waterwheel/flink/v1/job_pb";
import { pause, useLoad } from "../live";
import { go, idOf, type JobId, jobPath } from "../route";
import { Badge, Button, Copyable, Input, Notice, Problem, Select, Sentence, Show, Table } from "./basics";
import { Evacuate, Invite } from "./clusterdialogs";
import { Ask, act, dialog, Modal } from "./dialog";
import { Effects, Outcome, Preview } from "./preview";
import { Skip } from "./seek";
import { SetSecret } from "./setsecret";
import { Points } from "./stateverdict";
import { Unclear } from "./unclear";

interface Verb {
  danger?: boolean;
  done: string;
  /** What it would do, without doing it. It throws if it cannot be done. */
  plan: (job: Job, to: string) => Promise<{ preview?: PreviewJobResponse }>;
  run: (job: Job, to: string) => Promise<unknown>;
}

const verbs = {
  Restart: {
    done: "Restart requested",
    plan: (job) => api.previews.previewAction({ ...idOf(job), action: "restart" }),
    run: (job) => api.jobs.restartJob(idOf(job)),
  },
  Suspend: {
    done: "Suspend requested",
    plan: (job) => api.actions.suspendJob({ ...idOf(job), dryRun: true }),
    run: (job) => api.actions.suspendJob(idOf(job)),
  },
  Resume: {
    done: "Resume requested",
    plan: (job) => api.actions.resumeJob({ ...idOf(job), dryRun: true }),
    run: (job) => api.actions.resumeJob(idOf(job)),
  },
  Move: {
    done: "Move begun",
    plan: (job, cluster) => api.previews.previewAction({ ...idOf(job), action: "move", cluster }),
    run: (job, cluster) => api.jobs.moveJob({ ...idOf(job), cluster }),
  },
  Delete: {
    danger: true,
    done: "Deletion requested",
    plan: (job) => api.previews.previewAction({ ...idOf(job), action: "delete" }),
    run: (job) => api.jobs.deleteJob({ ...idOf(job), generation: job.metadata?.generation }),
  },
} satisfies Record<string, Verb>;

export type VerbName = keyof typeof verbs;

export const ask = (verb: VerbName, jobs: Job[], after?: () => void) => dialog.set(<Many name={verb} jobs={jobs} after={after} />);

/** One preview for an action on any number of jobs. */
function Many({ name, jobs, after }: { name: VerbName; jobs: Job[]; after?: () => void }) {
  const verb: Verb = verbs[name];
  const [to, setTo] = useState("");
  const waits = name === "Move" && !to;
  const clusters = useLoad([], async (call) => (name === "Move" ? (await api.clusters.listClusters({}, call)).items : []));
  const plans = useLoad(to, async () => ({
    to,
    rows: await Promise.all(
      (waits ? [] : jobs).map((job) =>
        verb.plan(job, to).then(
          ({ preview }) => ({ job, preview, refused: "" }),
          (error: unknown) => ({ job, preview: undefined, refused: messageOf(error) }),
        ),
      ),
    ),
  }));
  const chosen = plans.data?.to === to ? plans.data.rows.filter((p) => !p.refused).map((p) => p.job) : [];
  const run = async () => {
    const results = await Promise.allSettled(chosen.map((job) => verb.run(job, to)));
    const refusals = results.flatMap((r, i) => (r.status === "rejected" ? `${chosen[i]?.metadata?.name}: ${messageOf(r.reason)}` : []));
    if (refusals.length === chosen.length) throw new Error(refusals.join("\n"));
    after?.();
    const done = `${verb.done} for ${plural(chosen.length - refusals.length, "job")}.`;
    if (refusals.length === 0) return done;
    return (
      <Notice tone="warn">
        {done} The hub refused the others:
        <Effects of={refusals} />
      </Notice>
    );
  };
  const targets = clusters.data?.filter((c) => c.state === "joined" && jobs.some((j) => j.status?.cluster !== c.name)) ?? [];
  return (
    <Ask
      title={`${name} ${jobs.length === 1 ? jobs[0]?.metadata?.name : plural(jobs.length, "job")}`}
      verb={name}
      danger={verb.danger}
      disabled={chosen.length === 0}
      run={run}
    >
      {name === "Move" && <Select label="To cluster" hint="Choose…" value={to} set={setTo} options={targets.map((c) => c.name)} />}
      {!waits && (
        <Show of={plans}>
          {({ rows }) => (
            <Table columns={["Job", "What happens"]}>
              {rows.map(({ job, preview, refused }) => (
                <tr key={job.metadata?.uid}>
                  <th scope="row">{job.metadata?.name}</th>
                  <td>
                    {refused && <Badge tone="warn">Skipped</Badge>}{" "}
                    {preview?.effects.length ? <Outcome of={preview} /> : <Sentence text={refused || "Nothing changes."} />}
                  </td>
                </tr>
              ))}
            </Table>
          )}
        </Show>
      )}
    </Ask>
  );
}

export function RollBack({ id, generation }: { id: JobId; generation?: number }) {
  const plan = useLoad([], (call) => api.actions.planRollback({ ...id, generation }, call));
  const run = async () => {
    const done = await api.actions.rollBackJob({ ...id, generation: plan.data?.generation });
    return `${id.name} returns to generation ${done.generation}.`;
  };
  return (
    <Ask
      title={`Roll ${id.name} back${plan.data ? ` to generation ${plan.data.generation}` : ""}`}
      verb="Roll back"
      disabled={!plan.data}
      run={run}
    >
      <Show of={plan}>{({ preview }) => <Preview of={preview} />}</Show>
    </Ask>
  );
}

export function RestartFrom({ id, path }: { id: JobId; path: string }) {
  const [from, setFrom] = useState(path);
  const plan = useLoad(from, async (call) => {
    await pause(300); // until the typing stops
    return from ? (await api.previews.previewAction({ ...id, action: "restart", from }, call)).preview : undefined;
  });
  return (
    <Ask
      title={`Restart ${id.name} from a snapshot`}
      verb="Restart"
      danger
      run={() => api.jobs.restartJob({ ...id, from }).then(() => "Restart requested.")}
    >
      <Input label="Path of the snapshot" value={from} set={setFrom} />
      {plan.error ? <Problem error={plan.error} /> : plan.data && <Outcome of={plan.data} />}
    </Ask>
  );
}

const replayWarning =
  "The job restarts, and the sources of its SQL read again: those of the statements that are right only since an edit, or else all. " +
  "Until the job has caught up, readers see earlier values.";

/** Without the id of a refused change it is a replay on request. */
export function Replay({ id, remedy }: { id: JobId; remedy?: Remedy }) {
  const [losing, setLosing] = useState(remedy?.stateChange?.loseHistory ?? "");
  const [since, setSince] = useState("");
  const run = async () => {
    const stateChange = { id: remedy?.stateChange?.id, state: "replay", since: since.trim(), loseHistory: losing.trim() };
    await api.stateChanges.allowStateChange({ ...id, stateChange });
    return "Replay requested.";
  };
  return (
    <Ask title={`Replay the sources: ${id.name}`} verb={losing ? "Replay and lose history" : "Replay"} danger run={run}>
      {remedy?.points.length ? <Points of={remedy.points} /> : <p>{remedy?.warning || replayWarning}</p>}
      <Input label="Read Kafka since (optional)" hint="2026-12-20 or 2026-12-20T10:00:00Z" value={since} set={setSince} optional />
      <p class="muted">Without a time, Kafka sources read from their oldest record. With one, results cover only the records since then.</p>
      <Input label="Tables that may lose history (optional)" hint="sums,largest" value={losing} set={setLosing} optional />
    </Ask>
  );
}

function clickOf(job: Job, r: Remedy): () => unknown {
  const id = idOf(job);
  const cluster = job.status?.cluster ?? "";
  const confirmed = (call: () => Promise<unknown>) => () => {
    const done = `${r.title}: requested.`;
    if (!r.confirm) return act(call(), done);
    return dialog.set(
      <Ask title={`${r.title}: ${id.name}`} verb={r.title} danger run={() => call().then(() => done)}>
        <p>{r.warning || "This can lose state or repeat output."} It does the same as:</p>
        <pre>{r.command}</pre>
      </Ask>,
    );
  };
  switch (r.action) {
    case "restart":
      if (r.input) return () => dialog.set(<RestartFrom id={id} path={r.from} />);
      return confirmed(() => api.jobs.restartJob({ ...id, from: r.from, empty: r.empty, noSavepoint: r.noSavepoint }));
    case "rollback":
      return () => (r.input ? go(jobPath(id, "versions")) : dialog.set(<RollBack id={id} generation={r.generation || undefined} />));
    case "allow-change":
      if (r.stateChange?.state === "replay") return () => dialog.set(<Replay id={id} remedy={r} />);
      return confirmed(() => api.stateChanges.allowStateChange({ ...id, stateChange: r.stateChange }));
    case "set-secret":
      return () => dialog.set(<SetSecret tenant={id.tenant} named={r.secret} advice={r.warning} />);
    case "seek":
      return () => dialog.set(<Skip id={id} remedy={r} />);
    case "delete-unsaved":
      return confirmed(() => api.jobs.deleteJob({ ...id, policy: "cancel" }));
    case "skip-cluster":
      return confirmed(() => api.recovery.skipCluster({ name: r.cluster }));
    case "list-unclear":
      return () => dialog.set(<Unclear />);
    case "acknowledge":
      return confirmed(() => api.findings.acknowledgeSkippedRows(id));
    case "resume":
      return () => ask("Resume", [job]);
    case "move":
      return r.input ? () => ask("Move", [job]) : confirmed(() => api.jobs.moveJob({ ...id, cluster: r.cluster }));
    case "cancel-move":
      return confirmed(() => api.jobs.moveJob({ ...id, cancel: true }));
    case "delete":
      return () => ask("Delete", [job]);
    case "edit":
      return () => go(jobPath(id, "change"));
    case "failover":
      return () => dialog.set(<Evacuate name={cluster} to={r.cluster} lost />);
    case "accept":
    case "discard":
      return confirmed(() => api.recovery.settleJob({ tenant: id.tenant, job: id.name, answer: r.action }));
    case "invite":
      return () => dialog.set(<Invite known={cluster} replace={r.replace} />);
  }
  return () => dialog.set(<CommandOf remedy={r} />);
}

/** For an action of a newer hub than this page. */
function CommandOf({ remedy }: { remedy: Remedy }) {
  return (
    <Modal label={remedy.title}>
      <div class="stack">
        <h2>{remedy.title}</h2>
        <p>{remedy.warning} This needs the command line:</p>
        <Copyable text={remedy.command} />
        <footer class="row">
          <Button onClick={() => dialog.set(undefined)}>Close</Button>
        </footer>
      </div>
    </Modal>
  );
}

/** More remedies than this would hide the usual ones. */
const remediesAtFirst = 4;

/** The hub names only what the caller may do now, the usual choice first. */
export function Remedies({ job, limit }: { job: Job; limit?: number }) {
  const [allShown, setAllShown] = useState(false);
  const remedies = job.status?.summary?.remedies.slice(0, limit) ?? [];
  const folded = !allShown && remedies.length > remediesAtFirst;
  return (
    <>
      {remedies.slice(0, folded ? remediesAtFirst - 1 : undefined).map((remedy, i) => (
        <Button key={remedy.title + remedy.command} kind={limit ? "small" : i === 0 ? "primary" : ""} onClick={clickOf(job, remedy)}>
          {remedy.title}
        </Button>
      ))}
      {folded && <Button onClick={() => setAllShown(true)}>{remedies.length - remediesAtFirst + 1} more…</Button>}
    </>
  );
}
