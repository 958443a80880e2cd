// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import {
  AskedError,
  HeldError,
  LostError,
  type RollcallError,
  UnavailableError,
} from './errors.js';
import { Attempts, type ErrorDetail, type Failure } from './failure.js';
import type { Terms } from './terms.js';
import { type Moment, RETRY_MS, timeLeft } from './time.js';

/** How many grants fit into one call. */
const RELEASED_MAX = 1000;
/** How long work may take to return before the user is told. */
const STOP_WARNING_MS = 10_000;

export interface Grant {
  readonly shard: number;
  readonly token: number;
  readonly asked?: boolean;
}

export interface Call {
  action: 'hold';
  group: string;
  id: string;
  member?: unknown;
  ticket?: string;
  released?: Grant[];
  drain?: boolean;
  end?: boolean;
  lapsed?: boolean;
  watch?: boolean;
}

export interface Renewal {
  ticket: string;
  valid_ms: number;
  again_ms: number;
  watched?: boolean;
  grants: Grant[];
  leader?: string;
  /** The client adds this: the leader is one of its own holds, whose work has returned. */
  isLeaderLeaving?: boolean;
}

export type Answer = Renewal | { ended: { reason: string; message: string } };
export type AnswerOrError = Answer | { status: number; error: ErrorDetail };

/** A grant whose work has been started. */
export interface Running extends Grant {
  stop(reason: RollcallError): void;
  /** Stops it too, and keeps the first reason. */
  lose(reason: LostError): void;
}

/**
 * Keeps the five rules of docs/holds.md, to which the numbers in comments refer. It reads no clock
 * and makes no request.
 */
export class HoldState {
  readonly tried: Attempts;
  /** The work that has not returned, by shard. */
  readonly running = new Map<number, Running>();
  deadline: Moment = { monotonic: 0, wall: 0 };
  /** The next call should not wait until it is due. */
  hasNews = false;
  /** Set once the hold is over. */
  loss: LostError | undefined;
  /** Set if the end has found that the lease was gone. */
  lossAtEnd: LostError | undefined;
  /** Why the caller gives up. */
  verdict: RollcallError | undefined;
  /** All work has returned, and no more will start. */
  isEnding = false;
  isWatched = false;

  #ticket: string | undefined;
  #due = 0;
  #notBefore = 0;
  #mayHaveJoined = false;
  /** An end has failed, but may have taken effect. */
  #mayHaveEnded = false;
  #grants = new Map<number, Grant>();
  /** The last token that was started or declined, by shard. */
  readonly #taken = new Map<number, number>();
  #released: Grant[] = [];
  #isStopping = false;
  #hasExpired = false;
  #endingSince = 0;
  /** The last time at which the hold was neither stopping nor over. */
  #activeAt = 0;
  #isFinished = false;
  #lastFailure: Failure | undefined;

  constructor(
    readonly id: string,
    readonly terms: Terms,
    agentCount: number,
    private readonly start: (grant: Grant) => Running,
  ) {
    this.tried = new Attempts(agentCount);
  }

  /** The hold is over, and sends nothing until its work has returned. (3) */
  get isSilent(): boolean {
    return this.loss !== undefined && !this.isEnding;
  }

  /** No further call is needed. Ask only while none is open. */
  get isDone(): boolean {
    return this.#isFinished || (this.isEnding && !this.#mayHaveJoined);
  }

  get ticket(): string | undefined {
    return this.#ticket;
  }

  get nextCallAt(): number {
    return this.hasNews ? this.#notBefore : this.#due;
  }

  /** Keeps renewals apart from the calls that wait for a disk. */
  get pool(): 'joins' | 'releases' | 'renewals' {
    if (this.isEnding || this.#isStopping || this.#released.length > 0) return 'releases';
    return this.#ticket === undefined ? 'joins' : 'renewals';
  }

  /** A work that should have returned long ago. */
  overdueWork(now: Moment): Running | undefined {
    const [first] = now.monotonic - this.#activeAt > STOP_WARNING_MS ? this.running.values() : [];
    return first;
  }

  /** Must come before every other method. (2, 3) */
  checkDeadline(now: Moment): void {
    if (!this.loss && !this.#isStopping) this.#activeAt = now.monotonic;
    if (this.loss || this.running.size === 0 || timeLeft(now, this.deadline) > 0) return;
    const why =
      this.#lastFailure?.message ??
      'this process was paused, its event loop was blocked, or the agent did not answer in time';
    this.#hasExpired = true;
    this.#lose(`the lease of ${this.terms.group} has run out: ${why}`);
  }

  /** Must come after every change. It begins the end once all work has returned. (3, 5) */
  advance(now: Moment): void {
    if (this.isEnding || this.running.size > 0 || !(this.#isStopping || this.loss)) return;
    this.isEnding = true;
    this.#endingSince = now.monotonic;
    this.#due = this.#notBefore = 0;
  }

  /** Takes no further grant. The caller's signal tells the work itself. */
  stop(now: Moment): void {
    this.#isStopping = this.hasNews = true;
    for (const grant of this.#grants.values()) this.#take(grant, now);
  }

  /** The work has returned. (5) */
  release(work: Running, now: Moment): void {
    work.lose(new LostError(`the lease of ${this.terms.group} has been released`));
    this.running.delete(work.shard);
    const listed = this.#grants.get(work.shard);
    if (!this.terms.hasShards) this.#isStopping = true;
    else if (listed?.token === work.token) this.#giveUp(listed);
    else if (listed) this.#take(listed, now);
  }

  /** The cluster has ended the hold. */
  onGone(message: string): void {
    if (!this.loss) this.#lose(this.#endedText(message));
  }

  nextCall(): Call {
    const call: Call = { action: 'hold', group: this.terms.group, id: this.id };
    call.ticket = this.#ticket;
    this.hasNews = this.#released.length > RELEASED_MAX;
    if (this.isEnding) return { ...call, end: true, lapsed: this.#hasExpired };
    if (this.#ticket === undefined) call.member = this.terms.member;
    if (this.#released.length > 0) call.released = this.#released.slice(0, RELEASED_MAX);
    if (this.#isStopping && this.terms.hasShards) call.drain = true;
    return call;
  }

  onAnswer(call: Call, answer: Answer, sent: Moment, now: Moment): void {
    this.tried.clear();
    this.#mayHaveJoined = true;
    if (call.end) {
      this.#isFinished = 'ended' in answer;
      if ('ended' in answer && answer.ended.reason !== 'left' && !this.#mayHaveEnded) {
        this.lossAtEnd = new LostError(this.#endedText(answer.ended.message));
      }
      this.#retryAfter(sent);
    } else if (this.isEnding || this.loss) {
      return; // (3)
    } else if ('ended' in answer) {
      this.onGone(answer.ended.message);
    } else {
      this.#onRenewal(answer, sent, now);
    }
  }

  /** Returns a failure that the user should be warned of. */
  onFailure(call: Call, failure: Failure, sent: Moment, now: Moment): Failure | undefined {
    this.#mayHaveJoined ||= failure.kind === UnavailableError && !failure.isUnsent;
    this.#mayHaveEnded ||= call.end === true && !failure.isUnsent;
    this.isWatched = false;
    if (call.end || !this.isEnding) this.#retryAfter(sent);
    const round = this.tried.add(failure);
    this.#lastFailure = round ?? failure;
    if (round === undefined) return undefined;
    if (this.isEnding) {
      // A join that was never confirmed has run out by now. This bounds memory in an outage.
      const isGone = !this.#ticket && now.monotonic > this.#endingSince + this.terms.ttlMs;
      this.#isFinished = call.end === true && (round.isRefusal || isGone);
      return undefined;
    }
    // The refusal of a call that was accepted before is waited out, as when a token is rotated.
    const isRefused = round.isFinal || (round.isRefusal && !this.terms.wasAccepted);
    const isLast = isRefused || now.monotonic >= this.terms.giveUpAt;
    if (this.running.size > 0 || !isLast) return round;
    this.verdict = round.toError();
    this.#isStopping = true;
    return undefined;
  }

  #onRenewal(answer: Renewal, sent: Moment, now: Moment): void {
    const { group, hasShards, giveUpAt } = this.terms;
    this.#lastFailure = undefined;
    this.terms.wasAccepted = true;
    this.isWatched = answer.watched === true;
    this.#ticket = answer.ticket; // (1)
    const valid = answer.valid_ms;
    this.deadline = { monotonic: sent.monotonic + valid, wall: sent.wall + valid }; // (2)
    // Holds that are due at about the same time share a request, because the time is rounded down.
    const due = sent.monotonic + answer.again_ms;
    this.#due = due - (due % (answer.again_ms / 4));
    this.#notBefore = 0;

    const grants = (this.#grants = new Map(answer.grants.map((grant) => [grant.shard, grant])));
    const isListed = (grant: Grant): boolean => grants.get(grant.shard)?.token === grant.token;
    this.#released = this.#released.filter(isListed);
    for (const work of this.running.values()) {
      if (!isListed(work))
        work.lose(new LostError(`a grant of ${group} has been taken away`)); // (4)
      else if (grants.get(work.shard)?.asked) {
        work.stop(new AskedError(`another worker should get shard ${work.shard} of ${group}`));
      }
    }
    for (const grant of grants.values()) this.#take(grant, now);

    if (grants.size > 0 || this.#taken.size > 0 || hasShards) return;
    this.#due = Math.min(this.#due, answer.isLeaderLeaving ? sent.monotonic + RETRY_MS : giveUpAt);
    if (answer.isLeaderLeaving || now.monotonic < giveUpAt) return;
    this.verdict = new HeldError(`${group} is held by ${answer.leader ?? 'another process'}`);
    this.#isStopping = true;
  }

  /** Starts each grant at most once. (4) */
  #take(grant: Grant, now: Moment): void {
    if (this.loss || grant.token <= (this.#taken.get(grant.shard) ?? 0)) return;
    if (grant.asked || this.#isStopping) {
      this.#taken.set(grant.shard, grant.token);
      this.#giveUp(grant);
    } else if (!this.running.has(grant.shard) && timeLeft(now, this.deadline) > 0) {
      this.#taken.set(grant.shard, grant.token);
      this.running.set(grant.shard, this.start(grant));
    }
  }

  #giveUp({ shard, token }: Grant): void {
    this.#released.push({ shard, token });
    this.hasNews = true;
  }

  #endedText(message: string): string {
    return `the lease of ${this.terms.group} has ended: ${message}`;
  }

  #lose(message: string): void {
    const loss = (this.loss = new LostError(message));
    for (const work of this.running.values()) work.lose(loss);
  }

  #retryAfter(sent: Moment): void {
    this.#due = this.#notBefore = sent.monotonic + RETRY_MS;
  }
}
