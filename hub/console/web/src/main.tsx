import { render } from "preact";
import { useErrorBoundary, useLayoutEffect, useState } from "preact/hooks";
import { api, awaySince, hubWarning, may, messageOf, session, signIn, signOut } from "./api";
import { caller } from "./format";
import type { WhoAmIResponse } from "./gen/waterwheel/admin/v1/access_pb";
import { useLoad } from "./live";
import { Access, grantText } from "./pages/access";
import { ClusterPage } from "./pages/cluster";
import { Clusters } from "./pages/clusters";
import { DeletedJobs } from "./pages/deleted";
import { JobPage } from "./pages/job";
import { Jobs } from "./pages/jobs";
import { Overview } from "./pages/overview";
import { Rollouts } from "./pages/rollouts";
import { Secrets } from "./pages/secrets";
import { Button, Card, Copyable, Empty, Head, Loading, Notice, Problem, Sentence, Show } from "./parts/basics";
import { dialog, Overlays, tell } from "./parts/dialog";
import { Jump } from "./parts/jump";
import { drawOnlyPrintableText } from "./printable";
import { type JobId, useAddress } from "./route";
import { useStore } from "./store";
import { theme, toggleTheme } from "./theme";

const pages = [
  { title: "Overview", path: "/", icon: "M3 3h7v9H3zM14 3h7v5h-7zM14 12h7v9h-7zM3 16h7v5H3z" },
  { title: "Jobs", path: "/jobs", icon: "M2 12h4l3-8 6 16 3-8h4" },
  { title: "Clusters", path: "/clusters", icon: "M3 4h18v6H3zM3 14h18v6H3zM7 7h.01M7 17h.01" },
  { title: "Rollouts", path: "/rollouts", icon: "M20 12a8 8 0 1 1-3-6.2M20 3v5h-5", minor: true },
  { title: "Secrets", path: "/secrets", icon: "M11 12a4 4 0 1 1-8 0 4 4 0 0 1 8 0h10v4M17 12v3", minor: true },
  { title: "Deleted jobs", path: "/deleted", icon: "M4 7h16M9 7V4h6v3M6 7l1 14h10l1-14", minor: true },
  { title: "Access", path: "/access", icon: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4" },
];

const jump = () => dialog.set(<Jump pages={may("operator") ? [...pages, { title: "New job", path: "/new" }] : pages} />);

/** The first page does not wait for the code of the editor's page. */
function ChangePage({ id }: { id?: JobId }) {
  const code = useLoad([], () => import("./pages/change"));
  return <Show of={code}>{({ Change }) => <Change id={id} />}</Show>;
}

function Page({ path, me }: { path: string; me: WhoAmIResponse }) {
  const [error] = useErrorBoundary();
  if (error) return <Problem error={`This page cannot be shown. Load it again. (${messageOf(error)})`} />;
  const [, page, ...rest] = path.split("/");
  const [tenant, name, tab = ""] = rest;
  if (page === "") return <Overview />;
  if (page === "clusters") return rest[0] ? <ClusterPage name={rest[0]} /> : <Clusters />;
  if (page === "access") return <Access me={me} />;
  if (page === "deleted") return <DeletedJobs />;
  if (page === "rollouts") return <Rollouts />;
  if (page === "secrets") return <Secrets />;
  if (page === "new") return <ChangePage />;
  if (page === "jobs" && !tenant) return <Jobs />;
  if (page === "jobs" && tenant && name)
    return tab === "change" ? <ChangePage id={{ tenant, name }} /> : <JobPage id={{ tenant, name }} tab={tab} />;
  return (
    <>
      <Head title="Not found" />
      <Card>
        <Empty title="The console has no page at this address">
          <p>
            A job is at <code>/jobs/TENANT/NAME</code>, and a cluster at <code>/clusters/NAME</code>.
          </p>
          <Button onClick={jump}>Find a job or a cluster</Button>
        </Empty>
      </Card>
    </>
  );
}

function Shell({ me }: { me: WhoAmIResponse }) {
  const { pathname, searchParams } = useAddress();
  const tenant = searchParams.get("tenant");
  const ofTenant = tenant ? `?tenant=${encodeURIComponent(tenant)}` : "";
  const away = useStore(awaySince);
  const warning = useStore(hubWarning);
  const dark = useStore(theme) === "dark";
  const [moreShown, setMoreShown] = useState(false); // on a phone
  // Before the first paint, so that no key is lost on a page that can be seen.
  useLayoutEffect(() => {
    const key = (event: KeyboardEvent) => {
      const target = event.composedPath()[0];
      const typing = target instanceof HTMLElement && (target.isContentEditable || target.matches("input:not([type=checkbox]), select"));
      if (event.key !== "/" || typing || dialog.value) return;
      event.preventDefault();
      jump();
    };
    addEventListener("keydown", key);
    return () => {
      removeEventListener("keydown", key);
      dialog.set(undefined);
    };
  }, []);
  return (
    <div class="shell">
      <a class="skip" href="#main">
        Skip to the content
      </a>
      <nav aria-label="Main" class={moreShown ? "more-shown" : undefined}>
        <Brand />
        <Button kind="search" onClick={jump}>
          Jump to… <kbd>/</kbd>
        </Button>
        {pages.map((p) => (
          <a
            key={p.path}
            href={p.path + (p.minor ? ofTenant : "")}
            class={p.minor ? "minor" : undefined}
            aria-current={pathname.split("/")[1] === p.path.slice(1) ? "page" : undefined}
          >
            <svg viewBox="0 0 24 24" aria-hidden="true">
              <path d={p.icon} />
            </svg>
            {p.title}
          </a>
        ))}
        <button type="button" class="small more" aria-expanded={moreShown} onClick={() => setMoreShown(!moreShown)}>
          More
        </button>
        <footer>
          <strong>{caller(me.name)}</strong>
          <span class="muted">{me.grants.map(grantText).join(", ") || "no role"}</span>
          <div class="row">
            <Button kind="small" onClick={toggleTheme}>
              {dark ? "Light" : "Dark"} theme
            </Button>
            <Button kind="small" onClick={() => signOut().catch((error) => tell(messageOf(error)))}>
              Sign out
            </Button>
          </div>
        </footer>
      </nav>
      <main id="main" tabIndex={-1} class={away && "away"}>
        {away && (
          <Notice tone="warn">
            <strong>The hub has not answered since {away.toLocaleTimeString()}.</strong> This page may be out of date, and tries again. Jobs
            do not need the hub to run.
          </Notice>
        )}
        {warning && (
          <Notice tone="bad">
            <Sentence text={warning} />
          </Notice>
        )}
        <Page key={pathname.replace(/\/(logs|versions|snapshots)$/, "")} path={pathname} me={me} />
      </main>
      <Overlays />
    </div>
  );
}

function Brand() {
  return (
    <div class="brand">
      <img src="/assets/icon.svg" alt="" width="28" height="28" />
      <span>Waterwheel</span>
    </div>
  );
}

function SignIn({ why }: { why: string }) {
  const login = useLoad([], (call) => api.access.getLogin({}, call));
  const issuer = login.data?.issuer;
  return (
    <main class="door">
      <div class="card stack">
        <Brand />
        <Head title="Sign in" />
        {why && (
          <Notice tone="idle">
            <Sentence text={why} />
          </Notice>
        )}
        {issuer && (
          <a
            class="button primary"
            href="/console/login"
            onClick={() => sessionStorage.setItem("return", location.pathname + location.search)}
          >
            Sign in at {new URL(issuer).hostname}
          </a>
        )}
        <p class="muted">{issuer ? "Or run" : "Run"} this command. It opens a link that signs you in with your own rights.</p>
        <Copyable text="waterwheel console" />
      </div>
    </main>
  );
}

function App() {
  const now = useStore(session);
  if (now.state === "unknown") return <Loading />;
  return now.state === "in" ? <Shell me={now.me} /> : <SignIn why={now.why} />;
}

// A link can be pasted into an open tab, or be opened in another one.
addEventListener("hashchange", () => location.hash.startsWith("#link=") && location.reload());
addEventListener("storage", (event) => {
  if (event.key !== "waterwheel-key") return;
  session.set({ state: "unknown" });
  void signIn();
});

drawOnlyPrintableText();
void signIn();
render(<App />, document.body.appendChild(document.createElement("div")));
