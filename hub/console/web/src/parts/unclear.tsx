import { api } from "../api";
import { plural } from "../format";
import { useLoad } from "../live";
import { Button, Show } from "./basics";
import { dialog, Modal } from "./dialog";
import { Effects } from "./preview";

/** What `waterwheel recover` lists. */
export function Unclear() {
  const recovery = useLoad([], (call) => api.recovery.getRecovery({}, call));
  return (
    <Modal label="What is open after the restore">
      <div class="stack">
        <h2>What is open after the restore</h2>
        <Show of={recovery}>
          {({ lost, clusters, jobs, moreJobs, secrets }) => {
            const open = [
              ...clusters.map((c) => `Cluster ${c.name}: ${c.message}`),
              ...jobs.map((j) => `Job ${j.name ? `${j.tenant}/${j.name}` : j.uid} in ${j.cluster}: ${j.message}`),
              ...(moreJobs > 0 ? [`And ${plural(moreJobs, "job")} more.`] : []),
              ...secrets.map((s) => `Set the secret ${s.tenant}/${s.name} again, since ${s.cannotOpen.join(", ")} cannot open it.`),
              ...(lost?.repeat ?? []),
            ];
            return open.length > 0 ? <Effects of={open} /> : <p>Nothing is open.</p>;
          }}
        </Show>
        <footer class="row">
          <Button onClick={() => dialog.set(undefined)}>Close</Button>
        </footer>
      </div>
    </Modal>
  );
}
