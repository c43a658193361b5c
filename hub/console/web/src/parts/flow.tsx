import { useState } from "preact/hooks";
import { api } from "../api";
import { bytes, count, percent, plural, secondsOf, span, unknown } from "../format";
import type { Graph, Step } from "../gen/waterwheel/flink/v1/graph_pb";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { idOf } from "../route";
import { Ago, Card, Loading, Show, Table } from "./basics";
import { FindingBadge, findingsOf } from "./findings";

/** A window writes few rows, which is not none. */
const rateOf = ({ rate }: Step) => (rate > 0 && rate < 0.1 ? "< 0.1" : count(rate));

function watermarkOf({ watermark }: Step, { sampledAt }: Graph): string {
  const delay = secondsOf(sampledAt) - secondsOf(watermark);
  return watermark ? `${span(Math.abs(delay))} ${delay < 0 ? "ahead" : "behind"}` : "";
}

const inputsOf = (step: Step, { steps }: Graph) => step.inputs.map((i) => steps[i]?.title).join(", ");

const kindOf = (step: Step) =>
  [step.kind !== "Step" && step.kind, step.place || (step.line > 0 && `line ${step.line}`)].filter(Boolean).join(", ");

/** The lines of a box below its title and rate. */
function factsOf(step: Step, graph: Graph): [string, string][] {
  const facts: [string, string | false][] = [
    ["Busy", step.busy >= 0 && percent(step.busy)],
    ["Blocked", step.backPressure >= 0.05 && percent(step.backPressure)],
    ["Watermark", watermarkOf(step, graph)],
    ["State", step.stateBytes > 0 && bytes(step.stateBytes)],
    ["Late rows", step.lateRows > 0 && count(step.lateRows)],
  ];
  return facts.flatMap(([name, value]): [string, string][] => (value ? [[name, value]] : []));
}

function Box({ step, graph }: { step: Step; graph: Graph }) {
  const about = [kindOf(step), step.detail].filter(Boolean).join(", ");
  return (
    <>
      <strong title={step.operators}>{step.title}</strong>
      <span class="sub" title={about}>
        {about || plural(step.parallelism, "task")}
      </span>
      {step.inputs.length > 0 && <span class="unseen">Gets rows from {inputsOf(step, graph)}.</span>}
      <span class="rate">
        <b>{rateOf(step)}</b> rows/s
      </span>
      {factsOf(step, graph).map(([name, value]) => (
        <span key={name} class="fact">
          {name} <b>{value}</b>
        </span>
      ))}
      {step.findings.map((f, i) => (
        <FindingBadge key={i} of={f} />
      ))}
      {step.busy >= 0 && <i class={step.busy >= 0.9 ? "warn" : undefined} style={{ width: percent(step.busy) }} />}
    </>
  );
}

function Steps({ graph }: { graph: Graph }) {
  return (
    <Table columns={["Step", "From", "Tasks", "Rows/s", "Busy", "Blocked", "Watermark", "State", "Late rows"]}>
      {graph.steps.map((s, i) => (
        <tr key={i}>
          <th scope="row" class="narrow">
            {s.title}{" "}
            {s.findings.map((f, i) => (
              <FindingBadge key={i} of={f} />
            ))}
            <div class="sub">{[kindOf(s), s.detail].filter(Boolean).join(", ")}</div>
            <div class="sub path">{s.operators}</div>
          </th>
          <td class="narrow">{inputsOf(s, graph)}</td>
          <td>{s.parallelism}</td>
          <td>{rateOf(s)}</td>
          <td>{s.busy < 0 ? unknown : percent(s.busy)}</td>
          <td>{s.backPressure < 0 ? unknown : percent(s.backPressure)}</td>
          <td class="nowrap">{watermarkOf(s, graph) || unknown}</td>
          <td class="nowrap">{s.stateBytes > 0 ? bytes(s.stateBytes) : unknown}</td>
          <td>{s.lateRows > 0 ? count(s.lateRows) : unknown}</td>
        </tr>
      ))}
    </Table>
  );
}

export function Flow({ job }: { job: Job }) {
  const [view, setView] = useState("Picture");
  const findings = findingsOf(job);
  const news = [job.status?.state, job.status?.freshness, findings.map((f) => [f.kind, f.silenced])];
  const loaded = useLoad(news, (call) => api.graphs.getJobGraph(idOf(job), call), { every: 10 });
  const code = useLoad([], () => import("./layout"));
  const graph = loaded.data?.graph;
  const views = ["Picture", "Table"].map((v) => (
    <button type="button" class="small" key={v} aria-pressed={view === v} onClick={() => setView(v)}>
      {v}
    </button>
  ));
  const picture = (graph: Graph) =>
    code.data ? (
      <code.data.Layout
        boxes={graph.steps.map((step) => ({
          inputs: step.inputs,
          height: 78 + 18 * factsOf(step, graph).length + 26 * step.findings.length,
          kind: step.kind === "Step" ? "" : "end-of-flow",
          marked: step.findings.some((f) => !f.silenced),
          content: <Box step={step} graph={graph} />,
        }))}
      />
    ) : (
      <Loading />
    );
  return (
    <Card title="Flow" tools={graph && views}>
      <Show of={loaded}>
        {({ notKnown }) =>
          !graph ? <p class="pad muted">{notKnown}</p> : view === "Table" || code.error ? <Steps graph={graph} /> : picture(graph)
        }
      </Show>
      {graph?.namesWithheld && <p class="pad muted">{graph.namesWithheld}</p>}
      {findings.length > 0 && (
        <ul class="findings" aria-label="Findings">
          {findings.map((f, i) => (
            <li key={i} class="row">
              <FindingBadge of={f} />
              <samp class="path">
                {[f.place || (f.line > 0 && `line ${f.line}`), f.table && `table ${f.table}`, f.operator].filter(Boolean).join(", ")}
              </samp>
              <span class="muted">
                began <Ago at={f.since} />
              </span>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
