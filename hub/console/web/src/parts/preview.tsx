import { unknown } from "../format";
import type { PreviewJobResponse } from "../gen/waterwheel/admin/v1/admin_pb";
import type { SpecCheck } from "../gen/waterwheel/flink/v1/job_pb";
import { Badge, Notice, Sentence } from "./basics";
import { Quote } from "./cause";
import { Points, StateList, type Way, WaysOn } from "./stateverdict";

/** Of a longer diff only so many lines are drawn. */
const mostLines = 2000;

/** The hunks of a unified diff. */
function Lines({ of }: { of: string }) {
  const all = of.replace(/\n$/, "").split("\n");
  const lines = all.slice(0, mostLines).map((line, i) => {
    const text = line.slice(1) || " ";
    if (line.startsWith("-")) return <del key={i}>{text}</del>;
    if (line.startsWith("+")) return <ins key={i}>{text}</ins>;
    if (line.startsWith(" ")) return <samp key={i}>{text}</samp>;
    const start = /^@@ \S+ \+(\d+)/.exec(line)?.[1];
    return <small key={i}>{start ? `line ${Math.max(1, Number(start))}` : text}</small>;
  });
  return (
    <div class="lines" tabIndex={0}>
      {lines}
      {all.length > mostLines && <small>and {all.length - mostLines} more lines</small>}
    </div>
  );
}

export function Changes({ of }: { of: { field: string; before: string; after: string; diff?: string }[] }) {
  return (
    <div class="changes">
      {of.map(({ field, before, after, diff }) => (
        <div key={field}>
          <span>{field}</span>
          {diff && <Lines of={diff} />}
          {!diff && (before || !after) && <del>{before || unknown}</del>}
          {!diff && after && <ins>{after}</ins>}
        </div>
      ))}
    </div>
  );
}

export function Effects({ of }: { of: string[] }) {
  return (
    <ul class="effects">
      {of.map((text) => (
        <li key={text}>
          <Sentence text={text} />
        </li>
      ))}
    </ul>
  );
}

/** How far a spec is known to work. It is green only after a cluster has checked it. */
export function Verdict({ of }: { of: PreviewJobResponse }) {
  if (of.action === "Refuse") return <Badge tone="bad">Not allowed</Badge>;
  switch (of.checkState) {
    case "Passed":
      return <Badge tone="good">Check passed</Badge>;
    case "PartlyPassed":
      return <Badge tone="warn">State not proven</Badge>;
    case "NotPassed":
      return <Badge tone="bad">Check not passed</Badge>;
    case "Checking":
      return <Badge tone="busy">Checking</Badge>;
    case "NotChecked":
      return <Badge tone="idle">Not checked yet</Badge>;
    case "Off":
      return <Badge tone="idle">Checks are off</Badge>;
  }
  return null;
}

/** An older agent has only prose. */
export function CheckAnswer({ of, take }: { of: SpecCheck; take?: (way: Way) => void }) {
  const { verdict, refusedChange: refused } = of;
  const hasWays = refused && (refused.replay || refused.replayLoses || refused.empty || refused.keep);
  if (!verdict?.parts.length) {
    return (
      <>
        <Quote from="The cluster's check">{[of.message, of.report].filter(Boolean).join("\n\n")}</Quote>
        {hasWays && take && <WaysOn of={refused} replayNotes={refused.replayNotes ? [refused.replayNotes] : []} take={take} />}
      </>
    );
  }
  const offersReplay = of.passed && verdict.replayNotes.length > 0 && verdict.parts.every((part) => part.outcome !== "Replays");
  return (
    <>
      <StateList of={verdict} />
      {hasWays ? (
        <WaysOn of={refused} replayNotes={verdict.replayNotes} take={take} />
      ) : (
        <Quote from="The cluster's check">{of.message}</Quote>
      )}
      {offersReplay && (
        <div>
          <strong>If you replay</strong>
          <Points of={verdict.replayNotes} />
        </div>
      )}
    </>
  );
}

/** What a change does: the warnings, what the cluster said, and the rest. With `isToldApart`, the page shows a failed check elsewhere. */
export function Outcome({ of, isToldApart }: { of: PreviewJobResponse; isToldApart?: boolean }) {
  const { check } = of;
  if (isToldApart) return <Notice tone="bad">The check has not passed, so the cluster would refuse this version as it is.</Notice>;
  const bad = of.action === "Refuse" || of.checkState === "NotPassed";
  return (
    <div class="stack">
      {of.warnings.map((text) => (
        <Notice tone={bad ? "bad" : "warn"} key={text}>
          <Sentence text={text} />
        </Notice>
      ))}
      {of.forbidden && <Quote from="The owner's policy">{of.forbidden}</Quote>}
      {check && !check.done && <Notice tone="busy">The cluster starts Flink and checks this version…</Notice>}
      {check?.done && <CheckAnswer of={check} />}
      {check?.refusedChange && <strong>Once the change is allowed</strong>}
      <Effects of={of.effects.filter((text) => !of.warnings.includes(text))} />
    </div>
  );
}

export function Preview({ of, isToldApart }: { of?: PreviewJobResponse; isToldApart?: boolean }) {
  if (!of || of.result === "unchanged") return <p class="muted">Nothing changes.</p>;
  return (
    <>
      {of.result === "configured" && <Changes of={of.changes} />}
      <Outcome of={of} isToldApart={isToldApart} />
    </>
  );
}
