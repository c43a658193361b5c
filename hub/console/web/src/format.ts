import type { Duration, Timestamp } from "@bufbuild/protobuf/wkt";
import type { Figures } from "./gen/waterwheel/flink/v1/job_pb";

export const unknown = "–";

export const secondsOf = (t?: Timestamp | Duration) => (t ? Number(t.seconds) + t.nanos / 1e9 : 0);

export function span(seconds: number): string {
  if (seconds < 10) return `${Number(seconds.toFixed(1))} s`;
  if (seconds < 100) return `${Math.round(seconds)} s`;
  if (seconds < 6000) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

export const duration = (seconds: number) => (seconds < 1 ? `${Math.round(seconds * 1000)} ms` : span(seconds));

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });

export const count = (n?: number) => (n === undefined || n < 0 ? unknown : compact.format(n));

export const percent = (share: number) => `${Math.round(share * 100)}%`;

export const plural = (n: number, thing: string) => `${n.toLocaleString("en")} ${thing}${n === 1 ? "" : "s"}`;

export function bytes(size: number | bigint): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(size))) / 10));
  return `${Number((Number(size) / 1024 ** power).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** Older agents, and some sources, give the lag only in records. */
export const lagSeconds = (f: Figures) => (f.lagSeconds > 0 || (f.lagSeconds === 0 && f.lag === 0) ? f.lagSeconds : -1);

export function lag(f?: Figures): string {
  if (!f || (f.lag < 0 && lagSeconds(f) < 0)) return unknown;
  return (f.lagAtLeast ? "≥ " : "") + (lagSeconds(f) >= 0 ? span(f.lagSeconds) : `${count(f.lag)} records`);
}

/** In the browser's time zone, as the charts are. It has the date only if that is not today's. */
export function localTime(date: Date): string {
  const today = date.toDateString() === new Date().toDateString();
  return date.toLocaleString([], { dateStyle: today ? undefined : "medium", timeStyle: "medium", hourCycle: "h23" });
}

/** Gives the times in one of the hub's sentences, which are in UTC, in the browser's time zone. */
export const withLocalTimes = (text: string) =>
  text.replace(/\b(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)Z/g, (_, day, time) => localTime(new Date(`${day}T${time}Z`)));

export const caller = (name: string) => name.replace(/^spiffe:\/\/[^/]+\//, "");

/** NotApplied → Not applied */
export const words = (name: string) => name.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** The words for a reason or a finding. In Flink, a plain slot is one of a TaskManager. */
export const reasonWords = (name: string) => words(name.replace(/^Slot(?=Left$|Rests$)/, "ReplicationSlot"));

/** A word for a POSIX shell. */
export const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
