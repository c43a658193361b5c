import { Code, ConnectError } from "@connectrpc/connect";
import { api, may, messageOf } from "../api";
import { bytes, caller, unknown, words } from "../format";
import type { Job, StoredSnapshot } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { ask, Replay, RestartFrom, RollBack } from "../parts/actions";
import { Ago, Badge, Button, Card, Empty, Head, Labels, Menu, Show, Table } from "../parts/basics";
import { act, dialog, tell } from "../parts/dialog";
import { Changes } from "../parts/preview";
import { State } from "../parts/status";
import { JobSummary } from "../parts/summary";
import { idOf, type JobId, jobPath } from "../route";
import { Activity } from "./activity";
import { Gone } from "./deleted";
import { Failures } from "./failures";
import { Logs } from "./logs";

export function useJob(id: JobId) {
  return useLoad(id, async (call) => (await api.jobs.getJob(id, call)).job, {
    every: 5,
    watch: { tenant: id.tenant, filter: { name: id.name } },
  });
}

export function JobPage({ id, tab }: { id: JobId; tab: string }) {
  const loaded = useJob(id);
  const gone = !!loaded.error && ConnectError.from(loaded.error).code === Code.NotFound;
  const job = gone ? undefined : loaded.data;
  const tabs = [
    ["", "Activity"],
    ["failures", "Failures"],
    ...(mayInspect(id) ? [["logs", "Logs"]] : []),
    ["versions", "Versions"],
    ["snapshots", "Snapshots"],
  ];
  return (
    <>
      <Head
        title={id.name}
        above={<Crumbs id={id} />}
        beside={
          job && (
            <>
              <State job={job} />
              <Labels of={job.metadata?.labels} />
            </>
          )
        }
      >
        {job && <Buttons job={job} />}
      </Head>
      {gone ? (
        <Gone id={id} why={loaded.data ? "This job is deleted" : messageOf(loaded.error)} />
      ) : (
        <Show of={loaded}>
          {(job) =>
            job && (
              <>
                <JobSummary job={job} />
                <nav class="tabs" aria-label="Job">
                  {tabs.map(([path, title]) => (
                    <a key={path} href={jobPath(id, path)} aria-current={tab === path ? "page" : undefined}>
                      {title}
                    </a>
                  ))}
                </nav>
                {tab === "logs" ? (
                  <Logs job={job} />
                ) : tab === "failures" ? (
                  <Failures job={job} />
                ) : tab === "versions" ? (
                  <Versions job={job} />
                ) : tab === "snapshots" ? (
                  <Snapshots job={job} />
                ) : (
                  <Activity job={job} />
                )}
              </>
            )
          }
        </Show>
      )}
    </>
  );
}

export function Crumbs({ id }: { id: JobId }) {
  return (
    <>
      <a href="/jobs">Jobs</a> / <a href={`/jobs?tenant=${id.tenant}`}>{id.tenant}</a>
    </>
  );
}

const mayInspect = (id: JobId) => may("operator", id.tenant);

async function openFlink(id: JobId) {
  const tab = open(); // now, because a browser blocks it after the call
  if (tab) tab.opener = null;
  try {
    const { link } = await api.inspect.openFlinkUI(id);
    if (!link.startsWith("/flink/")) throw new Error(`Run \`waterwheel ui ${id.name} --tenant ${id.tenant}\` to see Flink's UI.`);
    tab?.location.replace(new URL(link, location.href));
  } catch (error) {
    tab?.close();
    tell(messageOf(error));
  }
}

/** One button leads: the first remedy of the summary, or else Change. */
function Buttons({ job }: { job: Job }) {
  const id = idOf(job);
  const suspended = job.status?.summary?.suspended;
  return (
    <>
      {mayInspect(id) && <Button onClick={() => openFlink(id)}>Flink UI ↗</Button>}
      {may("operator", id.tenant) && (
        <>
          <a class={job.status?.summary?.remedies.length ? "button" : "button primary"} href={jobPath(id, "change")}>
            Change
          </a>
          <Menu title="Actions">
            {([...(suspended ? (["Resume"] as const) : (["Restart", "Suspend"] as const)), "Move"] as const).map((verb) => (
              <Button key={verb} onClick={() => ask(verb, [job])}>
                {verb}
              </Button>
            ))}
            {job.spec?.sql && !suspended && <Button onClick={() => dialog.set(<Replay id={id} />)}>Replay</Button>}
            <Button kind="bad" onClick={() => ask("Delete", [job])}>
              Delete
            </Button>
          </Menu>
        </>
      )}
    </>
  );
}

function Versions({ job }: { job: Job }) {
  const id = idOf(job);
  const newest = job.metadata?.generation;
  const versions = useLoad([newest, job.status?.situation], (call) => api.jobs.listJobVersions(id, call));
  const manifest = useLoad(newest, (call) => api.manifests.getManifest(id, call));
  return (
    <>
      <Card>
        <Show of={versions}>
          {({ items }) => (
            <Table columns={["Generation", "Applied", "Changes", ""]}>
              {items.toReversed().map((v) => (
                <tr key={v.generation}>
                  <th scope="row" class="nowrap">
                    {v.generation} {v.generation === job.status?.observedGeneration && <Badge tone="good">In use</Badge>}
                    {v.refusal ? (
                      <Badge tone="warn">{words(v.refusal)}</Badge>
                    ) : (
                      v.generation === newest && job.status?.summary?.stuck && <Badge tone="warn">Stuck</Badge>
                    )}
                  </th>
                  <td class="nowrap">
                    <Ago at={v.changedAt} />
                    <div class="sub">{caller(v.changedBy)}</div>
                  </td>
                  <td class="wide">
                    {v.changes.length > 0 ? (
                      <Changes of={v.changes} />
                    ) : (
                      <span class="muted">{v.generation === 1 ? "Created" : unknown}</span>
                    )}
                  </td>
                  <td>
                    {v.generation !== newest && !v.refusal && may("operator", id.tenant) && (
                      <Button kind="small" onClick={() => dialog.set(<RollBack id={id} generation={v.generation} />)}>
                        Roll back
                      </Button>
                    )}
                  </td>
                </tr>
              ))}
            </Table>
          )}
        </Show>
      </Card>
      <Card title="Manifest">
        <Show of={manifest}>{(m) => <pre class="pad">{m.manifest?.yaml}</pre>}</Show>
      </Card>
    </>
  );
}

function keptAs(s: StoredSnapshot) {
  if (s.damage) return <Badge tone="bad">Damaged</Badge>;
  if (s.inUse) return <Badge tone="good">In use</Badge>;
  if (s.asked) return <Badge tone="idle">By request</Badge>;
  return s.independent ? <Badge tone="idle">Independent</Badge> : unknown;
}

function Snapshots({ job }: { job: Job }) {
  const id = idOf(job);
  const list = useLoad([], (call) => api.jobs.listSnapshots(id, call), { every: 3 });
  const operates = may("operator", id.tenant);
  const take = () => act(api.jobs.createSnapshot(id), "Savepoint requested. It appears here when it is complete.");
  return (
    <Card
      title="In the state storage"
      tools={
        operates && (
          <Button kind="small" onClick={take}>
            Take a savepoint
          </Button>
        )
      }
    >
      <Show of={list}>
        {({ inventory }) => (
          <>
            {inventory?.items.length ? (
              <Table columns={["Snapshot", "Kind", "Completed", "Size", "Kept", ""]}>
                {inventory.items.map((s) => (
                  <tr key={s.name}>
                    <th scope="row" class="wide">
                      {s.name}
                      <div class={s.path ? "sub path" : "sub"}>
                        {s.path || "No path to start from: the run still replaces its checkpoints, or completed none."}
                      </div>
                      {s.damage && <div class="sub path">Damaged file: {s.damage.file}</div>}
                    </th>
                    <td>{s.kind}</td>
                    <td class="nowrap">
                      <Ago at={s.completedAt} />
                    </td>
                    <td class="nowrap">{s.bytes > 0 ? `${s.partly ? "≥ " : ""}${bytes(s.bytes)}` : unknown}</td>
                    <td>{keptAs(s)}</td>
                    <td class="end">
                      {operates && s.path && !s.damage && (
                        <Button kind="small" onClick={() => dialog.set(<RestartFrom id={id} path={s.path} />)}>
                          Restart from it
                        </Button>
                      )}
                    </td>
                  </tr>
                ))}
              </Table>
            ) : (
              <Empty title="No snapshots are reported yet">
                <p>The agent reads the storage while the job runs.</p>
              </Empty>
            )}
            {inventory && (
              <p class="pad muted">
                Read <Ago at={inventory.readAt} />. {inventory.more > 0 && `${inventory.more} older ones are not listed. `}
                {inventory.trouble}
              </p>
            )}
          </>
        )}
      </Show>
    </Card>
  );
}
