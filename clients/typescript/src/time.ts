// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// No timer of this file keeps the process alive, except that of keepAlive.
import { onAbort } from './signals.js';

/** The time from a failed attempt to the next. */
export const RETRY_MS = 250;

/** A reading of both clocks, in milliseconds. The monotonic one may stop while the host sleeps. */
export interface Moment {
  readonly monotonic: number;
  readonly wall: number;
}

export function readClock(): Moment {
  return { monotonic: performance.now(), wall: Date.now() };
}

/** The time left until either clock reaches the deadline. */
export function timeLeft(now: Moment, deadline: Moment): number {
  return Math.min(deadline.monotonic - now.monotonic, deadline.wall - now.wall);
}

/** Keeps the process alive until the result is called. */
export function keepAlive(): () => void {
  const timer = setInterval(() => undefined, 2 ** 30);
  return () => clearInterval(timer);
}

/**
 * Calls `expire` unless the result is called first. After a blocked event loop, an answer that has
 * arrived meanwhile is read before that.
 */
export function startTimeout(ms: number, expire: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => (immediate = setImmediate(expire)), ms).unref();
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

/** Ends early if the signal is aborted, and says whether it is not. */
export async function sleep(ms: number, signal: AbortSignal): Promise<boolean> {
  if (ms > 0) {
    const { promise, resolve }: PromiseWithResolvers<void> = Promise.withResolvers();
    const timer = setTimeout(resolve, ms).unref();
    const unlink = onAbort(signal, resolve);
    await promise;
    clearTimeout(timer);
    unlink();
  }
  return !signal.aborted;
}

/** Waits for the promise, but no longer than this, and says whether it has been fulfilled. */
export function within(ms: number, promise: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = startTimeout(ms, () => resolve(false));
    void promise.then(() => {
      cancel();
      resolve(true);
    });
  });
}
