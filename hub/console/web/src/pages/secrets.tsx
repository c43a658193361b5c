import { useState } from "preact/hooks";
import { api, may } from "../api";
import { caller } from "../format";
import type { Secret, SetSecretResponse } from "../gen/waterwheel/admin/v1/secret_pb";
import { useLoad } from "../live";
import { Ago, Badge, Button, Card, Empty, Head, Input, Notice, Select, Sentence, Show, Table } from "../parts/basics";
import { Ask, dialog } from "../parts/dialog";
import { FailoverObstacles } from "../parts/obstacles";
import { go, jobPath, useAddress, withQuery } from "../route";

const maxBytes = 32 << 10;

function Edits({ of: { secret, edits } }: { of: SetSecretResponse }) {
  return (
    <>
      <p>
        Version {secret?.version} is sealed for {secret?.clusters.join(", ")}.
      </p>
      {edits.map(({ job, waits, notes }) => (
        <Notice key={job} tone={waits || notes.length > 0 ? "warn" : "good"}>
          <Sentence
            text={waits ? `${job} does not have it yet, and the hub tries again: ${waits}` : [`${job} is edited.`, ...notes].join(" ")}
          />
        </Notice>
      ))}
    </>
  );
}

function SetSecret({ tenant, secret }: { tenant: string; secret?: Secret }) {
  const [name, setName] = useState(secret?.name ?? "");
  const [text, setText] = useState("");
  const [file, setFile] = useState<File>();
  const keys = useLoad([tenant], (call) => api.secrets.getSealingKeys({ tenant }, call));
  const usable = keys.data?.items.filter((key) => key.id) ?? [];
  const run = async () => {
    const value = file ?? new Blob([text]);
    if (value.size === 0 || value.size > maxBytes) throw new Error(`The value has ${value.size} bytes, and must have 1 to ${maxBytes}.`);
    const { seal } = await import("../seal");
    const sealed = await seal(tenant, name.trim(), await value.arrayBuffer(), usable);
    const answer = await api.secrets.setSecret({ tenant, name: name.trim(), ...sealed });
    return answer.edits.length > 0 ? <Edits of={answer} /> : `${name} is sealed for ${answer.secret?.clusters.join(", ")}.`;
  };
  const users = Object.keys(secret?.jobs ?? {}).sort();
  return (
    <Ask
      title={secret ? `New value of ${secret.name}` : `New secret of ${tenant}`}
      verb="Seal and save"
      disabled={usable.length === 0}
      run={run}
    >
      {!secret && <Input label="Name" hint="kafka-password" value={name} set={setName} />}
      <label class="field">
        Value
        <input type="password" autocomplete="off" value={text} disabled={!!file} onInput={(e) => setText(e.currentTarget.value)} />
      </label>
      <label class="field">
        Or a file, also for several lines
        <input type="file" onChange={(e) => setFile(e.currentTarget.files?.[0])} />
      </label>
      <Show of={keys}>
        {({ items }) => (
          <>
            {usable.length > 0 ? (
              <p class="sub">
                This page seals the value for {usable.map((key) => key.cluster).join(", ")}. The hub stores only ciphertext. Whoever can
                apply a job in this tenant can still get the value.
              </p>
            ) : (
              <Notice tone="bad">{tenant} has no cluster that can open secrets.</Notice>
            )}
            {items
              .filter((key) => !key.id)
              .map((key) => (
                <Notice key={key.cluster} tone="warn">
                  {key.cluster} cannot open secrets: {key.whyNone}.
                </Notice>
              ))}
          </>
        )}
      </Show>
      {users.length > 0 && <Notice tone="warn">These jobs restart with the new value, as for an edit: {users.join(", ")}.</Notice>}
    </Ask>
  );
}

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
