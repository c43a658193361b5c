import { useState } from "preact/hooks";
import { api } from "../api";
import { useLoad } from "../live";
import { clusterPath, go, idOf, jobPath } from "../route";
import { Problem } from "./basics";
import { dialog, Modal } from "./dialog";
import { State } from "./status";

export function Jump({ pages }: { pages: { title: string; path: string }[] }) {
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const clusters = useLoad([], (call) => api.clusters.listClusters({}, call));
  const jobs = useLoad(text, (call) => api.jobs.listJobs({ filter: { allTenants: true, text }, light: true, pageSize: 30 }, call));
  const has = (name: string) => name.toLowerCase().includes(text.trim().toLowerCase());
  const found = (jobs.data?.items ?? []).map((job) => ({
    title: idOf(job).name,
    kind: `job of ${idOf(job).tenant}`,
    path: jobPath(idOf(job)),
    job,
  }));
  const hits = [
    ...pages.filter((p) => has(p.title)).map((p) => ({ ...p, kind: "page", job: undefined })),
    ...found.filter((j) => has(j.title)),
    ...(clusters.data?.items ?? [])
      .filter((c) => has(c.name))
      .map((c) => ({ title: c.name, kind: "cluster", path: clusterPath(c.name), job: undefined })),
    ...found.filter((j) => !has(j.title)),
  ].slice(0, 10);
  const open = (path?: string) => {
    if (!path) return;
    dialog.set(undefined);
    go(path);
  };
  const key = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: hits.length - 1, Enter: 0 }[event.key];
    if (step === undefined || hits.length === 0) return;
    event.preventDefault();
    if (event.key === "Enter") open(hits[at]?.path);
    else setAt((at + step) % hits.length);
  };
  return (
    <Modal label="Jump to">
      <div class="stack jump">
        <input
          role="combobox"
          aria-label="Job, cluster or page"
          aria-expanded="true"
          aria-controls="hits"
          aria-activedescendant={hits[at] && `hit-${at}`}
          placeholder="Job, cluster or page"
          maxLength={60}
          value={text}
          onKeyDown={key}
          onInput={(e) => {
            setText(e.currentTarget.value);
            setAt(0);
          }}
        />
        <div id="hits" role="listbox" aria-label="Results">
          {hits.map((hit, i) => (
            <button
              type="button"
              role="option"
              id={`hit-${i}`}
              key={hit.path}
              tabIndex={-1}
              aria-selected={i === at}
              onClick={() => open(hit.path)}
            >
              <strong>{hit.title}</strong>
              <span class="muted grow">{hit.kind}</span>
              {hit.job && <State job={hit.job} />}
            </button>
          ))}
        </div>
        {hits.length === 0 && <p class="muted">Nothing matches.</p>}
        <Problem error={jobs.error} />
      </div>
    </Modal>
  );
}
