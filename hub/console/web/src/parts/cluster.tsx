import { api, may } from "../api";
import type { Cluster } from "../gen/waterwheel/admin/v1/admin_pb";
import { Badge, Button } from "./basics";
import { Evacuate, Invite } from "./clusterdialogs";
import { act, dialog } from "./dialog";

function Connection({ cluster: c }: { cluster: Cluster }) {
  if (c.state === "invited") return <Badge tone="idle">Invited</Badge>;
  if (c.state === "removed") return <Badge tone="warn">Removed</Badge>;
  if (!c.connected) return <Badge tone="warn">Not connected</Badge>;
  return c.message ? <Badge tone="warn">Connected, needs a person</Badge> : <Badge tone="good">Connected</Badge>;
}

export function ClusterState({ cluster: c }: { cluster: Cluster }) {
  return (
    <>
      <Connection cluster={c} />
      {c.drain ? (
        <Badge tone="busy">{c.drain.paused ? "Drain paused" : "Draining"}</Badge>
      ) : (
        c.cordoned && <Badge tone="idle">Cordoned</Badge>
      )}
    </>
  );
}

export function ClusterButtons({ cluster: { name, state, cordoned, drain, connected }, kind }: { cluster: Cluster; kind?: string }) {
  if (state === "invited" && may("admin", "*")) {
    return (
      <Button kind={kind} onClick={() => dialog.set(<Invite known={name} />)}>
        Invite again
      </Button>
    );
  }
  if (state !== "joined" || !may("operator", "*")) return null;
  const cordon = () =>
    act(api.clusters.updateCluster({ name, cordoned: !cordoned }), `${name} gets ${cordoned ? "new jobs again" : "no new jobs"}.`);
  const hold = () =>
    act(
      api.clusters.drainCluster({ name, pause: !drain?.paused, resume: drain?.paused }),
      `The drain ${drain?.paused ? "continues" : "is paused"}.`,
    );
  return (
    <>
      <Button kind={kind} onClick={cordon}>
        {drain ? "End drain" : cordoned ? "Uncordon" : "Cordon"}
      </Button>
      {drain && (
        <Button kind={kind} onClick={hold}>
          {drain.paused ? "Continue" : "Pause"}
        </Button>
      )}
      {(!drain || !connected) && (
        <Button kind={kind} onClick={() => dialog.set(<Evacuate name={name} lost={!connected} />)}>
          {connected ? "Drain" : "Fail over"}
        </Button>
      )}
    </>
  );
}
