import { api, may } from "../api";
import { unknown } from "../format";
import type { DeletedJob } from "../gen/waterwheel/admin/v1/deleted_pb";
import { useLoad } from "../live";
import { Ago, Button, Card, Empty, Head, Notice, Select, Show, Table } from "../parts/basics";
import { Ask, dialog } from "../parts/dialog";
import { go, type JobId, jobPath, useAddress, withQuery } from "../route";

function Undelete({ job: { tenant, name, uid, snapshot, doubt } }: { job: DeletedJob }) {
  const run = async () => {
    await api.deleted.undeleteJob({ tenant, name, uid });
    go(jobPath({ tenant, name }));
    return `${name} is back${doubt ? ", and suspended" : ""}.`;
  };
  return (
    <Ask title={`Undelete ${name}`} verb="Undelete" run={run}>
      <p>
        The job gets the spec that ran last
        {snapshot && (
          <>
            , and continues from <code>{snapshot}</code>
          </>
        )}
        .
      </p>
      {doubt && <Notice tone="warn">It comes back suspended. {doubt}</Notice>}
    </Ask>
  );
}

function UndeleteButton({ job, kind }: { job: DeletedJob; kind?: string }) {
  if (!may("operator", job.tenant)) return null;
  return (
    <Button kind={kind} onClick={() => dialog.set(<Undelete job={job} />)}>
      Undelete
    </Button>
  );
}

function LeftSlots({ job: { tenant, name, slots } }: { job: DeletedJob }) {
  if (slots.length === 0) return null;
  return (
    <>
      {slots.map((words) => (
        <p key={words}>{words}</p>
      ))}
      <p>
        To acknowledge that: <code>{`waterwheel acknowledge ${name} --tenant ${tenant}`}</code>
      </p>
    </>
  );
}

/** The page of a job that does not exist. `why` is said unless the hub knows a deleted job of that name. */
export function Gone({ id, why }: { id: JobId; why: string }) {
  const deleted = useLoad(id, (call) => api.deleted.listDeletedJobs({ ...id, pageSize: 1 }, call)).data?.items[0];
  return (
    <Card>
      <Empty title={deleted ? "This job is deleted" : why}>
        {deleted?.snapshot && (
          <p>
            Its last snapshot is <code>{deleted.snapshot}</code>.
          </p>
        )}
        {deleted && <LeftSlots job={deleted} />}
        {deleted && <UndeleteButton job={deleted} kind="primary" />}
        <a href="/jobs">See all jobs</a>
      </Empty>
    </Card>
  );
}

export function DeletedJobs() {
  const tenants = useLoad([], (call) => api.tenants.listTenants({}, call));
  const chosen = useAddress().searchParams.get("tenant");
  return (
    <>
      <Head title="Deleted jobs" above={<a href="/jobs">Jobs</a>} />
      <Show of={tenants}>
        {({ items }) => {
          const names = items.map((t) => t.name);
          const tenant = chosen ?? names[0] ?? "";
          return (
            <>
              {names.length > 1 && (
                <search class="filters">
                  <Select label="Tenant" options={names} value={tenant} set={(name) => go(withQuery({ tenant: name, page: "" }), true)} />
                </search>
              )}
              <DeletedTable tenant={tenant} />
            </>
          );
        }}
      </Show>
    </>
  );
}

function DeletedTable({ tenant }: { tenant: string }) {
  const pageToken = useAddress().searchParams.get("page") ?? "";
  const list = useLoad([tenant, pageToken], (call) => api.deleted.listDeletedJobs({ tenant, pageToken, pageSize: 50 }, call), {
    every: 10,
  });
  return (
    <Show of={list}>
      {({ items, nextPageToken }) => (
        <Card>
          {items.length === 0 ? (
            <Empty title={`No job of ${tenant} was deleted within the last 30 days`} />
          ) : (
            <Table columns={["Job", "Cluster", "Deleted", "Last snapshot", ""]}>
              {items.map((job) => (
                <tr key={job.uid}>
                  <th scope="row">{job.name}</th>
                  <td>{job.cluster}</td>
                  <td>
                    <Ago at={job.deletedAt} />
                  </td>
                  <td>
                    {job.snapshot ? <code class="path">{job.snapshot}</code> : unknown}
                    <LeftSlots job={job} />
                  </td>
                  <td class="end">
                    <UndeleteButton job={job} kind="small" />
                  </td>
                </tr>
              ))}
            </Table>
          )}
          {nextPageToken && (
            <footer class="row pad">
              <a href={withQuery({ page: nextPageToken })}>Next page</a>
            </footer>
          )}
        </Card>
      )}
    </Show>
  );
}
