import { api, may } from "../api";
import { plural } from "../format";
import type { FailureGroup } from "../gen/waterwheel/flink/v1/failure_pb";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { useLoad } from "../live";
import { Ago, Card, Empty, Notice, Show } from "../parts/basics";
import { CauseBlock, Quote } from "../parts/cause";
import { linkToLog } from "../parts/logplace";
import { idOf } from "../route";

function whatFailed({ origin, exitCode }: FailureGroup): string {
  if (origin === "Task") return "A task failed";
  if (origin === "Program") return "The program failed";
  return exitCode ? `A ${origin} exited with code ${exitCode}` : `A ${origin} ended`;
}

function howOften({ count, atLeast }: FailureGroup): string {
  return `${atLeast ? "at least " : ""}${count === 1n ? "once" : plural(Number(count), "time")}`;
}

function Group({ job, group: g }: { job: Job; group: FailureGroup }) {
  return (
    <li>
      <div class="row">
        <strong>
          {whatFailed(g)} {howOften(g)}
        </strong>
        <span class="grow muted">
          {g.count > 1n && (
            <>
              first <Ago at={g.firstAt} />, last{" "}
            </>
          )}
          <Ago at={g.lastAt} />, in generation {g.generation}
        </span>
        {g.cause?.withheld ? null : may("operator", idOf(job).tenant) ? (
          <a href={linkToLog(job, g)}>Show in the log</a>
        ) : (
          <span class="muted">The log needs the role operator</span>
        )}
      </div>
      <CauseBlock of={g.cause} />
      {g.stackTrace && (
        <details>
          <summary>Stack trace</summary>
          <Quote>{g.stackTrace}</Quote>
        </details>
      )}
    </li>
  );
}

export function Failures({ job }: { job: Job }) {
  const list = useLoad([], (call) => api.history.listJobFailures(idOf(job), call), { every: 3 });
  return (
    <Card>
      <Show of={list}>
        {({ items, more, notKnown, reportedSince }) =>
          items.length === 0 ? (
            <Empty title={notKnown ? "Failures are not known" : "No failures"}>
              <p>
                {notKnown || (
                  <>
                    The agent began to report them <Ago at={reportedSince} />.
                  </>
                )}
              </p>
            </Empty>
          ) : (
            <>
              {notKnown && (
                <div class="pad">
                  <Notice tone="warn">Newer failures are not known. {notKnown}</Notice>
                </div>
              )}
              <ol class="failures" aria-label="Failures by cause">
                {items.map((g) => (
                  <Group key={`${g.id} ${g.firstAt?.seconds}`} job={job} group={g} />
                ))}
              </ol>
              {more && <p class="pad muted">Earlier causes are no longer kept.</p>}
            </>
          )
        }
      </Show>
    </Card>
  );
}
