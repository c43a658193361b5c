import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { api } from "../api";
import { bytes, count, duration, lag, lagSeconds, percent, secondsOf, span } from "../format";
import type { EventTimeFigures } from "../gen/waterwheel/flink/v1/graph_pb";
import type { Figures, Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { idOf } from "../route";
import { Ago, Card, ClusterLink, Empty, Facts, Show } from "./basics";
import type { Props as ChartProps } from "./chart";

const afterRestart = "The hub keeps these figures in memory, so they begin anew when it restarts.";

const restartsOf = (f: Figures) => (f.restarts < 0 && f.newRestarts === 0 ? -1 : f.newRestarts);

/** Before its first checkpoint Flink reports a size and a duration of 0. */
const ofCheckpoint = (f: Figures, value: number) => (f.checkpointBytes <= 0 && f.checkpointTook <= 0 ? -1 : value);

/** The charts that have something to show. A point stands at the end of its span, so never before the edit that caused it. */
function chartsOf(past: Figures[], eventTime: EventTimeFigures[], step: number, now?: Figures): Omit<ChartProps, "marks">[] {
  const pointsOf = (value: (f: Figures, i: number) => number) =>
    past.map((f, i): [number, number] => [Math.max(secondsOf(f.at) + 1, Math.min(secondsOf(f.at) + step, Date.now() / 1000)), value(f, i)]);
  const gauge = (title: string, value: (f: Figures) => number, format: (n: number) => string) => ({
    title,
    format,
    step,
    points: pointsOf(value),
    caption: now ? value(now) : -1,
  });
  const ofEventTime = (title: string, value: (f: EventTimeFigures) => number, format: (n: number) => string) => {
    const points = pointsOf((_, i) => (eventTime[i] ? value(eventTime[i]) : -1));
    return { title, format, step, points, caption: now ? (points.at(-1)?.[1] ?? -1) : -1 };
  };
  return [
    gauge("Records per second", (f) => f.records, count),
    past.some((f) => f.lagSeconds > 0) ? { ...gauge("Lag", lagSeconds, span), timed: true } : gauge("Lag in records", (f) => f.lag, count),
    { ...ofEventTime("Watermark delay", (f) => f.watermarkDelay, span), timed: true },
    ofEventTime("Late rows per minute", (f) => 60 * f.lateRows, count),
    // Without a sum: it has edits and moves too, so it would differ from the number of failures.
    { ...gauge("Restarts, planned or not", restartsOf, count), caption: undefined, bars: true, least: 2 },
    { ...gauge("Checkpoint duration", (f) => ofCheckpoint(f, f.checkpointTook), duration), least: 0.01 },
    { ...gauge("Checkpoint size", (f) => ofCheckpoint(f, f.checkpointBytes), bytes), binary: true, least: 1024 },
    gauge("Busiest task", (f) => f.busy, percent),
    gauge("Back pressure", (f) => f.backPressure, percent),
    gauge("Fullest heap", (f) => f.heap, percent),
  ].filter((chart) => chart.points.some(([, value]) => value >= 0));
}

export function Charts({ job, marks }: { job: Job; marks: ChartProps["marks"] }) {
  const [range, setRange] = useState<"hour" | "day">("hour");
  const figures = useLoad([], (call) => api.jobs.getJobFigures(idOf(job), call), { every: 10 });
  const code = useLoad([], () => import("./chart"));
  const eventTime = figures.data?.[`${range}EventTime`] ?? [];
  const charts = chartsOf(figures.data?.[range] ?? [], eventTime, range === "hour" ? 60 : 600, job.status?.figures);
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
              <p>The agent measures a job while it runs. {afterRestart}</p>
            </Empty>
          ) : (
            <div class="charts">
              {charts.map((chart) => (
                <Chart key={chart.title} marks={marks} {...chart} />
              ))}
            </div>
          )
        }
      </Show>
      {charts.length > 0 && <p class="pad sub">{afterRestart}</p>}
    </Card>
  );
}

/** Nothing for a job on a host. */
function imageFacts({ status }: Job): [string, ComponentChildren][] {
  const { image, imageDigest } = status?.flink ?? {};
  if (!image) return [];
  const next = status?.outdated;
  const parts = [next?.image, next?.launcher && "another launcher", next?.settings && "other settings"].filter(Boolean);
  const has: [string, ComponentChildren] = [
    "Image",
    <span key="image" class="path" title={imageDigest}>
      {image}
    </span>,
  ];
  return parts.length > 0
    ? [
        has,
        [
          "A restart brings",
          <span key="next" class="path">
            {parts.join(", ")}
          </span>,
        ],
      ]
    : [has];
}

function costFacts({ status }: Job): [string, ComponentChildren][] {
  const cost = status?.cost;
  const used = status?.figures?.usedCores ?? 0;
  const facts: [string, ComponentChildren][] = [];
  if (cost && cost.reservedCores > 0) {
    facts.push(["Cores reserved", +cost.reservedCores.toFixed(3)], ["Cores used", used > 0 ? used.toFixed(3) : "–"]);
    facts.push(["Memory reserved", bytes(cost.reservedMemoryBytes)]);
  }
  if (cost && cost.storedBytes > 0) {
    facts.push(["Stored", bytes(cost.storedBytes)]);
  }
  return facts;
}

export function JobFacts({ job }: { job: Job }) {
  const s = job.status;
  const live = s?.freshness === "live";
  return (
    <Facts
      of={[
        ["Cluster", s?.cluster && <ClusterLink key="cluster" name={s.cluster} />],
        ["Flink", s?.flink?.version || job.spec?.flinkVersion],
        ...imageFacts(job),
        ["Parallelism", s?.flink?.parallelism || job.spec?.parallelism],
        ["Tasks running", live ? s.flink?.tasksTotal && `${s.flink.tasksRunning} of ${s.flink.tasksTotal}` : "not known"],
        ["Lag", lag(s?.figures)],
        [live ? "Newest snapshot" : "Last known snapshot", <Ago key="at" at={s?.snapshot?.completedAt} />],
        ...costFacts(job),
      ]}
    />
  );
}
