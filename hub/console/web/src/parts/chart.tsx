// The only module that knows uPlot. It is loaded on demand.
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { unknown } from "../format";
import { useStore } from "../store";
import { theme } from "../theme";

export interface Props {
  title: string;
  /** Seconds and value, oldest first. A negative value is not known. */
  points: [number, number][];
  /** Seconds between points. The line breaks where some are missing. */
  step: number;
  marks: { at: number; label: string }[];
  format: (value: number) => string;
  /** The value beside the title. A negative one is not known. */
  caption?: number;
  /** The values count events in each step. */
  bars?: boolean;
  /** The axis goes at least up to this. Default 1. */
  least?: number;
  /** The values are bytes, so the axis has steps of powers of two. */
  binary?: boolean;
  /** The values are seconds, so the axis has whole minutes and hours. */
  timed?: boolean;
}

const height = 130;
const wholeSteps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000];
const roundSteps = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map((n) => Number(`${n}e${power - 3}`))).flat();
const timeSteps = [0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, ...roundSteps.slice(9).map((n) => n * 3600)];
const binarySteps = Array.from({ length: 50 }, (_, power) => 2 ** power);
const clock = (seconds: number) =>
  new Date(seconds * 1000).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });

function columns({ points, step }: Props): uPlot.AlignedData {
  const rows = points.flatMap(([at, value], i): [number, number | null][] => {
    const row: [number, number | null] = [at, value < 0 ? null : value];
    return at - (points[i - 1]?.[0] ?? at) > 2.5 * step ? [[at - step, null], row] : [row];
  });
  return [rows.map((r) => r[0]), rows.map((r) => r[1])];
}

function drawMarks(u: uPlot, marks: Props["marks"], colour: string) {
  const { ctx, bbox } = u;
  const px = devicePixelRatio;
  let free = Number.POSITIVE_INFINITY; // labels do not overlap; the newest wins
  ctx.save();
  ctx.strokeStyle = ctx.fillStyle = colour;
  ctx.lineWidth = px;
  ctx.font = `${11 * px}px system-ui, sans-serif`;
  ctx.textAlign = "center";
  ctx.textBaseline = "bottom";
  ctx.setLineDash([3 * px, 3 * px]);
  for (const { at, label } of marks) {
    const x = Math.min(u.valToPos(at, "x", true), bbox.left + bbox.width);
    if (x < bbox.left) continue;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    const half = ctx.measureText(label).width / 2;
    if (x + half > free) continue;
    ctx.fillText(label, x, bbox.top - 2 * px);
    free = x - half - 4 * px;
  }
  ctx.restore();
}

export function Chart(props: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  const [pointed, setPointed] = useState("");
  const dark = useStore(theme) === "dark";
  useEffect(() => {
    const element = host.current;
    if (!element) return;
    const [line, text, grid, mark] = dark ? ["#4cc9de", "#9aa8b8", "#242e3a", "#c4a7ff"] : ["#0b7285", "#566373", "#e9edf2", "#6d3fc9"];
    const axis = { stroke: text, font: "11px system-ui, sans-serif", grid: { stroke: grid, width: 1 }, ticks: { show: false } };
    const { bars, binary, timed, least = 1 } = latest.current;
    const series: uPlot.Series = bars
      ? { fill: line, paths: uPlot.paths.bars?.({ size: [0.7, 14] }), points: { show: false } }
      : { stroke: line, fill: `${line}1f`, width: 2, points: { size: 4, fill: line } };
    const incrs = bars ? wholeSteps : binary ? binarySteps : timed ? timeSteps : roundSteps;
    const u = new uPlot(
      {
        width: element.clientWidth,
        height,
        padding: [16, 20, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false }, sync: { key: "job" } },
        scales: {
          x: {
            range: (_, first) => [Math.min(first - latest.current.step, Date.now() / 1000 - 5 * latest.current.step), Date.now() / 1000],
          },
          y: { range: (_, __, max) => [0, Math.max(least, max * 1.15 || 0)] },
        },
        axes: [
          {
            ...axis,
            size: 26,
            space: 48,
            incrs: [60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 28800],
            values: (_, ticks) => ticks.map(clock),
          },
          { ...axis, incrs, space: 22, size: 58, values: (_, ticks) => ticks.map(latest.current.format) },
        ],
        series: [{}, series],
        hooks: {
          draw: [(u) => drawMarks(u, latest.current.marks, mark)],
          setCursor: [
            ({ cursor: { idx }, data }) => {
              const [at, value] = [data[0][idx ?? -1], data[1]?.[idx ?? -1]];
              setPointed(at && typeof value === "number" ? `${latest.current.format(value)} at ${clock(at)}` : "");
            },
          ],
        },
      },
      columns(latest.current),
      element,
    );
    plot.current = u;
    const resize = new ResizeObserver(() => u.setSize({ width: element.clientWidth, height }));
    resize.observe(element);
    return () => {
      resize.disconnect();
      u.destroy();
    };
  }, [dark]);
  useEffect(() => plot.current?.setData(columns(props)), [props]);
  const caption = props.caption === undefined ? "" : props.caption < 0 ? unknown : props.format(props.caption);
  return (
    <figure>
      <figcaption>
        <span class="muted">{props.title}</span> <strong>{pointed || caption}</strong>
      </figcaption>
      <div ref={host} />
    </figure>
  );
}
