import type { Timestamp } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api";
import { secondsOf, span, unknown, withLocalTimes } from "../format";
import type { Loaded } from "../live";
import { clusterPath } from "../route";
import { Store, useStore } from "../store";

export type Tone = "good" | "busy" | "warn" | "bad" | "idle";

type Parent = { children?: ComponentChildren };

export function Badge({ tone, children }: Parent & { tone: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** One of the hub's own sentences, whose commands stand between backticks. Never give it a text that can quote a job. */
export function Sentence({ text }: { text: string }) {
  return <>{text.split("`").map((part, i) => (i % 2 ? <code key={part}>{part}</code> : withLocalTimes(part)))}</>;
}

export function Notice({ tone, children }: Parent & { tone: Tone }) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      {children}
    </div>
  );
}

export function Problem({ error }: { error: unknown }) {
  return error ? (
    <Notice tone="bad">
      <Sentence text={messageOf(error)} />
    </Notice>
  ) : null;
}

export function Empty({ title, children }: Parent & { title: string }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

export const Loading = () => <div class="loading" role="status" aria-label="Loading" />;

/** Shows what is loaded. While the hub is away the last data stays, under the banner that says so. */
export function Show<T>({ of, children }: { of: Loaded<T>; children: (data: T) => ComponentChildren }) {
  if (of.error && (of.data === undefined || ConnectError.from(of.error).code !== Code.Unavailable)) return <Problem error={of.error} />;
  return <>{of.data === undefined ? <Loading /> : children(of.data)}</>;
}

export function Head({
  title,
  above,
  beside,
  children,
}: Parent & { title: string; above?: ComponentChildren; beside?: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · Waterwheel`;
  }, [title]);
  return (
    <header class="head">
      <div>
        {above && <div class="crumbs">{above}</div>}
        <div class="row">
          <h1>{title}</h1>
          {beside}
        </div>
      </div>
      <div class="row">{children}</div>
    </header>
  );
}

export function Card({ title, tools, children }: Parent & { title?: string; tools?: ComponentChildren }) {
  return (
    <section class="card">
      {title && (
        <header>
          <h2>{title}</h2>
          <div class="row">{tools}</div>
        </header>
      )}
      {children}
    </section>
  );
}

export function ClusterLink({ name }: { name?: string }) {
  return name ? (
    <a class="nowrap" href={clusterPath(name)}>
      {name}
    </a>
  ) : null;
}

/** Names and values. `stacked`: one below the other. */
export function Facts({ of, stacked }: { of: [string, ComponentChildren][]; stacked?: boolean }) {
  return (
    <dl class={stacked ? "pairs" : "card facts"}>
      {of.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value || unknown}</dd>
        </div>
      ))}
    </dl>
  );
}

/** On a phone a row becomes a block, and the style sheet writes the name of its column above each cell. */
export const cellLabels = (columns: string[]) => Object.fromEntries(columns.map((c, i) => [`--column-${i + 1}`, c ? `"${c}"` : "none"]));

export function Table({ columns, children }: Parent & { columns: string[] }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table style={cellLabels(columns)}>
        <thead>
          <tr>
            {columns.map((c) => (
              <th key={c} scope="col">
                {c || <span class="unseen">Actions</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Button({ kind, onClick, disabled, children }: Parent & { kind?: string; onClick: () => unknown; disabled?: boolean }) {
  return (
    <button type="button" class={kind} disabled={disabled} onClick={onClick}>
      {children}
    </button>
  );
}

/** Buttons behind a button. A choice, Escape, or a click or focus elsewhere closes it. */
export function Menu({ title, children }: Parent & { title: string }) {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (!isOpen) return;
    const abort = new AbortController();
    const close = (event: Event) => {
      const inside = event.target instanceof Node && opener.current?.parentElement?.contains(event.target);
      const done = event instanceof KeyboardEvent ? event.key === "Escape" : event.type === "click" && event.target !== opener.current;
      if (inside && done) opener.current?.focus(); // a dialog returns the focus to it
      if (!inside || done) setOpen(false);
    };
    for (const type of ["click", "keydown", "focusin"]) addEventListener(type, close, { signal: abort.signal });
    return () => abort.abort();
  }, [isOpen]);
  return (
    <div class="menu">
      <button type="button" ref={opener} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {title}
      </button>
      {isOpen && <div class="card">{children}</div>}
    </div>
  );
}

const now = new Store(Date.now());
setInterval(() => now.set(Date.now()), 1000);

export function Ago({ at }: { at?: Timestamp }) {
  const age = Math.round(useStore(now) / 1000 - secondsOf(at));
  if (!at) return <>{unknown}</>;
  const date = new Date(secondsOf(at) * 1000);
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()}>
      {age < -30 ? `in ${span(-age)}` : age < 2 ? "just now" : `${span(age)} ago`}
    </time>
  );
}

export function Labels({ of }: { of?: Record<string, string> }) {
  return (
    <>
      {Object.entries(of ?? {})
        .sort()
        .map(([key, value]) => (
          <span class="chip" key={key}>
            {key}={value}
          </span>
        ))}
    </>
  );
}

export function Copyable({ text }: { text: string }) {
  const [copied, setCopied] = useState(false);
  return (
    <div class="copyable">
      <pre>{text}</pre>
      <Button kind="small" onClick={() => navigator.clipboard.writeText(text).then(() => setCopied(true))}>
        {copied ? "Copied" : "Copy"}
      </Button>
    </div>
  );
}

export function Bar({ used, total }: { used: bigint; total: bigint }) {
  return (
    <span class="bar" aria-hidden="true">
      <span style={{ width: `${Math.min(100, (100 * Number(used)) / Number(total || 1n))}%` }} />
    </span>
  );
}

interface FieldProps {
  label: string;
  value: string;
  set: (value: string) => void;
  hint?: string;
  optional?: boolean;
}

export function Input({ label, value, set, hint, optional }: FieldProps) {
  return (
    <label class="field">
      {label}
      <input value={value} placeholder={hint} required={!optional} spellcheck={false} onInput={(e) => set(e.currentTarget.value)} />
    </label>
  );
}

/** `hint` names the empty choice. */
export function Select({ label, value, set, hint, optional, options }: FieldProps & { options: string[] }) {
  return (
    <label class="field">
      {label}
      <select value={value} required={!optional} onChange={(e) => set(e.currentTarget.value)}>
        {hint && <option value="">{hint}</option>}
        {options.map((o) => (
          <option key={o}>{o}</option>
        ))}
      </select>
    </label>
  );
}
