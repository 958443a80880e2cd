// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

const listenersBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls the listener when the signal is aborted, unless the result is called first. Thousands of
 * calls can share one signal without Node's warning of a leak.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) listener();
  if (signal === undefined || signal.aborted) return () => undefined;
  const listeners = listenersBySignal.get(signal) ?? new Set();
  if (!listenersBySignal.has(signal)) {
    listenersBySignal.set(signal, listeners);
    signal.addEventListener('abort', () => listeners.forEach((one) => one()));
  }
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/** Is aborted with the first of its parents. Call `unlink` when it is no longer needed. */
export class Scope extends AbortController {
  readonly unlink: () => void;

  constructor(...parents: (AbortSignal | undefined)[]) {
    super();
    const links = parents.map((parent) => onAbort(parent, () => this.abort(parent?.reason)));
    this.unlink = () => links.forEach((unlink) => unlink());
  }
}
