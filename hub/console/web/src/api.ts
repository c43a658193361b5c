import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { AccessService, type WhoAmIResponse } from "./gen/waterwheel/admin/v1/access_pb";
import { JobActionService } from "./gen/waterwheel/admin/v1/action_pb";
import { ClusterService, JobService, RecoveryService, TenantService } from "./gen/waterwheel/admin/v1/admin_pb";
import { AuditService } from "./gen/waterwheel/admin/v1/audit_pb";
import { DeletedJobService } from "./gen/waterwheel/admin/v1/deleted_pb";
import { DiscoverService } from "./gen/waterwheel/admin/v1/discover_pb";
import { FindingService } from "./gen/waterwheel/admin/v1/finding_pb";
import { FleetService } from "./gen/waterwheel/admin/v1/fleet_pb";
import { GraphService } from "./gen/waterwheel/admin/v1/graph_pb";
import { HistoryService } from "./gen/waterwheel/admin/v1/history_pb";
import { InspectService } from "./gen/waterwheel/admin/v1/inspect_pb";
import { ManifestService } from "./gen/waterwheel/admin/v1/manifest_pb";
import { PreviewService } from "./gen/waterwheel/admin/v1/preview_pb";
import { RehearsalService } from "./gen/waterwheel/admin/v1/rehearsal_pb";
import { RequestService } from "./gen/waterwheel/admin/v1/request_pb";
import { RoleService } from "./gen/waterwheel/admin/v1/role_pb";
import { RolloutService } from "./gen/waterwheel/admin/v1/rollout_pb";
import { SecretService } from "./gen/waterwheel/admin/v1/secret_pb";
import { SeekService } from "./gen/waterwheel/admin/v1/seek_pb";
import { StateChangeService } from "./gen/waterwheel/admin/v1/state_change_pb";
import { TryService } from "./gen/waterwheel/admin/v1/try_pb";
import { UploadService } from "./gen/waterwheel/admin/v1/upload_pb";
import { Store } from "./store";

export type Session = { state: "unknown" } | { state: "out"; why: string } | { state: "in"; me: WhoAmIResponse };

export const session = new Store<Session>({ state: "unknown" });

/** Since when the hub has not answered; undefined: it answers. */
export const awaySince = new Store<Date | undefined>(undefined);

/** Why the hub answers no calls, or what is wrong with a hub that does. */
export const hubWarning = new Store("");

const keyItem = "waterwheel-key";

/** Sends the page's half of the session's secret, and notes whether the hub answers. */
const send: typeof fetch = async (input, init) => {
  const headers = new Headers(init?.headers);
  headers.set("Waterwheel-Key", localStorage.getItem(keyItem) ?? "none");
  const response = await fetch(input, { ...init, headers }).catch((error: unknown) => {
    if (init?.signal?.aborted) throw error;
  });
  if (!response || (response.status >= 502 && !response.headers.get("Content-Type")?.includes("json"))) {
    awaySince.set(awaySince.value ?? new Date());
    throw new ConnectError("The hub does not answer. If you asked for a change, check whether it was made.", Code.Unavailable);
  }
  const unavailable = response.headers.get("Waterwheel-Unavailable");
  awaySince.set(unavailable ? (awaySince.value ?? new Date()) : undefined);
  if (unavailable) hubWarning.set(messageOf(unavailable));
  else if (response.ok) hubWarning.set(response.headers.get("Waterwheel-Warning") ?? "");
  if (response.status === 401 && session.value.state === "in") session.set({ state: "out", why: "Your session has ended." });
  return response;
};

const transport = createConnectTransport({ baseUrl: "/", useBinaryFormat: true, fetch: send });

export const api = {
  access: createClient(AccessService, transport),
  actions: createClient(JobActionService, transport),
  audit: createClient(AuditService, transport),
  clusters: createClient(ClusterService, transport),
  deleted: createClient(DeletedJobService, transport),
  discover: createClient(DiscoverService, transport),
  findings: createClient(FindingService, transport),
  fleet: createClient(FleetService, transport),
  graphs: createClient(GraphService, transport),
  history: createClient(HistoryService, transport),
  inspect: createClient(InspectService, transport),
  jobs: createClient(JobService, transport),
  manifests: createClient(ManifestService, transport),
  previews: createClient(PreviewService, transport),
  recovery: createClient(RecoveryService, transport),
  rehearsals: createClient(RehearsalService, transport),
  requests: createClient(RequestService, transport),
  roles: createClient(RoleService, transport),
  rollouts: createClient(RolloutService, transport),
  secrets: createClient(SecretService, transport),
  seeks: createClient(SeekService, transport),
  stateChanges: createClient(StateChangeService, transport),
  tenants: createClient(TenantService, transport),
  tries: createClient(TryService, transport),
  uploads: createClient(UploadService, transport),
};

/** Sends a file to the path that PrepareUpload gave. `fetch` cannot tell its progress. */
export function put(path: string, file: File, progress: (bytes: number) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open("PUT", path);
    request.responseType = "json";
    request.setRequestHeader("Waterwheel-Key", localStorage.getItem(keyItem) ?? "none");
    request.upload.onprogress = (event) => progress(event.loaded);
    request.onloadend = () => {
      const refusal = request.response as { message?: string } | null;
      if (request.status === 204) resolve();
      else reject(new Error(refusal?.message ?? "The upload was cut off. Try again."));
    };
    request.send(file);
  });
}

export function messageOf(error: unknown): string {
  const text = ConnectError.from(error).rawMessage.replace(/^not signed in: /, "");
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Uses the link in the address, if there is one, and finds out who is signed in. */
export async function signIn() {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const link = fragment.get("link");
  let why = fragment.has("error") ? messageOf(fragment.get("error")) : "";
  if (link || why) history.replaceState(null, "", sessionStorage.getItem("return") ?? "/");
  sessionStorage.removeItem("return");
  try {
    if (link) {
      const response = await send("/console/session", { method: "POST", body: JSON.stringify({ link }) });
      if (response.ok) localStorage.setItem(keyItem, ((await response.json()) as { key: string }).key);
      else why = messageOf(await response.text());
    }
    session.set({ state: "in", me: await api.access.whoAmI({}) });
  } catch (error) {
    if (ConnectError.from(error).code !== Code.Unauthenticated) why ||= messageOf(error);
    else if (localStorage.getItem(keyItem)) why ||= "Your session has ended.";
    session.set({ state: "out", why });
  }
}

export async function signOut() {
  const response = await send("/console/session", { method: "DELETE" });
  if (!response.ok) throw new Error(await response.text());
  localStorage.removeItem(keyItem);
  sessionStorage.clear();
  session.set({ state: "out", why: "You are signed out." });
}

const roles = ["viewer", "operator", "admin"];

/** Only decides which buttons to show: the hub checks each call. `scope` is a tenant, "*" for the hub, or absent for anywhere. */
export function may(role: "viewer" | "operator" | "admin", scope?: string): boolean {
  const grants = session.value.state === "in" ? session.value.me.grants : [];
  return grants.some((g) => roles.indexOf(g.role) >= roles.indexOf(role) && (g.hub || scope === undefined || g.tenant === scope));
}
