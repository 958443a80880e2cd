// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { type Agent, HEARTBEAT } from './agent.js';
import { InvalidError, type RollcallError } from './errors.js';
import { Attempts, type ErrorDetail, Failure, UNKNOWN_STREAM } from './failure.js';
import type { Session } from './session.js';
import { Scope } from './signals.js';
import { RETRY_MS, sleep } from './time.js';

const STREAM_TIMEOUT_MS = 4000;
/** The time until a failed watch is added again, or a failed bell is opened again. */
const PAUSE_MS = 1000;
/** Lets watches of services get their state even if every agent is stale. */
const STALE_STAY_MS = 2000;
/** Keeps a request below 64 KiB, even if JSON doubles the size of each name. */
const CHANGES_MAX = 100;
/** Ends a stream through no fault of its agent. */
const REOPEN = 'the stream is no longer needed here';

export interface Watch {
  /** The watch as the agent takes it, without its key. */
  readonly request: { type: string; name: string; since?: number };
  /** The agents that have refused it since its last state. */
  readonly refusedBy: Set<Agent>;
  onEvent(name: string, data: unknown): void;
  /** After this, the watch is removed. */
  onRefusal(error: RollcallError): void;
}

/** Names the watch that the next events belong to, or says that it has ended. */
interface Mark {
  key: number;
  ended?: boolean;
  status?: number;
  error?: ErrorDetail;
}

class SharedStream extends Scope {
  /** Empty until the agent has named it. */
  id = '';
  readonly openedAt = performance.now();
  /** The keys that the agent has been given. */
  readonly added = new Set<number>();
  /** The key that the next events belong to. */
  key = 0;
  isSending = false;

  constructor(
    readonly agent: Agent,
    parent: AbortSignal,
  ) {
    super(parent);
  }
}

/**
 * Keeps one shared stream open at the current agent while anything needs it. The stream carries
 * all watches, and is the bell of all holds.
 */
export class Feed {
  readonly #watches = new Map<number, Watch>();
  readonly #tried: Attempts;
  #lastKey = 0;
  #stream: SharedStream | undefined;
  #isRunning = false;

  constructor(private readonly session: Session) {
    this.#tried = new Attempts(session.agents.count);
    session.agents.onMove = () => this.#stream?.abort(REOPEN);
  }

  open(): void {
    if (!this.#isRunning) void this.#run();
  }

  /** The result removes the watch. */
  add(watch: Watch): () => void {
    const key = ++this.#lastKey;
    this.#watches.set(key, watch);
    this.open();
    void this.#sendChanges();
    return () => {
      this.#watches.delete(key);
      void this.#sendChanges();
    };
  }

  bellAt(agent: Agent): string {
    return this.#stream?.agent === agent ? this.#stream.id : '';
  }

  onUnknown(id: string): void {
    if (this.#stream?.id !== id) return;
    this.#stream.abort(`it ${UNKNOWN_STREAM}`);
  }

  get #isNeeded(): boolean {
    return this.#watches.size + this.session.holds.size > 0 && !this.session.signal.aborted;
  }

  async #run(): Promise<void> {
    const { agents, signal } = this.session;
    this.#isRunning = true;
    while (this.#isNeeded) {
      const stream = (this.#stream = new SharedStream(agents.pick(this.#tried), signal));
      const failure = await this.#follow(stream);
      this.#stream = undefined;
      let pause = RETRY_MS;
      if (failure && this.#watches.size > 0) {
        agents.leave(stream.agent);
        this.#onRound(this.#tried.add(failure));
      } else if (failure) {
        // Holds choose their agent by their calls, and go on without a bell.
        this.#tried.clear();
        pause = PAUSE_MS;
      }
      await sleep(stream.openedAt + pause - performance.now(), signal);
    }
    this.#isRunning = false;
  }

  #onRound(round: Failure | undefined): void {
    if (round?.isRefusal) for (const key of this.#watches.keys()) this.#refuse(key, round);
    else if (round) this.#warn(round);
  }

  #refuse(key: number, refusal: Failure): void {
    this.#watches.get(key)?.onRefusal(refusal.toError());
    this.#watches.delete(key);
  }

  #warn(failure: Failure): void {
    const topic = 'watches may be out of date; still trying';
    this.session.logger.warnRarely(topic, failure.message, failure.kind);
  }

  /** Reads one stream to its end. It gives nothing if that was not the agent's fault. */
  async #follow(stream: SharedStream): Promise<Failure | undefined> {
    const { agent, signal } = stream;
    const target = { pool: 'other', method: 'GET', path: '/v1/watches' } as const;
    const request = { ...target, timeoutMs: STREAM_TIMEOUT_MS, signal, wantsHeartbeats: true };
    try {
      const onOutdated = (): void => stream.abort(REOPEN);
      return await agent.follow(
        { ...request, onOutdated },
        'stream',
        this.#onEvent.bind(this, stream),
      );
    } catch (failure) {
      if (signal.reason === REOPEN || this.session.signal.aborted) return undefined;
      return signal.reason instanceof Failure ? signal.reason : (failure as Failure);
    } finally {
      stream.abort(REOPEN);
      stream.unlink();
    }
  }

  #onEvent(stream: SharedStream, name: string, data: unknown): void {
    const { holds } = this.session;
    if (name === 'stream') {
      stream.id = (data as { id: string }).id;
      for (const hold of holds.values()) hold.ring();
      void this.#sendChanges();
    } else if (name === 'bell') {
      for (const id of (data as { ids: string[] }).ids) holds.get(id)?.ring();
    } else if (name === HEARTBEAT) {
      if (!this.#isNeeded) stream.abort(REOPEN);
    } else if (name === 'stale') {
      this.#onStale(stream, Failure.of(stream.agent.name, 503, data as ErrorDetail));
    } else if (name === 'watch') {
      this.#onMark(stream, data as Mark);
    } else {
      this.#watches.get(stream.key)?.onEvent(name, data);
    }
  }

  #onMark(stream: SharedStream, mark: Mark): void {
    this.#tried.clear();
    stream.key = mark.key;
    const refusedBy = this.#watches.get(mark.key)?.refusedBy;
    if (!mark.ended) {
      refusedBy?.clear();
      return;
    }
    stream.added.delete(mark.key);
    setTimeout(() => void this.#sendChanges(), PAUSE_MS).unref();
    if (!mark.error || !refusedBy) return;
    const failure = Failure.of(stream.agent.name, mark.status ?? 0, mark.error);
    if (failure.isRefusal) refusedBy.add(stream.agent);
    const isFinal = failure.kind === InvalidError || refusedBy.size === this.session.agents.count;
    if (isFinal) this.#refuse(mark.key, failure);
    else this.#onStale(stream, failure);
  }

  /** Takes the watches to another agent, which may serve them better. */
  #onStale(stream: SharedStream, why: Failure): void {
    if (this.#watches.size === 0) return;
    this.#warn(why);
    if (performance.now() - stream.openedAt > STALE_STAY_MS)
      this.session.agents.leave(stream.agent);
  }

  /** Makes the stream's watches at the agent the same as the feed's. */
  async #sendChanges(): Promise<void> {
    const stream = this.#stream;
    if (!stream?.id || stream.isSending) return;
    const { added, agent, signal } = stream;
    const target = { pool: 'other', method: 'PATCH', path: `/v1/watches/${stream.id}` } as const;
    stream.isSending = true;
    while (!signal.aborted) {
      const remove = [...added].filter((key) => !this.#watches.has(key)).slice(0, CHANGES_MAX);
      const missing = [...this.#watches].filter(([key]) => !added.has(key)).slice(0, CHANGES_MAX);
      const add = missing.map(([key, watch]) => ({ key, ...watch.request }));
      if (add.length + remove.length === 0) break;
      for (const key of remove) added.delete(key);
      for (const { key } of add) added.add(key);
      try {
        const body = JSON.stringify({ add, remove });
        await agent.ask({ ...target, body, timeoutMs: STREAM_TIMEOUT_MS, signal }, Boolean);
      } catch (error) {
        const failure = error as Failure;
        if (failure.code !== 'too-many-watches') {
          stream.abort(failure);
          break;
        }
        for (const { key } of add) added.delete(key); // the other watches go on
        this.#onStale(stream, failure);
        await sleep(PAUSE_MS, signal);
      }
    }
    stream.isSending = false;
  }
}
