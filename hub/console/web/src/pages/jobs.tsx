import { useState } from "preact/hooks";
import { api, may } from "../api";
import { count, lag, plural } from "../format";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { ask } from "../parts/actions";
import { Ago, Button, Card, ClusterLink, cellLabels, Empty, Head, Input, Labels, Select, Show } from "../parts/basics";
import { CauseBlock } from "../parts/cause";
import { OtherFindings } from "../parts/findings";
import { headlineOf, isMoving, Spark, State } from "../parts/status";
import { go, idOf, jobPath, useAddress, withQuery } from "../route";

const states = [
  "Running",
  "Pending",
  "Starting",
  "Upgrading",
  "Suspending",
  "Suspended",
  "Failing",
  "Failed",
  "Finished",
  "Deleting",
  "Unknown",
];

export function Jobs() {
  const { searchParams, search } = useAddress();
  const get = (name: string) => searchParams.get(name) ?? "";
  const bind = (name: string) => ({
    optional: true,
    value: get(name),
    set: (value: string) => go(withQuery({ [name]: value, page: "" }), true),
  });
  const which = {
    tenant: get("tenant"),
    cluster: get("cluster"),
    filter: {
      allTenants: !get("tenant"),
      text: get("q"),
      labelSelector: get("labels"),
      states: searchParams.getAll("state"),
      needsPerson: !!get("needs"),
    },
  };
  const order = get("order") || "severity";
  const list = useLoad(
    search,
    (call) => api.jobs.listJobs({ ...which, orderBy: order, light: true, pageSize: 50, pageToken: get("page") }, call),
    {
      every: 5,
      watch: which,
    },
  );
  const tenants = useLoad([], (call) => api.tenants.listTenants({}, call)).data?.items.map((t) => t.name) ?? [];
  const clusters = useLoad([], (call) => api.clusters.listClusters({}, call)).data?.items.map((c) => c.name) ?? [];
  const filtered = [...searchParams.keys()].some((name) => name !== "order");
  return (
    <>
      <Head title="Jobs" beside={list.data && <span class="muted">{plural(list.data.counts?.total ?? 0, "job")}</span>}>
        {may("operator") && (
          <a class="button primary" href="/new">
            New job
          </a>
        )}
      </Head>
      <search class="filters">
        <Input label="Search" hint="Name, label or message" {...bind("q")} />
        <Input label="Labels" hint="team=ads,tier!=test" {...bind("labels")} />
        <Select label="State" hint="All" options={states} {...bind("state")} />
        <Select label="Cluster" hint="All" options={clusters} {...bind("cluster")} />
        {tenants.length > 1 && <Select label="Tenant" hint="All" options={tenants} {...bind("tenant")} />}
        <label class="row">
          <input type="checkbox" checked={!!get("needs")} onChange={(e) => bind("needs").set(e.currentTarget.checked ? "1" : "")} />
          Needs a person
        </label>
      </search>
      <Show of={list}>
        {({ items, nextPageToken }) => (
          <Card>
            {items.length > 0 ? (
              <JobTable jobs={items} order={order} />
            ) : (
              <Empty title={filtered ? "No job matches" : "No jobs yet"}>
                {filtered ? <a href="/jobs">Clear the filters</a> : may("operator") && <a href="/new">Start with a SQL example</a>}
              </Empty>
            )}
            {(nextPageToken || get("page")) && (
              <footer class="row pad">
                {get("page") && <a href={withQuery({ page: "" })}>First page</a>}
                {nextPageToken && <a href={withQuery({ page: nextPageToken })}>Next page</a>}
              </footer>
            )}
          </Card>
        )}
      </Show>
    </>
  );
}

function Sorted({ title, by, order }: { title: string; by: string; order: string }) {
  const reverse = by.startsWith("-") ? by.slice(1) : `-${by}`;
  const direction = order.startsWith("-") ? "descending" : "ascending";
  return (
    <th scope="col" aria-sort={order === by || order === reverse ? direction : undefined}>
      <a href={withQuery({ order: order === by ? reverse : by, page: "" })}>{title}</a>
    </th>
  );
}

export function JobTable({ jobs, order }: { jobs: Job[]; order: string }) {
  const [marked, setMarked] = useState<(string | undefined)[]>([]);
  const own = jobs.filter((job) => may("operator", idOf(job).tenant));
  const chosen = own.filter((job) => marked.includes(job.metadata?.uid));
  const mark = (some: Job[], on: boolean) => {
    const uids = some.map((job) => job.metadata?.uid);
    setMarked([...marked.filter((uid) => !uids.includes(uid)), ...(on ? uids : [])]);
  };
  return (
    <>
      <div class="scroll">
        <table class="jobs" style={cellLabels([...(own.length > 0 ? [""] : []), "", "", "Cluster", "Lag", "Records/s", "Snapshot"])}>
          <thead>
            <tr>
              {own.length > 0 && (
                <td class="mark">
                  <input
                    type="checkbox"
                    aria-label="Select all on this page"
                    checked={chosen.length === own.length}
                    onChange={(e) => mark(own, e.currentTarget.checked)}
                  />
                </td>
              )}
              <Sorted title="Job" by="name" order={order} />
              <Sorted title="State" by="severity" order={order} />
              <Sorted title="Cluster" by="cluster" order={order} />
              <Sorted title="Lag" by="-lag" order={order} />
              <th scope="col">Records/s</th>
              <th scope="col">Snapshot</th>
            </tr>
          </thead>
          <tbody>
            {jobs.map((job) => (
              <tr key={job.metadata?.uid}>
                {own.length > 0 && (
                  <td class="mark">
                    {own.includes(job) && (
                      <input
                        type="checkbox"
                        aria-label={`Select ${job.metadata?.name}`}
                        checked={chosen.includes(job)}
                        onChange={(e) => mark([job], e.currentTarget.checked)}
                      />
                    )}
                  </td>
                )}
                <Cells job={job} />
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {chosen.length > 0 && (
        <div class="row selection">
          <strong class="grow">{plural(chosen.length, "job")} selected</strong>
          {(["Restart", "Suspend", "Resume", "Move", "Delete"] as const).map((verb) => (
            <Button key={verb} onClick={() => ask(verb, chosen, () => setMarked([]))}>
              {verb}
            </Button>
          ))}
        </div>
      )}
    </>
  );
}

function Cells({ job }: { job: Job }) {
  const { metadata, status } = job;
  return (
    <>
      <th scope="row">
        <a href={jobPath(idOf(job))}>{metadata?.name}</a>
        <div class="sub">
          {metadata?.tenant} <Labels of={metadata?.labels} />
        </div>
      </th>
      <td class="state">
        <State job={job} />
        <OtherFindings job={job} />
        {(!status?.summary?.upToDate || status.summary.needsPerson) && (
          <>
            <div class="sub clip" title={headlineOf(job)}>
              {headlineOf(job)}
            </div>
            <CauseBlock of={status?.summary?.cause} brief />
          </>
        )}
      </td>
      <td class="nowrap">
        {isMoving(status?.move) ? (
          <>
            <ClusterLink name={status?.move?.from} /> → <ClusterLink name={status?.move?.to} />
          </>
        ) : (
          <ClusterLink name={status?.cluster} />
        )}
      </td>
      <td class="nowrap">
        <Spark values={status?.summary?.lagHistory ?? []} /> {lag(status?.figures)}
      </td>
      <td>{count(status?.figures?.records)}</td>
      <td class="nowrap muted">
        <Ago at={status?.snapshot?.completedAt} />
      </td>
    </>
  );
}
