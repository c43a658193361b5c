import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { api } from "../api";
import { count, lag, lagSeconds, secondsOf, span, unknown } from "../format";
import type { Figures, Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { idOf } from "../route";
import { Ago, Card, Empty, Show } from "./basics";

const percent = (share: number) => `${Math.round(share * 100)}%`;

export function Charts({ job, marks }: { job: Job; marks: { at: number; label: string }[] }) {
  const [range, setRange] = useState<"hour" | "day">("hour");
  const figures = useLoad([], (call) => api.jobs.getJobFigures(idOf(job), call), { every: 20 });
  const code = useLoad([], () => import("../parts/chart"));
  const now = job.status?.figures;
  const past = figures.data?.[range] ?? [];
  const points = now && secondsOf(now.at) > secondsOf(past.at(-1)?.at) ? [...past, now] : past;
  const inSeconds = points.some((f) => f.lagSeconds > 0);
  const charts: [string, (f: Figures) => number, (n: number) => string][] = [
    ["Records per second", (f) => f.records, count],
    inSeconds ? ["Lag", lagSeconds, span] : ["Lag in records", (f) => f.lag, count],
    ["Busiest task", (f) => f.busy, percent],
    ["Fullest heap", (f) => f.heap, percent],
  ];
  const ranges = (["hour", "day"] as const).map((r) => (
    <button type="button" class="small" key={r} aria-pressed={range === r} onClick={() => setRange(r)}>
      Last {r}
    </button>
  ));
  return (
    <Card title="Load" tools={ranges}>
      <Show of={figures.data ? code : { error: figures.error }}>
        {({ Chart }) =>
          points.length === 0 ? (
            <Empty title="No figures yet">
              <p>The agent measures a job while it runs.</p>
            </Empty>
          ) : (
            <div class="charts">
              {charts.map(([title, value, format]) => (
                <Chart
                  key={title}
                  title={title}
                  format={format}
                  marks={marks}
                  step={range === "hour" ? 60 : 600}
                  points={points.map((f) => [secondsOf(f.at), value(f)])}
                />
              ))}
            </div>
          )
        }
      </Show>
    </Card>
  );
}

export function JobFacts({ job }: { job: Job }) {
  const s = job.status;
  const facts: [string, ComponentChildren][] = [
    ["Cluster", s?.cluster],
    ["Flink", s?.flink?.version || job.spec?.flinkVersion],
    ["Parallelism", s?.flink?.parallelism || job.spec?.parallelism],
    ["Tasks running", s?.flink?.tasksTotal && `${s.flink.tasksRunning} of ${s.flink.tasksTotal}`],
    ["Lag", lag(s?.figures)],
    ["Newest snapshot", <Ago key="at" at={s?.snapshot?.completedAt} />],
    ["Run", s?.run && `t${s.term}/r${s.run}`],
  ];
  return (
    <dl class="card facts">
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value || unknown}</dd>
        </div>
      ))}
    </dl>
  );
}
