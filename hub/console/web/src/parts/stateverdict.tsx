import type { RefusedChange } from "../gen/waterwheel/flink/v1/job_pb";
import type { PartVerdict, StateVerdict } from "../gen/waterwheel/flink/v1/verdict_pb";
import { Badge, Button } from "./basics";

const outcomes = {
  New: ["idle", "Starts empty"],
  KeepsState: ["good", "Keeps its state"],
  Replays: ["busy", "Reads its sources again"],
  NotKnown: ["warn", "Not known"],
  LosesState: ["warn", "Loses state"],
  Refused: ["bad", "Cannot keep its state"],
} as const;

const results: Record<string, string> = {
  AsIfAlways: "as if the new SQL had always run",
  FromNowOn: "right only from now on",
};

function placeOf({ lines, removed, places }: PartVerdict) {
  if (places.length > 0) return places.join(", ");
  return `${removed ? "former " : ""}${lines.length > 1 ? "lines" : "line"} ${lines.join(", ")}`;
}

function Rows({ label, of }: { label: string; of: string[] }) {
  if (of.length === 0) return null;
  return (
    <>
      <dt>{label}</dt>
      {of.map((text) => (
        <dd key={text}>{text}</dd>
      ))}
    </>
  );
}

function Part({ of }: { of: PartVerdict }) {
  const [tone, words] = outcomes[of.outcome as keyof typeof outcomes] ?? outcomes.NotKnown;
  const isStatement = of.lines.length > 0;
  return (
    <li>
      <div class="row">
        <samp>{isStatement ? `INSERT INTO ${of.name}` : of.name || "State of an unknown statement"}</samp>
        {isStatement && <span class="muted">{placeOf(of)}</span>}
        <Badge tone={tone}>{words}</Badge>
        {of.results && <span class="muted">{results[of.results]}</span>}
      </div>
      {hasDetails(of) && (
        <dl>
          <Rows label="Change" of={of.changes} />
          <Rows label="State" of={of.effects} />
          <Rows label="Ways" of={of.ways.map((way) => way.effect)} />
        </dl>
      )}
    </li>
  );
}

const hasDetails = (part: PartVerdict) => part.changes.length + part.effects.length + part.ways.length > 0;

/** What becomes of the state of each statement or operator. With `brief`, it only counts those of which there is nothing to say. */
export function StateList({ of, brief }: { of?: StateVerdict; brief?: boolean }) {
  if (!of?.parts.length) return null;
  const parts = of.parts.filter((part) => !brief || part.outcome !== "KeepsState" || hasDetails(part));
  const others = of.parts.length - parts.length;
  const noun = of.parts[0]?.lines.length ? "statement" : "operator";
  return (
    <ul class="states" aria-label="What becomes of the state">
      {parts.map((part, i) => (
        <Part key={i} of={part} />
      ))}
      {others === 1 && <li class="muted">One other {noun} keeps its state.</li>}
      {others > 1 && <li class="muted">{`${others} other ${noun}s keep their state.`}</li>}
      {of.omitted > 0 && <li class="muted">and {of.omitted} more, for which there is no room here</li>}
      {of.notes.map((note) => (
        <li key={note} class="muted">
          {note}
        </li>
      ))}
    </ul>
  );
}

/** Sentences that can have names from a job, so nothing in them is marked up. */
export function Points({ of }: { of: string[] }) {
  return (
    <ul class="effects">
      {of.map((text) => (
        <li key={text}>{text}.</li>
      ))}
    </ul>
  );
}

/** One way to allow a refused change. */
export interface Way {
  title: string;
  /** For spec.stateChange. */
  change: { id: string; state: string; loseHistory?: string };
  points: string[];
}

/** For a manifest that is kept elsewhere. */
const lineOf = ({ change: { id, state, loseHistory } }: Way) =>
  `stateChange: {id: "${id}", state: ${state}${loseHistory ? `, loseHistory: ${JSON.stringify(loseHistory)}` : ""}}`;

function listWays(of: RefusedChange, replayNotes: string[]): Way[] {
  const totals = "Totals begin at zero and overwrite the table, while sources of appended rows keep their position";
  const { id } = of;
  const ways: (Way | false)[] = [
    of.replay && { title: "Replay the sources", change: { id, state: "replay" }, points: replayNotes },
    !!of.replayLoses && {
      title: "Replay and lose history",
      change: { id, state: "replay", loseHistory: of.replayLoses },
      points: replayNotes,
    },
    of.empty && { title: "Let operators start empty", change: { id, state: "empty" }, points: of.sql ? [totals] : [] },
    of.keep && { title: "Keep the state anyway", change: { id, state: "keep" }, points: ["Results can be wrong, without any error"] },
  ];
  return ways.filter((way) => !!way);
}

/** The ways to allow a refused change, the best one first. Without `take`, it shows the line for the spec. */
export function WaysOn({ of, replayNotes, take }: { of: RefusedChange; replayNotes: string[]; take?: (way: Way) => void }) {
  return (
    <div class="stack ways">
      <p>
        To go on, change the {of.sql ? "SQL" : "program"}, or{" "}
        {take ? "apply it in one of these ways" : "add one of these lines to the spec"}.
      </p>
      {listWays(of, replayNotes).map((way, i) => (
        <div key={way.title}>
          {take ? (
            <Button kind={i === 0 && way.change.state === "replay" ? "primary" : ""} onClick={() => take(way)}>
              {way.title}
            </Button>
          ) : (
            <strong>{way.title}</strong>
          )}
          <pre tabIndex={0}>{lineOf(way)}</pre>
          <Points of={way.points} />
        </div>
      ))}
    </div>
  );
}
