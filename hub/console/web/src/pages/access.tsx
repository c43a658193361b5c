import { useState } from "preact/hooks";
import { api, may } from "../api";
import { bytes, caller, unknown } from "../format";
import type { Grant, Token, WhoAmIResponse } from "../gen/waterwheel/admin/v1/access_pb";
import { useLoad } from "../live";
import { Ago, Badge, Button, Card, Copyable, Empty, Head, Input, Select, Show, Table } from "../parts/basics";
import { Ask, dialog } from "../parts/dialog";
import { Effects } from "../parts/preview";
import { go, useAddress, withQuery } from "../route";
import { People } from "./people";

export const grantText = (g?: Grant) => `${g?.role} of ${g?.hub ? "the hub" : g?.tenant}`;

export function Access({ me }: { me: WhoAmIResponse }) {
  const tab = useAddress().searchParams.get("tab") ?? "";
  const tenants = useLoad([], (call) => api.tenants.listTenants({}, call), { every: 30 });
  const managed = tenants.data?.items.map((t) => t.name).filter((name) => may("admin", name)) ?? [];
  const tabs = [
    ["", "Tenants and roles"],
    ...(may("admin")
      ? [
          ["people", "People"],
          ["tokens", "Tokens"],
          ["audit", "Audit log"],
        ]
      : []),
  ];
  return (
    <>
      <Head title="Access" />
      <nav class="tabs" aria-label="Access">
        {tabs.map(([name, title]) => (
          <a key={name} href={name ? `/access?tab=${name}` : "/access"} aria-current={tab === name ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <Show of={tenants}>
        {({ items }) =>
          tab === "tokens" ? (
            <Tokens tenants={managed} />
          ) : tab === "people" ? (
            <People tenants={managed} />
          ) : tab === "audit" ? (
            <Audit tenants={managed} />
          ) : (
            <>
              <Card
                title="Tenants"
                tools={
                  may("admin", "*") && (
                    <Button kind="small" onClick={() => dialog.set(<NewTenant />)}>
                      New tenant
                    </Button>
                  )
                }
              >
                <Table columns={["Tenant", "Jobs", "Memory quota", "Healing rules", "Your role"]}>
                  {items.map((t) => (
                    <tr key={t.name}>
                      <th scope="row">
                        <a href={`/jobs?tenant=${t.name}`}>{t.name}</a>
                      </th>
                      <td>{t.jobsQuota ? `${t.jobs} of ${t.jobsQuota}` : t.jobs}</td>
                      <td>{t.memoryQuota ? `${bytes(t.memory)} of ${bytes(t.memoryQuota)}` : "no limit"}</td>
                      <td>{t.healingRules.length || unknown}</td>
                      <td>{(["admin", "operator", "viewer"] as const).find((role) => may(role, t.name))}</td>
                    </tr>
                  ))}
                </Table>
              </Card>
              <Roles me={me} />
              {may("admin", "*") && <Admins />}
            </>
          )
        }
      </Show>
    </>
  );
}

const roles = [
  ["viewer", "Reads jobs, their history and snapshots", "Sees all clusters"],
  ["operator", "Applies, restarts, moves and deletes jobs; reads logs", "Cordons, drains and fails over clusters"],
  ["admin", "Manages tokens, roles and its own clusters; reads the audit log", "Manages tenants, clusters, admins and backups"],
];

function Roles({ me }: { me: WhoAmIResponse }) {
  return (
    <Card title="Roles">
      <Table columns={["Role", "In a tenant", "In the hub, also", "You have it in"]}>
        {roles.map(([role, tenant, hub]) => (
          <tr key={role}>
            <th scope="row">{role}</th>
            <td>{tenant}</td>
            <td>{hub}</td>
            <td>{me.grants.flatMap((g) => (g.role === role ? g.tenant || "the hub" : [])).join(", ") || unknown}</td>
          </tr>
        ))}
      </Table>
      <p class="pad muted">
        Each role includes those above it. People get roles from an admin of their tenant, or in <code>access.oidc.roles</code> of the hub's
        configuration.
        {me.groups.length > 0 && ` Your groups: ${me.groups.join(", ")}.`} {me.notes.join(" ")}
      </p>
    </Card>
  );
}

function Admins() {
  const admins = useLoad([], (call) => api.access.listAdmins({}, call)).data?.items ?? [];
  if (admins.length === 0) return null;
  return (
    <Card title="Admins with certificates">
      <Table columns={["Admin", "Issued by", "Expires"]}>
        {admins.map((a) => (
          <tr key={a.name}>
            <th scope="row">{a.name}</th>
            <td>{caller(a.issuedBy) || unknown}</td>
            <td>{a.revoked ? <Badge tone="idle">Revoked</Badge> : <Ago at={a.expiresAt} />}</td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

function NewTenant() {
  const [name, setName] = useState("");
  const run = async () => `Tenant ${name} ${(await api.tenants.createTenant({ name })).created ? "is created" : "exists already"}.`;
  return (
    <Ask title="New tenant" verb="Create" run={run}>
      <Input label="Name" hint="acme" value={name} set={setName} />
    </Ask>
  );
}

function Tokens({ tenants }: { tenants: string[] }) {
  const tokens = useLoad([], (call) => api.access.listTokens({}, call));
  const revoke = ({ name, grant }: Token) => {
    const run = async () => {
      const { revoked } = await api.access.revokeToken({ name, tenant: grant?.tenant, hub: grant?.hub });
      return `Revoked: ${revoked.map((t) => t.name).join(", ")}.`;
    };
    dialog.set(
      <Ask title={`Revoke ${name}`} verb="Revoke" danger run={run}>
        <p>The token stops working at once, and so do the tokens and sessions that were created with it.</p>
      </Ask>,
    );
  };
  return (
    <Card
      title="Tokens"
      tools={
        <Button kind="small" onClick={() => dialog.set(<NewToken tenants={tenants} />)}>
          New token
        </Button>
      }
    >
      <Show of={tokens}>
        {({ items }) =>
          items.length === 0 ? (
            <Empty title="No tokens yet">
              <p>A token lets CI or a customer's script call the hub, with one role.</p>
            </Empty>
          ) : (
            <Table columns={["Token", "Role", "Created", "Expires", "Last used", ""]}>
              {items.map((t) => (
                <tr key={`${t.grant?.tenant}/${t.name}`}>
                  <th scope="row">{t.name}</th>
                  <td>{grantText(t.grant)}</td>
                  <td>
                    <Ago at={t.createdAt} /> <span class="muted">by {caller(t.createdBy)}</span>
                  </td>
                  <td>
                    <Ago at={t.expiresAt} />
                  </td>
                  <td>
                    <Ago at={t.lastUsedAt} />
                  </td>
                  <td class="end">
                    <Button kind="small" onClick={() => revoke(t)}>
                      Revoke
                    </Button>
                  </td>
                </tr>
              ))}
            </Table>
          )
        }
      </Show>
    </Card>
  );
}

const wholeHub = "The whole hub";

function NewToken({ tenants }: { tenants: string[] }) {
  const [name, setName] = useState("");
  const [role, setRole] = useState("viewer");
  const [scope, setScope] = useState(tenants[0] ?? wholeHub);
  const [days, setDays] = useState("90");
  const run = async () => {
    const grant = scope === wholeHub ? { role, hub: true } : { role, tenant: scope };
    const { secret, hubAddress, notes } = await api.access.createToken({ name, grant, lifetime: { seconds: BigInt(days) * 86400n } });
    return (
      <>
        <p>
          Copy the token now: the hub does not show it again. It works at <code>{hubAddress}</code>.
        </p>
        <Copyable text={secret} />
        <Effects of={notes} />
      </>
    );
  };
  return (
    <Ask title="New token" verb="Create" run={run}>
      <Input label="Name" hint="ci" value={name} set={setName} />
      <Select label="Role" options={["viewer", "operator", "admin"]} value={role} set={setRole} />
      <Select label="Tenant" options={may("admin", "*") ? [...tenants, wholeHub] : tenants} value={scope} set={setScope} />
      <Select label="Days until it expires" options={["1", "7", "30", "90", "365"]} value={days} set={setDays} />
    </Ask>
  );
}

function Audit({ tenants }: { tenants: string[] }) {
  const query = useAddress().searchParams;
  const all = may("admin", "*");
  const filter = {
    tenant: query.get("tenant") ?? (all ? "" : (tenants[0] ?? "")),
    job: query.get("job") ?? "",
    who: query.get("who") ?? "",
  };
  const bind = (name: keyof typeof filter) => ({
    optional: true,
    value: filter[name],
    set: (v: string) => go(withQuery({ [name]: v, page: "" }), true),
  });
  const request = { ...filter, pageSize: 50, pageToken: query.get("page") ?? "" };
  const records = useLoad(request, (call) => api.audit.listAuditRecords(request, call), { every: 10 });
  return (
    <>
      <search class="filters">
        <Select label="Tenant" hint={all ? "All" : undefined} options={tenants} {...bind("tenant")} />
        <Input label="Job" hint="Its whole name" {...bind("job")} />
        <Input label="Caller" hint="ann@example.org" {...bind("who")} />
      </search>
      <Show of={records}>
        {({ items, nextPageToken }) => (
          <Card>
            {items.length === 0 ? (
              <Empty title={nextPageToken ? "No match among these records" : "No record matches"} />
            ) : (
              <Table columns={["When", "Who", "Did", "To", "Detail"]}>
                {items.map((r) => (
                  <tr key={r.revision}>
                    <td class="nowrap muted">
                      <Ago at={r.at} />
                    </td>
                    <td>{caller(r.who)}</td>
                    <td>
                      <code>{r.verb}</code>
                    </td>
                    <td class="narrow">{caller(r.object)}</td>
                    <td class="muted narrow">{r.detail}</td>
                  </tr>
                ))}
              </Table>
            )}
            {(nextPageToken || request.pageToken) && (
              <footer class="row pad">
                {request.pageToken && <a href={withQuery({ page: "" })}>Newest</a>}
                {nextPageToken && <a href={withQuery({ page: nextPageToken })}>Older</a>}
              </footer>
            )}
          </Card>
        )}
      </Show>
    </>
  );
}
