import type { FailoverObstacle } from "../gen/waterwheel/admin/v1/secret_pb";
import { jobPath } from "../route";
import { Card, Sentence } from "./basics";

export function FailoverObstacles({ of }: { of: FailoverObstacle[] }) {
  if (of.length === 0) return null;
  return (
    <Card title="Could not fail over">
      <ul class="needs">
        {of.map(({ tenant, job, clusters, message }) => (
          <li key={`${tenant}/${job}`}>
            <div class="grow">
              <div class="row">
                <a class="name" href={jobPath({ tenant, name: job })}>
                  {job}
                </a>
                <span class="muted">{tenant}</span>
              </div>
              <p class="headline">
                <Sentence text={`Not to ${clusters.join(", ") || "another cluster"}: ${message}.`} />
              </p>
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}
