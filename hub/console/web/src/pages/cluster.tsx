import { Code, ConnectError } from "@connectrpc/connect";
import type { ComponentChildren } from "preact";
import { api, may } from "../api";
import { bytes, caller, plural, secondsOf } from "../format";
import type { Cluster, ClusterEvent } from "../gen/waterwheel/admin/v1/admin_pb";
import type { AllowList, OwnerPolicy } from "../gen/waterwheel/flink/v1/policy_pb";
import { useLoad } from "../live";
import { Ago, Badge, Bar, Card, Empty, Facts, Head, Labels, Notice, Problem, Sentence, Show, type Tone } from "../parts/basics";
import { ClusterButtons, ClusterState, mayEvacuate } from "../parts/cluster";
import { ClusterChecks } from "../parts/rehearsals";
import { isMoving } from "../parts/status";
import { MoveRoute } from "../parts/summary";
import { jobPath, useAddress } from "../route";
import { JobTable } from "./jobs";

export function ClusterPage({ name }: { name: string }) {
  const loaded = useLoad(name, (call) => api.clusters.getCluster({ name, events: true }, call), { every: 5 });
  const unknown = !!loaded.error && ConnectError.from(loaded.error).code === Code.NotFound;
  const cluster = unknown ? undefined : loaded.data?.cluster;
  return (
    <>
      <Head
        title={name}
        above={<a href="/clusters">Clusters</a>}
        beside={
          cluster && (
            <>
              <ClusterState cluster={cluster} />
              <Labels of={cluster.labels} />
            </>
          )
        }
      >
        {cluster && <ClusterButtons cluster={cluster} />}
      </Head>
      {unknown ? (
        <Card>
          <Problem error={loaded.error} />
          <Empty title="This cluster does not exist, or your role does not show it">
            <a href="/clusters">See all clusters</a>
          </Empty>
        </Card>
      ) : (
        <Show of={loaded}>
          {({ cluster, events }) =>
            cluster && (
              <>
                <Warnings cluster={cluster} />
                <ClusterFacts cluster={cluster} />
                <ClusterJobs name={name} />
                <ClusterChecks cluster={cluster} />
                <div class="split">
                  <Events of={events} />
                  <div class="stack">
                    <Room cluster={cluster} />
                    <Policy of={cluster.policy} />
                  </div>
                </div>
              </>
            )
          }
        </Show>
      )}
    </>
  );
}

function Warnings({ cluster: c }: { cluster: Cluster }) {
  const lostWithJobs = c.state === "joined" && !c.connected && c.rows > 0;
  return (
    <>
      {c.message && (
        <Notice tone={c.state === "invited" ? "idle" : "warn"}>
          <Sentence text={c.message} />
          {lostWithJobs && (
            <div>
              Its jobs may still run: they do not need the hub. If the cluster is down,{" "}
              {mayEvacuate(c) ? "fail it over" : "an operator of the hub can fail it over"}.
            </div>
          )}
        </Notice>
      )}
      {c.warning && (
        <Notice tone="idle">
          <Sentence text={c.warning} />
        </Notice>
      )}
    </>
  );
}

function ClusterFacts({ cluster: c }: { cluster: Cluster }) {
  return (
    <Facts
      of={[
        ["Agent", c.agentVersion],
        ["Last message", <Ago key="seen" at={c.lastSeen} />],
        ["Flink", c.flinkVersions.join(", ")],
        [
          "Tenants",
          (c.tenants.join(", ") || "all") + (c.otherTenants > 0 ? `, shared with ${plural(c.otherTenants, "other tenant")}` : ""),
        ],
        ["Certificate expires", <Ago key="expires" at={c.certificateExpiresAt} />],
      ]}
    />
  );
}

function ClusterJobs({ name }: { name: string }) {
  const order = useAddress().searchParams.get("order") || "severity";
  const which = { cluster: name, filter: { allTenants: true } };
  const list = useLoad(order, (call) => api.jobs.listJobs({ ...which, orderBy: order, light: true, pageSize: 20 }, call), {
    every: 5,
    watch: which,
  });
  const all = list.data?.nextPageToken && <a href={`/jobs?cluster=${name}`}>All {plural(list.data.counts?.total ?? 0, "job")}</a>;
  return (
    <Card title="Jobs" tools={all}>
      <Show of={list}>
        {({ items }) => (items.length > 0 ? <JobTable jobs={items} order={order} /> : <p class="pad muted">No jobs.</p>)}
      </Show>
    </Card>
  );
}

function memoryFacts({ memoryTotal: total, memoryUsed: used, largestProcess }: Cluster): [string, ComponentChildren][] {
  const hidden = may("viewer", "*") ? "Not reported" : "Not reported, or shared with other tenants";
  if (total <= 0) return [["Memory", used > 0 ? `${bytes(used)} in use, no limit` : hidden]];
  return [
    [
      "Memory",
      <>
        <Bar used={used} total={total} /> {bytes(used)} of {bytes(total)}
      </>,
    ],
    ["Free", bytes(total > used ? total - used : 0)],
    ["Largest process", largestProcess > 0 && bytes(largestProcess)],
  ];
}

function Room({ cluster: c }: { cluster: Cluster }) {
  const takesJobs = c.state === "joined" && c.connected && !c.noApiServerSince && !c.cordoned;
  return (
    <Card title="Room" tools={!c.connected && c.lastSeen && <span class="muted">as last reported</span>}>
      <Facts
        stacked
        of={[
          ["Gets new jobs", takesJobs ? "Yes" : c.cordoned ? "No: it is cordoned" : "Not until it is connected"],
          ...memoryFacts(c),
          ["State storage", c.stateRoot && <code key="root">{c.stateRoot}</code>],
        ]}
      />
    </Card>
  );
}

function allowed(list?: AllowList): ComponentChildren {
  if (!list) return "Any";
  return (
    <>
      {list.entries.map((entry) => (
        <div key={entry}>
          <code>{entry}</code>
        </div>
      ))}
      {list.hidden > 0 && <div>{list.hidden} more for other tenants</div>}
      {list.entries.length + list.hidden === 0 && "Only what the cluster provides"}
    </>
  );
}

const failureTexts: Record<string, string> = { class: "Only the exception's class", none: "No text that a job can choose" };

function Policy({ of: policy }: { of?: OwnerPolicy }) {
  if (!policy) {
    return (
      <Card title="The owner's policy">
        <p class="pad muted">Not known: the agent has not reported it since the hub started.</p>
      </Card>
    );
  }
  const ofKubernetes: [string, ComponentChildren][] = [
    ["Images", allowed(policy.images)],
    ["Features", allowed(policy.allow)],
  ];
  return (
    <Card title="The owner's policy">
      <Facts
        stacked
        of={[
          ...(policy.kubernetes ? ofKubernetes : []),
          ["Jars", allowed(policy.jars)],
          ["State roots", allowed(policy.stateRoots)],
          ["Window for rollouts", policy.window || "Always"],
          ["Texts of failures", failureTexts[policy.failureTexts] ?? "Shown, with secrets masked"],
          ["Logs", policy.logs ? "Can be read here" : "Stay in the cluster"],
          ["Flink's UI", policy.flinkUi ? "Can be opened here" : "Stays in the cluster"],
          ["Rows of a try", policy.rows ? "Can be seen here" : "Stay in the cluster"],
        ]}
      />
    </Card>
  );
}

const eventWords: Record<string, [title: string, tone: Tone, text: string]> = {
  Invited: ["Invited", "idle", "The hub issued its first invitation"],
  Joined: ["Joined", "idle", "Its agent joined the hub"],
  Lost: ["Lost", "warn", "Its agent went silent"],
  NoAPIServer: ["No API server", "warn", "Its API server stopped answering its agent"],
  Reconnected: ["Connected", "idle", "Its agent is back"],
  Cordoned: ["Cordoned", "idle", "Closed to new jobs"],
  Uncordoned: ["Uncordoned", "idle", "Opened to new jobs"],
  DrainBegan: ["Drain", "idle", "Drain begun"],
  DrainPaused: ["Drain", "idle", "Drain paused"],
  DrainResumed: ["Drain", "idle", "Drain continued"],
  FailedOver: ["Failover", "warn", "Confirmed as down and cordoned"],
};

function Event({ event: { at, kind, by, tenant, job, move } }: { event: ClusterEvent }) {
  const ofJob: [string, Tone, string] = move?.failover ? ["Failover", "warn", ""] : ["Move", "idle", ""];
  const [title, tone, text] = move ? ofJob : (eventWords[kind] ?? [kind, "idle", kind]);
  return (
    <li>
      <span class="muted">
        <Ago at={at} />
      </span>
      <span>
        <Badge tone={tone}>{title}</Badge>
      </span>
      {move ? (
        <p>
          <a href={jobPath({ tenant, name: job })}>{job}</a>: <MoveRoute move={move} />.
          {move.phase === "Failed" ? " It did not succeed." : isMoving(move) && " It is under way."}
        </p>
      ) : (
        <p>
          {text}
          {by && `, by ${caller(by)}`}.
        </p>
      )}
    </li>
  );
}

function Events({ of }: { of: ClusterEvent[] }) {
  return (
    <Card title="What happened">
      <ol class="events">
        {of.map((event) => (
          <Event key={`${secondsOf(event.at)} ${event.kind} ${event.tenant}/${event.job}`} event={event} />
        ))}
      </ol>
    </Card>
  );
}
