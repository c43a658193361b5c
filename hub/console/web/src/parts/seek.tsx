import { api } from "../api";
import type { Remedy, SpecCheck } from "../gen/waterwheel/flink/v1/job_pb";
import { pause, useLoad } from "../live";
import type { JobId } from "../route";
import { Notice, Problem } from "./basics";
import { Quote } from "./cause";
import { Ask } from "./dialog";

/** Has the job's cluster list the records that fail. */
async function findFailing(id: JobId, failing: number, signal?: AbortSignal): Promise<SpecCheck> {
  for (let check: SpecCheck | undefined; ; await pause(1000)) {
    check = (await api.seeks.showSeek({ ...id, seek: { failing }, id: check?.id }, { signal })).check;
    if (check?.done) return check;
  }
}

/** The remedies that skip records: the one that a failure has proven, or all that a check finds. */
export function Skip({ id, remedy }: { id: JobId; remedy: Remedy }) {
  const failing = remedy.seek?.failing ?? 0;
  const search = useLoad([], async ({ signal }) => (failing > 0 ? findFailing(id, failing, signal) : undefined));
  const check = search.data;
  const found = check?.passed && !check.shown.startsWith("none") ? check.shown : "";
  const skip = failing > 0 ? found : (remedy.seek?.skip ?? "");
  const run = async () => {
    const { notes } = await api.seeks.seekJob({ ...id, seek: { skip } });
    return [`${id.name} restarts, and skips ${skip}.`, ...notes].join(" ");
  };
  return (
    <Ask title={`${remedy.title}: ${id.name}`} verb="Skip" danger disabled={!skip} run={run}>
      <p>{remedy.warning}</p>
      <Problem error={search.error} />
      {failing > 0 && !check && !search.error && <Notice tone="busy">The cluster starts Flink and looks for the records that fail…</Notice>}
      {check && <Quote from="The cluster's check">{check.passed ? check.report : check.message}</Quote>}
      {check?.passed && !found && <Notice tone="warn">The list of the records has not arrived. Skip single records instead.</Notice>}
      {skip && (
        <p>
          To skip, as topic, partition and offset: <samp>{skip}</samp>
        </p>
      )}
      <p class="muted">The snapshot from before stays for 7 days.</p>
    </Ask>
  );
}
