import { api } from "../api";
import { caller } from "../format";
import type { JobRequest } from "../gen/waterwheel/flink/v1/history_pb";
import type { Job } from "../gen/waterwheel/flink/v1/job_pb";
import { idOf } from "../route";
import { Ago, Button, Notice, Sentence } from "./basics";
import { Ask, dialog } from "./dialog";

/** The requests that can still act. One that was withdrawn stays until its cluster has confirmed that. */
export function OpenRequests({ job }: { job: Job }) {
  const pending = job.status?.requests.filter((r) => r.open || r.unconfirmed) ?? [];
  return (
    <>
      {pending.map((r) => (
        <Notice key={r.id} tone="warn">
          <div class="row">
            <div class="grow">
              <p>
                <strong>
                  {r.outcome} request {r.id}:
                </strong>{" "}
                {r.asks}
                {r.by && `, by ${caller(r.by)}`}
                {r.at && [", ", <Ago key="at" at={r.at} />]}.
              </p>
              <p>
                <Sentence text={r.detail} />
              </p>
            </div>
            {r.withdrawable && <Button onClick={() => dialog.set(<Withdraw job={job} request={r} />)}>Withdraw</Button>}
          </div>
        </Notice>
      ))}
    </>
  );
}

function Withdraw({ job, request }: { job: Job; request: JobRequest }) {
  const run = async () => {
    await api.requests.withdrawRequests({ ...idOf(job), id: request.id });
    return `Request ${request.id} is withdrawn.`;
  };
  return (
    <Ask title={`Withdraw ${request.id}: ${job.metadata?.name}`} verb="Withdraw" run={run}>
      <p>This ends the request to {request.asks}. The agent can still carry it out until it has heard of that.</p>
      <p class="muted">
        <Sentence text={request.detail} />
      </p>
    </Ask>
  );
}
