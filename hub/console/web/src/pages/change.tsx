import { Code, ConnectError } from "@connectrpc/connect";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { api, may } from "../api";
import type { ManifestFault } from "../gen/waterwheel/admin/v1/manifest_pb";
import { pause, useLoad } from "../live";
import { Badge, Button, Card, Empty, Head, Loading, Problem, Sentence, Show } from "../parts/basics";
import { Ask, dialog, tell } from "../parts/dialog";
import { Discovery, useDiscover } from "../parts/discover";
import { FaultNotice } from "../parts/fault";
import { CheckAnswer, Preview, Verdict } from "../parts/preview";
import { Points, type Way } from "../parts/stateverdict";
import { Try, useTry } from "../parts/try";
import { UploadJar } from "../parts/upload";
import { go, idOf, type JobId, jobPath, useAddress } from "../route";
import { withSpecField } from "../specfield";
import { Crumbs } from "./job";

interface Text {
  yaml: string;
  sql: string;
  /** That the text was begun from; 0: a new job. */
  generation: number;
}

const exampleSql = `CREATE TABLE balls (number INT) WITH (
  'connector' = 'datagen', 'rows-per-second' = '10',
  'fields.number.min' = '1', 'fields.number.max' = '3');

-- The rows of a print sink are in the job's log.
CREATE TABLE counts (colour STRING, balls BIGINT)
  WITH ('connector' = 'print');

INSERT INTO counts
SELECT CASE number WHEN 1 THEN 'red' WHEN 2 THEN 'green' ELSE 'blue' END,
  COUNT(*)
FROM balls GROUP BY number;
`;

const exampleJar = `  jar:
    uri: local:///opt/flink/usrlib/job.jar
    entryClass: com.example.Main
`;

/** An example that fits a tenant and a cluster of the caller. */
async function example(jar: boolean): Promise<Text> {
  const [tenants, clusters] = await Promise.all([api.tenants.listTenants({}), api.clusters.listClusters({})]);
  const own = tenants.items.map((t) => t.name).filter((name) => may("operator", name));
  const tenant = own.includes("default") ? "default" : (own[0] ?? "default");
  const usable = clusters.items.filter(
    (c) => c.state === "joined" && !c.cordoned && (c.tenants.length === 0 || c.tenants.includes(tenant)),
  );
  const cluster = usable.find((c) => c.connected) ?? usable[0];
  const yaml = `apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: my-job
  tenant: ${tenant}
spec:
  cluster: ${cluster?.name ?? "my-cluster"}
  flinkVersion: "${cluster?.flinkVersions.toSorted().at(-1) ?? "2.3"}"
  parallelism: 1
${jar ? exampleJar : ""}`;
  return { yaml, sql: jar ? "" : exampleSql, generation: 0 };
}

async function saved(id: JobId): Promise<Text> {
  const { manifest } = await api.manifests.getManifest({ ...id, separateSql: true });
  return { yaml: manifest?.yaml ?? "", sql: manifest?.sql ?? "", generation: manifest?.generation ?? 0 };
}

/** Edits a job, or creates one without `id`. */
export function Change({ id }: { id?: JobId }) {
  const { searchParams, pathname, search } = useAddress();
  const jar = searchParams.has("jar");
  const [round, setRound] = useState(0);
  // A draft outlasts a reload and a new sign-in.
  const draft = `draft ${pathname}${search}`;
  const start = useLoad([draft, round], async () => {
    const [{ Editor }, base] = await Promise.all([import("../parts/editor"), id ? saved(id) : example(jar)]);
    return { Editor, base, draft, key: `${draft} ${round}` };
  });
  const discard = () => {
    sessionStorage.removeItem(draft);
    setRound(round + 1);
  };
  return (
    <>
      <Head title={id ? `Change ${id.name}` : "New job"} above={id ? <Crumbs id={id} /> : <a href="/jobs">Jobs</a>} />
      {!id && (
        <nav class="tabs" aria-label="Kind of job">
          <a href="/new" aria-current={jar ? undefined : "page"}>
            SQL
          </a>
          <a href="/new?jar=1" aria-current={jar ? "page" : undefined}>
            Jar, or any manifest
          </a>
        </nav>
      )}
      {may("operator", id?.tenant) ? (
        <Show of={start}>{({ key, ...props }) => <Form key={key} id={id} discard={discard} {...props} />}</Show>
      ) : (
        <Card>
          <Empty title="This needs the role operator">
            <p>An admin of the tenant can give it to you.</p>
          </Empty>
        </Card>
      )}
    </>
  );
}

interface FormProps {
  id?: JobId;
  base: Text;
  draft: string;
  discard: () => void;
  Editor: typeof import("../parts/editor").Editor;
}

const noFaults: ManifestFault[] = [];

/** Finds spec.sql in YAML or JSON, well enough to offer a try. */
const sqlField = /[\s{,"]sql"?\s*:/;

function Form({ id, base, draft, discard, Editor }: FormProps) {
  const [manifest, setManifest] = useState<Text>(() => JSON.parse(sessionStorage.getItem(draft) ?? "null") ?? base);
  const [call, setCall] = useState<{ busy?: boolean; error?: unknown; faults?: ManifestFault[] }>({});
  const [looks, setLooks] = useState(0);
  const [rewrites, setRewrites] = useState({ yaml: 0, sql: 0 }); // an editor takes a text only when it is new
  const latest = useRef(manifest);
  latest.current = manifest;
  const edit = (language: "yaml" | "sql") => (text: string) => {
    setManifest((last) => ({ ...last, [language]: text }));
    setCall({});
  };
  const rewrite = (language: "yaml" | "sql") => (text: string) => {
    edit(language)(text);
    setRewrites((last) => ({ ...last, [language]: last[language] + 1 }));
  };
  /** Returns the text with the connectors that its tables need, and puts them into the editor. */
  const addConnectors = async (): Promise<Text> => {
    const text = latest.current;
    const { connectors } = await api.manifests.previewManifest({ tenant: id?.tenant, manifest: text }).catch(() => ({ connectors: [] }));
    if (connectors.length === 0 || latest.current.yaml !== text.yaml) return text;
    const yaml = withSpecField(text.yaml, "connectors", connectors);
    rewrite("yaml")(yaml);
    tell(`The manifest names these connectors now: ${connectors.join(", ")}.`);
    return { ...text, yaml };
  };
  const takeColumns = (before: string, after: string) => {
    if (latest.current.sql !== before) throw new Error("You have changed the SQL meanwhile. Have the columns written again.");
    rewrite("sql")(after);
  };
  const discovery = useDiscover(addConnectors, takeColumns, id?.tenant);
  const review = useRef<HTMLDivElement>(null);
  const showReview = () => {
    review.current?.focus();
    review.current?.scrollIntoView();
  };
  const edited = manifest.yaml !== base.yaml || manifest.sql !== base.sql;
  useEffect(
    () => (edited ? sessionStorage.setItem(draft, JSON.stringify(manifest)) : sessionStorage.removeItem(draft)),
    [draft, manifest, edited],
  );
  const request = { tenant: id?.tenant, manifest };
  const preview = useLoad([manifest, looks], async ({ signal }) => {
    await pause(300); // until the typing stops
    return { of: manifest, answer: await api.manifests.previewManifest(request, { signal }) };
  });
  const answer = preview.data?.answer;
  // What the hub said of an earlier text says nothing about this one.
  const current = preview.data?.of === manifest && !preview.error ? answer?.preview : undefined;
  const checking = current?.check?.done === false;
  useEffect(() => {
    const timer = setInterval(() => setLooks((n) => n + 1), checking ? 1500 : 10_000);
    return () => clearInterval(timer);
  }, [checking]);
  const faults = call.faults?.length ? call.faults : (answer?.faults ?? noFaults);
  const tries = useTry(manifest, addConnectors, id?.tenant);
  const triedFaults = tries.isOfThisText ? tries.run?.faults : undefined;
  const marked = useMemo(() => [...faults, ...(triedFaults ?? [])], [faults, triedFaults]);
  const hasSqlEditor = !!(base.sql || manifest.sql);
  const canTry = hasSqlEditor || sqlField.test(manifest.yaml);
  const ofEditors = { faults: marked, onTry: canTry ? tries.start : undefined };
  const other = id && answer?.name && (answer.name !== id.name || answer.tenant !== id.tenant);
  const ready = preview.data?.of === manifest && !preview.error && faults.length === 0 && !other && !call.busy;
  const error = call.error ?? preview.error;
  const nameIsTaken = !id && !!error && ConnectError.from(error).code === Code.Aborted;
  const canCheck = current && current.checkState !== "NotNeeded" && !current.checkUnavailable && !checking;
  const upload = () => dialog.set(<UploadJar tenant={id?.tenant} yaml={manifest.yaml} hasSql={!!manifest.sql} done={rewrite("yaml")} />);
  const attempt = (work: () => Promise<typeof call>) => async () => {
    setCall({ busy: true });
    setCall(await work().catch((error: unknown) => ({ error })));
  };
  const check = attempt(async () => {
    const { faults } = await api.manifests.checkManifest({ ...request, manifest: await addConnectors(), anyJob: true });
    setLooks((n) => n + 1);
    return { faults };
  });
  const applyText = async (text: Text) => {
    const { faults, applied } = await api.manifests.applyManifest({ ...request, manifest: text });
    const done = applied?.job && [`${idOf(applied.job).name} is ${applied.result}.`, ...applied.notes].join(" ");
    if (applied?.job) {
      sessionStorage.removeItem(draft);
      go(jobPath(idOf(applied.job)));
    }
    return { faults, done };
  };
  const apply = attempt(async () => {
    const { faults, done } = await applyText(await addConnectors());
    if (done) tell(done);
    return { faults };
  });
  const applyWith = (way: Way) => {
    const run = async () => {
      const { faults, done } = await applyText({ ...manifest, yaml: withSpecField(manifest.yaml, "stateChange", way.change) });
      if (!done) throw new Error(faults.map((f) => f.message).join("\n"));
      return done;
    };
    dialog.set(
      <Ask title={`${way.title}: ${answer?.name}`} verb="Apply the change" danger run={run}>
        <Points of={way.points} />
        <p class="muted">The spec gets a stateChange, which allows this one change and no later one.</p>
      </Ask>,
    );
  };
  const failedCheck = current?.checkState === "NotPassed" && !other ? current.check : undefined;
  const verdict = faults.length > 0 ? <Badge tone="bad">Refused</Badge> : current && !other && <Verdict of={current} />;
  const rows = (canTry || tries.run) && <Try {...tries} />;
  const hasWrongManifest = nameIsTaken || marked.some((f) => f.source !== "sql");
  return (
    <div class="stack">
      {hasSqlEditor && (
        <>
          <Card
            title="SQL"
            tools={
              <>
                {verdict}
                <Button kind="small" disabled={!!discovery.search.waiting} onClick={discovery.start}>
                  Write the columns
                </Button>
                <Button kind="small" onClick={showReview}>
                  Review ↓
                </Button>
              </>
            }
          >
            <div class="statements">
              <Editor key={rewrites.sql} language="sql" label="SQL" text={manifest.sql} onChange={edit("sql")} {...ofEditors} />
            </div>
            <Discovery search={discovery.search} />
          </Card>
          {rows}
        </>
      )}
      {failedCheck && (
        <Card title="What the check has found" tools={verdict}>
          <div class="stack pad">
            <CheckAnswer of={failedCheck} take={applyWith} />
          </div>
        </Card>
      )}
      <div class={hasSqlEditor ? "split review" : "split"} ref={review} tabIndex={-1}>
        <div class="stack">
          <ManifestCard canFold={hasSqlEditor} isWrong={hasWrongManifest} name={answer?.name} upload={upload}>
            <Editor key={rewrites.yaml} language="yaml" label="Manifest" text={manifest.yaml} onChange={edit("yaml")} {...ofEditors} />
          </ManifestCard>
          {!hasSqlEditor && rows}
        </div>
        <Card title="What this does" tools={verdict}>
          <div class="stack pad">
            {!answer && !preview.error && <Loading />}
            {faults.map((f) => (
              <FaultNotice key={`${f.source}${f.line}${f.message}`} of={f} />
            ))}
            {other ? (
              <Problem error="A job keeps its name and tenant. Use New job to create another one." />
            ) : (
              <Problem error={nameIsTaken ? "A job with this name exists. Choose another name, or change that job on its page." : error} />
            )}
            {answer?.preview && !preview.error && faults.length === 0 && (
              <div class={current ? "stack" : "stack outdated"}>
                <Preview of={answer.preview} isToldApart={!!failedCheck} />
              </div>
            )}
            {current?.checkState === "NotChecked" && current.checkUnavailable && (
              <p class="sub">
                <Sentence text={`No check is possible now: ${current.checkUnavailable}.`} />
              </p>
            )}
            <footer class="row">
              <Button
                kind={failedCheck ? "" : "primary"}
                disabled={!ready || (answer?.preview?.result === "unchanged" && !edited)}
                onClick={apply}
              >
                {id ? "Apply" : "Create job"}
              </Button>
              <Button disabled={!ready || !canCheck} onClick={check}>
                Check in the cluster
              </Button>
              {canTry && <Button onClick={tries.start}>Try the SQL</Button>}
              {edited && <Button onClick={discard}>Discard</Button>}
            </footer>
          </div>
        </Card>
      </div>
    </div>
  );
}

interface ManifestProps {
  canFold: boolean;
  /** It unfolds then, and stays so while the fault is corrected. */
  isWrong: boolean;
  name?: string;
  upload: () => void;
  children: ComponentChildren;
}

function ManifestCard({ canFold, isWrong, name, upload, children }: ManifestProps) {
  const [isUnfolded, setUnfolded] = useState(false);
  useEffect(() => {
    if (isWrong) setUnfolded(true);
  }, [isWrong]);
  const isShown = isUnfolded || !canFold;
  const tools = (
    <>
      {isShown && (
        <Button kind="small" onClick={upload}>
          Upload a jar
        </Button>
      )}
      {canFold && (
        <button type="button" class="small" aria-expanded={isShown} onClick={() => setUnfolded(!isShown)}>
          {isShown ? "Fold" : "Edit the manifest"}
        </button>
      )}
    </>
  );
  return (
    <Card title="Manifest" tools={tools}>
      {!isShown && <p class="pad muted">The name, cluster, connectors and sizes of {name ? <strong>{name}</strong> : "the job"}.</p>}
      <div hidden={!isShown}>{children}</div>
    </Card>
  );
}
