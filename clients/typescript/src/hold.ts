// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import type { Pool } from './agent.js';
import type { LostError } from './errors.js';
import type { Failure } from './failure.js';
import { type Answer, type Call, HoldState } from './hold_state.js';
import { HeldGrant } from './lease.js';
import { setMeta } from './meta.js';
import type { Session } from './session.js';
import { onAbort } from './signals.js';
import type { Terms } from './terms.js';
import { type Moment, readClock, timeLeft, within } from './time.js';

/** Needed because timers may stop while the host sleeps. */
const DEADLINE_CHECK_MS = 1000;
/** How long a caller waits for its end. After that it goes on in the background. */
export const END_TIMEOUT_MS = 1000;
/** Tells an operator which process has a lease. */
const ID_PREFIX = `${/[A-Za-z0-9][\w-]{0,62}/.exec(hostname())?.[0] ?? 'host'}-${process.pid}-`;

/**
 * One attempt to work in a group, from its join to its end. It connects a HoldState with the
 * clock, the session and the work.
 */
export class Hold {
  readonly state: HoldState;
  readonly #done: PromiseWithResolvers<void> = Promise.withResolvers();
  readonly #ending: PromiseWithResolvers<void> = Promise.withResolvers();
  /** Fulfilled when no further call is needed. */
  readonly done = this.#done.promise;
  #timer: NodeJS.Timeout | undefined;
  /** It is in a lane's queue, or has a call open. */
  #isCalling = false;
  #isDone = false;

  /** `work` must not reject. */
  constructor(
    private readonly session: Session,
    terms: Terms,
    private readonly signal: AbortSignal,
    work: (grant: HeldGrant) => Promise<void>,
  ) {
    const id = ID_PREFIX + randomBytes(12).toString('hex');
    this.state = new HoldState(id, terms, session.agents.count, (grant) => {
      const held = new HeldGrant(grant, signal, this.state, this.#setMeta.bind(this));
      void Promise.resolve(held)
        .then(work)
        .then(() => this.#change((now) => this.state.release(held, now)));
      return held;
    });
  }

  /** Joins, and runs the work for each grant. It then gives the end a moment to be confirmed. */
  async run(): Promise<void> {
    this.session.add(this);
    this.ring();
    const unlink = onAbort(this.signal, () => this.#change((now) => this.state.stop(now)));
    await this.#ending.promise;
    unlink();
    await within(END_TIMEOUT_MS, this.done);
  }

  ring(): void {
    this.#change(() => (this.state.hasNews = true));
  }

  /** Gives nothing if the hold no longer has a call for this pool's lane. */
  takeCall(pool: Pool): Call | undefined {
    let call: Call | undefined;
    this.#change(() => {
      const { isSilent, isDone } = this.state;
      this.#isCalling = !isSilent && !isDone && this.state.pool === pool;
      if (this.#isCalling) call = this.state.nextCall();
    });
    return call;
  }

  onAnswer(call: Call, answer: Answer, sent: Moment): void {
    if ('grants' in answer) {
      answer.isLeaderLeaving = this.session.holds.get(answer.leader ?? '')?.state.isEnding;
    }
    this.#isCalling = false;
    this.#change((now) => this.state.onAnswer(call, answer, sent, now));
  }

  onFailure(call: Call, failure: Failure, sent: Moment): void {
    let warning: Failure | undefined;
    this.#isCalling = false;
    this.#change((now) => (warning = this.state.onFailure(call, failure, sent, now)));
    if (warning === undefined) return;
    const topic = 'no agent grants or renews leases; still trying';
    this.session.logger.warnRarely(topic, `${call.group}: ${warning.message}`, warning.kind);
  }

  async #setMeta(meta: unknown, loss: () => LostError | undefined): Promise<void> {
    const { terms, id, ticket } = this.state;
    const onGone = (message: string): void => this.#change(() => this.state.onGone(message));
    await setMeta(this.session, { group: terms.group, id, ticket, meta }, { loss, onGone });
  }

  /** Applies a change to the state, and then does what is due. */
  #change(apply?: (now: Moment) => unknown): void {
    if (this.#isDone) return;
    const [now, state] = [readClock(), this.state];
    state.checkDeadline(now);
    apply?.(now);
    state.advance(now);
    if (state.isEnding) this.#ending.resolve();

    let delay = this.#isCalling || state.isSilent ? Infinity : this.#callOrFinish(now);
    if (state.running.size > 0) {
      const left = state.loss ? Infinity : timeLeft(now, state.deadline);
      delay = Math.min(delay, left, DEADLINE_CHECK_MS);
    }
    const overdue = state.overdueWork(now);
    if (overdue) {
      const topic = 'still waiting for work that was told to stop';
      this.session.logger.warnRarely(topic, `shard ${overdue.shard} of ${state.terms.group}`);
    }
    clearTimeout(this.#timer);
    if (delay === Infinity || this.session.signal.aborted) return;
    this.#timer = setTimeout(() => this.#change(), Math.ceil(delay)).unref();
  }

  /** Returns the time until the next call is due. */
  #callOrFinish(now: Moment): number {
    if (this.state.isDone) {
      this.#isDone = true;
      this.session.remove(this);
      this.#done.resolve();
    } else if (this.state.nextCallAt <= now.monotonic) {
      this.#isCalling = true;
      this.session.lanes[this.state.pool].enqueue(this);
    } else {
      return this.state.nextCallAt - now.monotonic;
    }
    return Infinity;
  }
}
