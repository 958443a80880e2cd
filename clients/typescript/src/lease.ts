// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { LostError, type RollcallError } from './errors.js';
import type { Grant, HoldState, Running } from './hold_state.js';
import { Scope } from './signals.js';
import { readClock } from './time.js';
import type { Lease } from './types.js';

/** One grant, with the `lease` that its work sees. */
export class HeldGrant implements Running {
  readonly shard: number;
  readonly token: number;
  readonly lease: Lease;
  #loss: LostError | undefined;
  #stopReason: RollcallError | undefined;
  readonly #scope: Scope;

  constructor(
    { shard, token }: Grant,
    callerSignal: AbortSignal,
    private readonly hold: HoldState,
    setMeta: (meta: unknown, loss: () => LostError | undefined) => Promise<void>,
  ) {
    const signal = (): AbortSignal => {
      hold.checkDeadline(readClock());
      if (this.#stopReason) this.#scope.abort(this.#stopReason);
      return this.#scope.signal;
    };
    const isWatched = (): boolean => hold.isWatched && !this.loss();
    this.#scope = new Scope(callerSignal);
    this.shard = shard;
    this.token = token;
    this.lease = Object.freeze({
      shard,
      token,
      get signal() {
        return signal();
      },
      get watched() {
        return isWatched();
      },
      check: () => {
        const loss = this.loss();
        if (loss) throw loss;
      },
      setMeta: (meta: unknown) => setMeta(meta, () => this.loss()),
    });
  }

  /** Why the lease is lost, if it is. */
  loss(): LostError | undefined {
    this.hold.checkDeadline(readClock());
    return this.#loss;
  }

  /** Whether the work has thrown this error only because it was told to stop. */
  isStop(error: unknown): boolean {
    const { signal } = this.lease;
    if (!signal.aborted || error === signal.reason) return signal.aborted;
    if (!(error instanceof Error) || error.name !== 'AbortError') return error instanceof LostError;
    return error.cause === undefined || error.cause === signal.reason;
  }

  stop(reason: RollcallError): void {
    if (this.#stopReason) return;
    this.#stopReason = reason;
    this.#scope.unlink();
    // The user's listeners must not run in the middle of a change of the hold.
    queueMicrotask(() => this.#scope.abort(reason));
  }

  lose(reason: LostError): void {
    this.#loss ??= reason;
    this.stop(reason);
  }
}
