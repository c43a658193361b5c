// The only module that knows dagre. It is loaded on demand.
import { Graph, layout } from "@dagrejs/dagre";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";

interface Box {
  /** Positions in the list of boxes. */
  inputs: number[];
  height: number;
  kind: string;
  /** The first such box is scrolled into view. */
  marked: boolean;
  content: ComponentChildren;
}

type Point = { x: number; y: number };

function arrange(boxes: Box[], down: boolean) {
  const width = down ? 180 : 204;
  const gap = down ? 32 : 52;
  const g = new Graph().setGraph({ rankdir: down ? "TB" : "LR", nodesep: down ? 8 : 16, ranksep: gap, marginx: 8, marginy: 16 });
  // Sources stand in the first rank and sinks in the last, so each arrow is as long as that takes.
  const depths: number[] = [];
  for (const { inputs } of boxes) depths.push(Math.max(-1, ...inputs.map((input) => depths[input] ?? 0)) + 1);
  const rank = (i: number) => (boxes.some((b) => b.inputs.includes(i)) ? (depths[i] ?? 0) : Math.max(...depths));
  for (const [i, { height, inputs }] of boxes.entries()) {
    g.setNode(`${i}`, { width, height });
    for (const input of inputs) g.setEdge(`${input}`, `${i}`, { minlen: rank(i) - rank(input) });
  }
  layout(g);
  const centre = (id: string | number): Point => g.node(`${id}`);
  const side = (id: string, sign: number): Point => {
    const { x, y } = centre(id);
    return down ? { x, y: y + (sign * g.node(id).height) / 2 } : { x: x + (sign * width) / 2, y };
  };
  const curve = (a: Point, b: Point) =>
    down
      ? `C${a.x} ${(a.y + b.y) / 2} ${b.x} ${(a.y + b.y) / 2} ${b.x} ${b.y}`
      : `C${(a.x + b.x) / 2} ${a.y} ${(a.x + b.x) / 2} ${b.y} ${b.x} ${b.y}`;
  const arrows = g.edges().map((edge) => {
    const from = side(edge.v, 1);
    // The inner points lie in turn in a gap and beside a rank of boxes. An arrow is straight beside boxes, and bends in gaps.
    const inner: Point[] = g.edge(edge).points.slice(1, -1);
    const beside = (p: Point, end = p, by = 0) => (down ? { x: p.x, y: end.y + by } : { x: end.x + by, y: p.y });
    const lanes = inner.flatMap((p, i) => (i % 2 ? [beside(p, inner[i - 1], gap / 2), beside(p, inner[i + 1], -gap / 2)] : []));
    const points = [...lanes, side(edge.w, -1)];
    return `M${from.x} ${from.y}${points.map((to, i) => curve(points[i - 1] ?? from, to)).join("")}${down ? "m-4 -6l4 6l4 -6" : "m-6 -4l6 4l-6 4"}`;
  });
  const places = boxes.map(({ height }, i) => ({ left: centre(i).x - width / 2, top: centre(i).y - height / 2, width, height }));
  return { places, arrows, width: g.graph().width ?? 0, height: g.graph().height ?? 0 };
}

/** Boxes with arrows, from left to right, and on a phone from the top down. What would become too small scrolls. */
export function Layout({ boxes }: { boxes: Box[] }) {
  const host = useRef<HTMLElement>(null);
  const [room, setRoom] = useState(innerWidth);
  useLayoutEffect(() => {
    const resize = new ResizeObserver(([seen]) => seen && setRoom(seen.contentRect.width));
    if (host.current) resize.observe(host.current);
    return () => resize.disconnect();
  }, []);
  const down = room < 600;
  const shape = JSON.stringify(boxes.map((b) => [b.inputs, b.height]));
  const { places, arrows, width, height } = useMemo(() => arrange(boxes, down), [shape, down]);
  const zoom = Math.max(0.8, Math.min(1, (room - 1) / width));
  const first = Math.max(
    0,
    boxes.findIndex((b) => b.marked),
  );
  useLayoutEffect(() => {
    const { left = 0, top = 0, width = 0, height = 0 } = places[first] ?? {};
    const e = host.current;
    e?.scrollTo((left + width / 2) * zoom - e.clientWidth / 2, (top + height / 2) * zoom - e.clientHeight / 2);
  }, [first, room, boxes.length]);
  return (
    <section ref={host} class="flow" tabIndex={0} aria-label="Steps, from sources to sinks">
      <div style={{ width: `${width}px`, height: `${height}px`, zoom: `${zoom}` }}>
        <svg width={width} height={height} aria-hidden="true">
          <path d={arrows.join("")} />
        </svg>
        <ol>
          {boxes.map((box, i) => (
            <li
              key={i}
              class={`${box.kind} ${box.marked ? "marked" : ""}`}
              style={Object.fromEntries(Object.entries(places[i] ?? {}).map(([name, value]) => [name, `${value}px`]))}
            >
              {box.content}
            </li>
          ))}
        </ol>
      </div>
    </section>
  );
}
