import { useLayoutEffect, useState } from "preact/hooks";

/** A value outside of all components. useStore draws a component again when it changes. */
export class Store<T> {
  readonly listeners = new Set<() => void>();

  constructor(public value: T) {}

  set(value: T) {
    if (value === this.value) return;
    this.value = value;
    for (const listener of this.listeners) listener();
  }
}

export function useStore<T>(store: Store<T>): T {
  const [, draw] = useState(store.value);
  useLayoutEffect(() => {
    const listener = () => draw(() => store.value);
    listener();
    store.listeners.add(listener);
    return () => void store.listeners.delete(listener);
  }, [store]);
  return store.value;
}
