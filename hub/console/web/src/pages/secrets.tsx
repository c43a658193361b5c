import { api, may } from "../api";
import { caller } from "../format";
import type { Secret } from "../gen/waterwheel/admin/v1/secret_pb";
import { useLoad } from "../live";
import { Ago, Badge, Button, Card, Empty, Head, Select, Show, Table } from "../parts/basics";
import { Ask, dialog } from "../parts/dialog";
import { FailoverObstacles } from "../parts/obstacles";
import { SetSecret } from "../parts/setsecret";
import { go, jobPath, useAddress, withQuery } from "../route";

function DeleteSecret({ tenant, name }: { tenant: string; name: string }) {
  const run = async () => {
    await api.secrets.deleteSecret({ tenant, name });
    return `${name} is deleted.`;
  };
  return (
    <Ask title={`Delete secret ${name}`} verb="Delete" danger run={run}>
      <p>All its versions are deleted. No job can be rolled back to a version that used it.</p>
    </Ask>
  );
}

function SecretRow({ tenant, secret }: { tenant: string; secret: Secret }) {
  return (
    <tr>
      <th scope="row">{secret.name}</th>
      <td>
        {secret.version}, <Ago at={secret.setAt} /> <span class="muted">by {caller(secret.setBy)}</span>
      </td>
      <td>
        {secret.clusters.join(", ")} {secret.cannotOpen.length > 0 && <Badge tone="warn">not {secret.cannotOpen.join(", ")}</Badge>}
      </td>
      <td>
        {Object.entries({ ...secret.jobs, ...secret.running })
          .sort()
          .map(([name, version]) => (
            <div key={name}>
              <a href={jobPath({ tenant, name })}>{name}</a>{" "}
              {version !== secret.version && <Badge tone="warn">runs version {version}</Badge>}
            </div>
          ))}
      </td>
      <td class="end">
        {may("operator", tenant) && (
          <>
            <Button kind="small" onClick={() => dialog.set(<SetSecret tenant={tenant} secret={secret} />)}>
              New value
            </Button>{" "}
            <Button kind="small" onClick={() => dialog.set(<DeleteSecret tenant={tenant} name={secret.name} />)}>
              Delete
            </Button>
          </>
        )}
      </td>
    </tr>
  );
}

function SecretTable({ tenant }: { tenant: string }) {
  const list = useLoad([tenant], (call) => api.secrets.listSecrets({ tenant }, call), { every: 10 });
  return (
    <Show of={list}>
      {({ items, failoverObstacles }) => (
        <>
          <Card>
            {items.length === 0 ? (
              <Empty title={`${tenant} has no secrets`}>
                <p>
                  The hub stores a secret only as ciphertext. A job uses it with <code>env: [{"{name: PASSWORD, sealed: NAME}"}]</code>.
                </p>
              </Empty>
            ) : (
              <Table columns={["Secret", "Version", "Opens in", "Jobs", ""]}>
                {items.map((secret) => (
                  <SecretRow key={secret.name} tenant={tenant} secret={secret} />
                ))}
              </Table>
            )}
          </Card>
          <FailoverObstacles of={failoverObstacles} />
        </>
      )}
    </Show>
  );
}

export function Secrets() {
  const tenants = useLoad([], (call) => api.tenants.listTenants({}, call));
  const names = tenants.data?.items.map((t) => t.name) ?? [];
  const tenant = useAddress().searchParams.get("tenant") ?? names[0] ?? "";
  return (
    <>
      <Head title="Secrets" above={<a href="/jobs">Jobs</a>}>
        {tenant && may("operator", tenant) && (
          <Button kind="primary" onClick={() => dialog.set(<SetSecret tenant={tenant} />)}>
            New secret
          </Button>
        )}
      </Head>
      {names.length > 1 && (
        <search class="filters">
          <Select label="Tenant" options={names} value={tenant} set={(name) => go(withQuery({ tenant: name }), true)} />
        </search>
      )}
      <Show of={tenants}>{() => <SecretTable tenant={tenant} />}</Show>
    </>
  );
}
