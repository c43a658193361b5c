import type { ComponentChildren } from "preact";
import { api, may } from "../api";
import { bytes, plural } from "../format";
import type { JobCounts } from "../gen/waterwheel/admin/v1/admin_pb";
import type { GetOverviewResponse } from "../gen/waterwheel/admin/v1/fleet_pb";
import { useLoad } from "../live";
import { Remedies } from "../parts/actions";
import { Ago, Badge, Bar, Card, ClusterLink, Empty, Head, Sentence, Show } from "../parts/basics";
import { CauseBlock } from "../parts/cause";
import { ClusterState } from "../parts/cluster";
import { ExpiringCredentials } from "../parts/credentials";
import { OtherFindings } from "../parts/findings";
import { FailoverObstacles } from "../parts/obstacles";
import { UnprovenTargets } from "../parts/rehearsals";
import { headlineOf, State, toneOfState } from "../parts/status";
import { Referral } from "../parts/summary";
import { clusterPath, idOf, jobPath } from "../route";

export function Overview() {
  const overview = useLoad([], (call) => api.fleet.getOverview({}, call), { every: 5, watch: { filter: { allTenants: true } } });
  return (
    <>
      <Head title="Overview">
        {may("operator") && (
          <a class="button primary" href="/new">
            New job
          </a>
        )}
      </Head>
      <Show of={overview}>
        {(o) => (
          <>
            <Tiles of={o} />
            <Needs of={o} />
            <ExpiringCredentials of={o.expiringCredentials} total={o.expiringCredentialCount} />
            <FailoverObstacles of={o.failoverObstacles} />
            <UnprovenTargets />
            {o.jobCounts && <States counts={o.jobCounts} />}
          </>
        )}
      </Show>
    </>
  );
}

function Tile({ to, label, value, children }: { to: string; label: string; value: string | number; children: ComponentChildren }) {
  return (
    <a class="card tile" href={to}>
      <span class="muted">{label}</span>
      <strong>{value}</strong>
      <span class="muted">{children}</span>
    </a>
  );
}

function Tiles({ of: { jobCounts: j, clusterCounts: c, tenants } }: { of: GetOverviewResponse }) {
  if (!j || !c) return null;
  const lost = c.total - c.connected - c.invited;
  return (
    <div class="tiles">
      <Tile to="/jobs?needs=1" label="Jobs that need a person" value={j.needsPerson}>
        {j.critical > 0 && <Badge tone="bad">{j.critical} critical</Badge>}{" "}
        {j.needsPerson > j.critical && <Badge tone="warn">{plural(j.needsPerson - j.critical, "warning")}</Badge>}
        {j.needsPerson === 0 && "no warnings"}
      </Tile>
      <Tile to="/jobs" label="Jobs ready" value={`${j.ready} of ${j.total}`}>
        in {plural(tenants, "tenant")}
        {j.moving > 0 && `, ${j.moving} moving`}
      </Tile>
      <Tile to="/clusters" label="Clusters connected" value={`${c.connected} of ${c.total}`}>
        {lost > 0 ? <Badge tone="warn">{lost} not connected</Badge> : `${c.invited} invited, ${c.cordoned} cordoned`}
      </Tile>
      {c.memoryTotal > 0 && (
        <Tile to="/clusters" label="Memory in use" value={bytes(c.memoryUsed)}>
          <Bar used={c.memoryUsed} total={c.memoryTotal} /> <span class="nowrap">of {bytes(c.memoryTotal)}</span>
        </Tile>
      )}
    </div>
  );
}

function Needs({ of: o }: { of: GetOverviewResponse }) {
  const all = o.jobCounts?.needsPerson ?? 0;
  if (o.jobCounts?.total === 0 && o.clusters.length === 0) {
    return (
      <Card>
        {o.clusterCounts?.total === 0 ? (
          <Empty title="No clusters yet">
            <p>Jobs run in clusters that have an agent.</p>
            {may("admin", "*") && <a href="/clusters">Invite the first cluster</a>}
          </Empty>
        ) : (
          <Empty title="No jobs yet">
            <p>A job appears here as soon as it is applied.</p>
            {may("operator") && <a href="/new">Start with a SQL example</a>}
          </Empty>
        )}
      </Card>
    );
  }
  return (
    <Card title="Needs a person" tools={all > o.jobs.length && <a href="/jobs?needs=1">All {plural(all, "job")}</a>}>
      {o.jobs.length + o.clusters.length === 0 && (
        <Empty title={o.expiringCredentialCount > 0 ? "No job or cluster needs you" : "Nothing needs you"}>
          <p>A job appears here when it fails, loses rows, falls behind or is stuck, and a cluster when it is not connected.</p>
        </Empty>
      )}
      <ul class="needs">
        {o.jobs.map((job) => (
          <li key={job.metadata?.uid}>
            <div class="grow">
              <div class="row">
                <a class="name" href={jobPath(idOf(job))}>
                  {job.metadata?.name}
                </a>
                <State job={job} />
                <OtherFindings job={job} />
                <span class="muted">
                  {job.metadata?.tenant} · <ClusterLink name={job.status?.cluster} />
                  {job.status?.summary?.since && (
                    <>
                      {" "}
                      · <Ago at={job.status.summary.since} />
                    </>
                  )}
                </span>
              </div>
              <p class="headline">{headlineOf(job)}</p>
              <CauseBlock of={job.status?.summary?.cause} kind={job.status?.summary?.causeKind} />
              <Referral job={job} />
            </div>
            <Remedies job={job} limit={1} />
          </li>
        ))}
        {o.clusters.map((c) => (
          <li key={c.uid}>
            <div class="grow">
              <div class="row">
                <a class="name" href={clusterPath(c.name)}>
                  {c.name}
                </a>
                <ClusterState cluster={c} />
                <span class="muted">
                  cluster with {plural(c.rows, "job")}
                  {c.lastSeen && (
                    <>
                      {" "}
                      · seen <Ago at={c.lastSeen} />
                    </>
                  )}
                </span>
              </div>
              <p>
                <Sentence text={c.message} />
              </p>
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function States({ counts }: { counts: JobCounts }) {
  const states = Object.entries(counts.byState).sort(([a, m], [b, n]) => n - m || a.localeCompare(b));
  if (states.length === 0) return null;
  // "Running" can be the last report of a lost cluster.
  const toneOf = (state: string, n: number) => (state === "Running" && counts.ready < n ? "idle" : toneOfState(state));
  return (
    <Card title="Jobs by last reported state" tools={counts.stale > 0 && <Badge tone="warn">{counts.stale} not live</Badge>}>
      <div class="stack pad">
        <div class="shares" aria-hidden="true">
          {states.map(([state, n]) => (
            <span key={state} class={toneOf(state, n)} style={{ flexGrow: String(n) }} />
          ))}
        </div>
        <div class="row">
          {states.map(([state, n]) => (
            <a key={state} href={`/jobs?state=${state}`}>
              <Badge tone={toneOf(state, n)}>
                {n} {state}
              </Badge>
            </a>
          ))}
        </div>
      </div>
    </Card>
  );
}
