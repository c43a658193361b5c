import type { ExpiringCredential } from "../gen/waterwheel/admin/v1/fleet_pb";
import { Ago, Badge, Card, Sentence } from "./basics";

export function ExpiringCredentials({ of, total }: { of: ExpiringCredential[]; total: number }) {
  if (of.length === 0) return null;
  const more = total - of.length;
  return (
    <Card title="Access that expires soon" tools={<a href="/access?tab=tokens">{more > 0 ? `${more} more` : "All tokens"}</a>}>
      <ul class="needs">
        {of.map(({ name, expiresAt, expected, message }) => (
          <li key={name}>
            <div class="grow">
              <div class="row">
                <strong>{name}</strong>
                <Badge tone={expected ? "idle" : "warn"}>
                  <Ago at={expiresAt} />
                </Badge>
                {expected && <span class="muted">short-lived or replaced, so it raises no alert</span>}
              </div>
              {!expected && (
                <p>
                  <Sentence text={message} />
                </p>
              )}
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}
