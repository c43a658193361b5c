import { useState } from "preact/hooks";
import { api } from "../api";
import { bytes, count, duration, lag, lagSeconds, secondsOf, span } from "../format";
import type { Figures, Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { idOf } from "../route";
import { Ago, Card, ClusterLink, Empty, Facts, Show } from "./basics";
import type { Props as ChartProps } from "./chart";

const percent = (share: number) => `${Math.round(share * 100)}%`;

const restartsOf = (f: Figures) => (f.restarts < 0 && f.newRestarts === 0 ? -1 : f.newRestarts);

/** Before its first checkpoint Flink reports a size and a duration of 0. */
const ofCheckpoint = (f: Figures, value: number) => (f.checkpointBytes <= 0 && f.checkpointTook <= 0 ? -1 : value);

function chartsOf(past: Figures[], now?: Figures): Omit<ChartProps, "marks" | "step">[] {
  const all = now && secondsOf(now.at) > secondsOf(past.at(-1)?.at) ? [...past, now] : past;
  const points = (value: (f: Figures) => number, of = all) => of.map((f): [number, number] => [secondsOf(f.at), value(f)]);
  if (all.length === 0) return [];
  return [
    { title: "Records per second", points: points((f) => f.records), format: count },
    all.some((f) => f.lagSeconds > 0)
      ? { title: "Lag", points: points(lagSeconds), format: span }
      : { title: "Lag in records", points: points((f) => f.lag), format: count },
    { title: "Restarts", points: points(restartsOf, past), format: count, events: true, least: 2 },
    { title: "Checkpoint duration", points: points((f) => ofCheckpoint(f, f.checkpointTook)), format: duration, least: 0.01 },
    { title: "Checkpoint size", points: points((f) => ofCheckpoint(f, f.checkpointBytes)), format: bytes, binary: true },
    { title: "Busiest task", points: points((f) => f.busy), format: percent },
    { title: "Fullest heap", points: points((f) => f.heap), format: percent },
    { title: "Back pressure", points: points((f) => f.backPressure), format: percent },
  ];
}

export function Charts({ job, marks }: { job: Job; marks: ChartProps["marks"] }) {
  const [range, setRange] = useState<"hour" | "day">("hour");
  const figures = useLoad([], (call) => api.jobs.getJobFigures(idOf(job), call), { every: 10 });
  const code = useLoad([], () => import("./chart"));
  const charts = chartsOf(figures.data?.[range] ?? [], job.status?.figures);
  const ranges = (["hour", "day"] as const).map((r) => (
    <button type="button" class="small" key={r} aria-pressed={range === r} onClick={() => setRange(r)}>
      Last {r}
    </button>
  ));
  return (
    <Card title="Metrics" tools={ranges}>
      <Show of={figures.data ? code : { error: figures.error }}>
        {({ Chart }) =>
          charts.length === 0 ? (
            <Empty title="No metrics yet">
              <p>The agent measures a job while it runs.</p>
            </Empty>
          ) : (
            <div class="charts">
              {charts.map((chart) => (
                <Chart key={chart.title} marks={marks} step={range === "hour" ? 60 : 600} {...chart} />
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
  const live = s?.freshness === "live";
  return (
    <Facts
      of={[
        ["Cluster", s?.cluster && <ClusterLink key="cluster" name={s.cluster} />],
        ["Flink", s?.flink?.version || job.spec?.flinkVersion],
        ["Parallelism", s?.flink?.parallelism || job.spec?.parallelism],
        ["Tasks running", live ? s.flink?.tasksTotal && `${s.flink.tasksRunning} of ${s.flink.tasksTotal}` : "not known"],
        ["Lag", lag(s?.figures)],
        [live ? "Newest snapshot" : "Last known snapshot", <Ago key="at" at={s?.snapshot?.completedAt} />],
      ]}
    />
  );
}
