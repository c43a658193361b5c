import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api";
import { changes } from "../live";
import { Store, useStore } from "../store";
import { Button, Problem, Sentence } from "./basics";

export const dialog = new Store<VNode | undefined>(undefined);

const toast = new Store("");

export function tell(text: string) {
  toast.set(text);
  setTimeout(() => toast.value === text && toast.set(""), 8000);
}

/** Makes a change that needs no question. */
export async function act(change: Promise<unknown>, done: string) {
  tell(await change.then(() => done, messageOf));
  changes.set(changes.value + 1);
}

export function Overlays() {
  const text = useStore(toast);
  return (
    <>
      {useStore(dialog)}
      <div role="status">
        {text && (
          <div class="toast">
            <Sentence text={text} />
          </div>
        )}
      </div>
    </>
  );
}

/** The change can remove the button that asked for it, now or when the page has its result. The page's content gets the focus then. */
function returnFocus(opener: Element | null) {
  const main = document.getElementById("main");
  if (!(opener instanceof HTMLElement) || !main) return;
  const followRemoval = () => {
    if (opener.isConnected) return;
    watch.disconnect();
    if (document.activeElement === document.body) main.focus({ preventScroll: true });
  };
  const watch = new MutationObserver(followRemoval);
  watch.observe(main, { childList: true, subtree: true });
  opener.focus();
  followRemoval();
}

export function Modal({ label, children }: { label: string; children: ComponentChildren }) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const opener = document.activeElement;
    element.current?.showModal();
    return () => void setTimeout(() => dialog.value || returnFocus(opener));
  }, []);
  return (
    <dialog ref={element} aria-label={label} onClose={() => dialog.set(undefined)}>
      {children}
    </dialog>
  );
}

interface AskProps {
  title: string;
  verb: string;
  danger?: boolean;
  disabled?: boolean;
  /** A text closes the dialog and is told. Elements stay in it, for what is shown once. */
  run: () => Promise<string | VNode>;
  children?: ComponentChildren;
}

/** Asks before a change, and stays open if the hub refuses it. */
export function Ask({ title, verb, danger, disabled, run, children }: AskProps) {
  const [state, setState] = useState<{ busy?: boolean; error?: unknown; result?: VNode }>({});
  const submit = async (event: Event) => {
    event.preventDefault();
    setState({ busy: true });
    try {
      const result = await run();
      if (typeof result === "string") {
        dialog.set(undefined);
        tell(result);
      } else setState({ result });
      changes.set(changes.value + 1);
    } catch (error) {
      setState({ error });
    }
  };
  return (
    <Modal label={title}>
      <form class="stack" onSubmit={submit}>
        <h2>{title}</h2>
        {state.result ?? children}
        <Problem error={state.error} />
        <footer class="row">
          <Button onClick={() => dialog.set(undefined)}>{state.result ? "Close" : "Cancel"}</Button>
          {!state.result && (
            <button type="submit" class={danger ? "danger" : "primary"} disabled={disabled || state.busy}>
              {verb}
            </button>
          )}
        </footer>
      </form>
    </Modal>
  );
}
