import { Store, useStore } from "./store";

const address = new Store(location.href);

export function useAddress(): URL {
  useStore(address);
  return new URL(location.href);
}

export function go(to: string, replace = false) {
  const samePage = new URL(to, location.href).pathname === location.pathname;
  history[replace ? "replaceState" : "pushState"](null, "", to);
  address.set(location.href);
  if (!samePage) scrollTo(0, 0);
}

/** The present address with other parameters. An empty value removes one. */
export function withQuery(values: Record<string, string>): string {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(values)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  return location.pathname + (query.size > 0 ? `?${query}` : "");
}

export interface JobId {
  tenant: string;
  name: string;
}

export const idOf = ({ metadata }: { metadata?: JobId }): JobId => ({ tenant: metadata?.tenant ?? "", name: metadata?.name ?? "" });

export const jobPath = ({ tenant, name }: JobId, tab = "") =>
  `/jobs/${encodeURIComponent(tenant)}/${encodeURIComponent(name)}${tab && `/${tab}`}`;

export const clusterPath = (name: string) => `/clusters/${encodeURIComponent(name)}`;

addEventListener("popstate", () => address.set(location.href));

addEventListener("click", (event) => {
  const link = event.target instanceof Element ? event.target.closest("a") : null;
  if (!link || link.target || link.hash || link.origin !== location.origin || link.pathname.startsWith("/console/")) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  go(link.href);
});
