import { useState } from "preact/hooks";
import { api } from "../api";
import { plural, quoted, secondsOf, span, unknown } from "../format";
import type { InviteClusterResponse } from "../gen/waterwheel/admin/v1/admin_pb";
import { useLoad } from "../live";
import { Ago, Badge, Copyable, Input, Notice, Select, Sentence, Show, Table } from "./basics";
import { Ask } from "./dialog";

/** Drains a cluster, or fails it over if it is lost. */
export function Evacuate({ name, lost }: { name: string; lost?: boolean }) {
  const [target, setTarget] = useState("");
  const [down, setDown] = useState(false);
  const call = (dryRun: boolean) => {
    const request = { name, to: target ? [target] : [], dryRun };
    return lost ? api.clusters.failOverCluster({ ...request, confirmedDown: down, witness: dryRun }) : api.clusters.drainCluster(request);
  };
  const clusters = useLoad([], (c) => api.clusters.listClusters({}, c));
  const plan = useLoad(target, async () => ({ target, moves: (await call(true)).plan }), lost ? { every: 2 } : {});
  const others = clusters.data?.items.filter((c) => c.name !== name && c.state === "joined").map((c) => c.name) ?? [];
  const verb = lost ? "Fail over" : "Drain";
  const run = async () => `Moves begin for ${plural((await call(false)).plan.filter((m) => m.to).length, "job")} of ${name}.`;
  return (
    <Ask
      title={`${verb} ${name}`}
      verb={verb}
      danger={lost}
      disabled={plan.data?.target !== target || !!plan.error || (lost && !down)}
      run={run}
    >
      <p>
        {lost
          ? "Each job starts elsewhere, from its newest complete snapshot."
          : "The cluster gets no new jobs. Its jobs move away with their state, one at a time."}
      </p>
      <Select label="To cluster" hint="As each job's placement says" optional value={target} set={setTarget} options={others} />
      <Show of={plan}>
        {({ moves }) =>
          moves.length === 0 ? (
            <p class="muted">The cluster has no jobs.</p>
          ) : (
            <Table columns={["Job", "Goes to", ...(lost ? ["Sign of life", "Snapshot"] : ["Outage"]), "Notes"]}>
              {moves.map((m) => (
                <tr key={`${m.tenant}/${m.name}`}>
                  <th scope="row">{m.name}</th>
                  <td class="nowrap">{m.to || <Badge tone="warn">Stays</Badge>}</td>
                  {lost && (
                    <td>
                      {m.signPending ? "Reading the state storage…" : m.sign}{" "}
                      <Badge tone={m.fenced ? "good" : "warn"}>{m.fenced ? "Fenced" : "Not fenced"}</Badge>
                    </td>
                  )}
                  <td class="nowrap">{lost ? <Ago at={m.snapshotAt} /> : m.outage ? span(secondsOf(m.outage)) : unknown}</td>
                  <td class="muted">
                    <Sentence text={[m.message, ...m.effects].join(" ")} />
                  </td>
                </tr>
              ))}
            </Table>
          )
        }
      </Show>
      {lost && (
        <label class="row">
          <input type="checkbox" checked={down} onChange={(e) => setDown(e.currentTarget.checked)} />
          {name} is down. If it is not, its jobs without a fence run twice until it reaches the hub again.
        </label>
      )}
    </Ask>
  );
}

function helmCommand(i: InviteClusterResponse): string {
  const values = [
    ["image.repository", i.agentImageRepository],
    ["image.tag", i.agentImageTag],
    ["hub.address", i.hubAddress],
    ["hub.trustDomain", i.trustDomain],
    ["hub.caPin", i.caPin],
    ["clusterName", i.cluster?.name],
    ["join.token", i.token],
    ...(i.cluster?.state === "invited" ? i.cluster.tenants : []).flatMap((tenant, n) => [
      [`tenants[${n}].name`, tenant],
      [`tenants[${n}].namespace`, `waterwheel-${tenant}${tenant === "agent" || tenant === "hub" ? "-jobs" : ""}`],
    ]),
  ];
  return [
    "helm upgrade --install waterwheel-agent charts/waterwheel-agent",
    "--namespace waterwheel-agent --create-namespace --reset-then-reuse-values",
    ...values.flatMap(([key, value]) => (value ? `--set-string ${quoted(`${key}=${value.replace(/[\\,{}]/g, "\\$&")}`)}` : [])),
  ].join(" \\\n  ");
}

export function Invite({ known = "", replace }: { known?: string; replace?: boolean }) {
  const [name, setName] = useState(known);
  const [tenants, setTenants] = useState("");
  const run = async () => {
    const invitation = await api.clusters.inviteCluster({ name, replace, tenants: tenants.split(/[\s,]+/).filter(Boolean) });
    return (
      <>
        <p>
          Run this in the cluster. The token works once, and expires <Ago at={invitation.expiresAt} />. The hub does not show it again.
        </p>
        <Copyable text={helmCommand(invitation)} />
        {invitation.cluster?.warning && (
          <Notice tone="warn">
            <Sentence text={invitation.cluster.warning} />
          </Notice>
        )}
      </>
    );
  };
  return (
    <Ask title={replace ? `Replace the agent of ${known}` : "Invite a cluster"} verb="Create invitation" run={run}>
      <Input label="Name" hint="eu-1" value={name} set={setName} />
      {!known && <Input label="Tenants that own it" hint="None: it is open to all" optional value={tenants} set={setTenants} />}
    </Ask>
  );
}
