import { useState } from "preact/hooks";
import { api, may } from "../api";
import { bytes, plural, unknown } from "../format";
import type { Cluster } from "../gen/waterwheel/admin/v1/admin_pb";
import { useLoad } from "../live";
import { Ago, Bar, Button, Card, ClusterLink, Empty, Head, Input, Labels, Sentence, Show, Table } from "../parts/basics";
import { ClusterButtons, ClusterState } from "../parts/cluster";
import { Invite } from "../parts/clusterdialogs";
import { dialog } from "../parts/dialog";
import { isMoving, MoveSteps } from "../parts/status";
import { MoveRoute } from "../parts/summary";
import { idOf, jobPath } from "../route";

const maxRows = 100;

export function Clusters() {
  const [text, setText] = useState("");
  const list = useLoad([], async (call) => (await api.clusters.listClusters({}, call)).items.filter((c) => c.state !== "removed"), {
    every: 3,
  });
  const matches = (c: Cluster) =>
    [c.name, ...c.tenants, ...Object.entries(c.labels).map((l) => l.join("="))].join(" ").includes(text.trim());
  return (
    <>
      <Head title="Clusters" beside={list.data && <span class="muted">{plural(list.data.length, "cluster")}</span>}>
        {may("admin", "*") && (
          <Button kind="primary" onClick={() => dialog.set(<Invite />)}>
            Invite a cluster
          </Button>
        )}
      </Head>
      <Moves />
      {(list.data?.length ?? 0) > 10 && (
        <search class="filters">
          <Input label="Search" hint="Name, tenant or label" optional value={text} set={setText} />
        </search>
      )}
      <Show of={list}>
        {(all) => {
          const shown = all.filter(matches).sort((a, b) => Number(a.connected) - Number(b.connected));
          return (
            <Card>
              {shown.length === 0 ? (
                <Empty title={text ? "No cluster matches" : "No clusters yet"}>
                  <p>An invitation gives the command that installs a cluster's agent.</p>
                </Empty>
              ) : (
                <Table columns={["Cluster", "Connection", "Jobs", "Memory", "Versions", ""]}>
                  {shown.slice(0, maxRows).map((c) => (
                    <Row key={c.uid} cluster={c} />
                  ))}
                </Table>
              )}
              {shown.length > maxRows && <p class="pad muted">{shown.length - maxRows} more. Search to find them.</p>}
            </Card>
          );
        }}
      </Show>
    </>
  );
}

function Row({ cluster: c }: { cluster: Cluster }) {
  return (
    <tr>
      <th scope="row">
        <ClusterLink name={c.name} />
        <div class="sub">
          {c.tenants.join(", ") || "all tenants"} <Labels of={c.labels} />
        </div>
      </th>
      <td class="state">
        <div class="row">
          <ClusterState cluster={c} />
          {!c.connected && c.lastSeen && (
            <span class="muted">
              seen <Ago at={c.lastSeen} />
            </span>
          )}
        </div>
        {c.message && (
          <div class="sub narrow">
            <Sentence text={c.message} />
          </div>
        )}
      </td>
      <td class="nowrap">
        <a href={`/jobs?cluster=${c.name}`}>{plural(c.rows, "job")}</a>
      </td>
      <td class={c.connected ? "nowrap" : "nowrap old"}>
        {c.memoryTotal > 0 ? (
          <>
            <Bar used={c.memoryUsed} total={c.memoryTotal} />
            <div class="sub">
              {bytes(c.memoryUsed)} of {bytes(c.memoryTotal)}
            </div>
          </>
        ) : c.memoryUsed > 0 ? (
          <>
            {bytes(c.memoryUsed)}
            <div class="sub">no limit</div>
          </>
        ) : (
          unknown
        )}
      </td>
      <td>
        {c.flinkVersions.length > 0 ? `Flink ${c.flinkVersions.join(", ")}` : unknown}
        {c.agentVersion && <div class="sub">agent {c.agentVersion}</div>}
      </td>
      <td>
        <div class="row end">
          <ClusterButtons cluster={c} kind="small" />
        </div>
      </td>
    </tr>
  );
}

function Moves() {
  const filter = { allTenants: true, moving: true };
  const list = useLoad([], (call) => api.jobs.listJobs({ filter, pageSize: 20 }, call), { every: 5, watch: { filter } });
  const jobs = list.data?.items.filter((job) => isMoving(job.status?.move)) ?? [];
  if (jobs.length === 0) return null;
  return (
    <Card title={`Moving now: ${plural(list.data?.counts?.moving ?? jobs.length, "job")}`}>
      <ul class="needs">
        {jobs.map((job) => {
          const move = job.status?.move;
          return (
            move && (
              <li key={job.metadata?.uid}>
                <div class="stack grow">
                  <div class="row">
                    <a class="name" href={jobPath(idOf(job))}>
                      {job.metadata?.name}
                    </a>
                    <span class="muted">
                      <MoveRoute move={move} />
                    </span>
                  </div>
                  <MoveSteps move={move} />
                </div>
              </li>
            )
          );
        })}
      </ul>
    </Card>
  );
}
