// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Agent } from './agent.js';
import { messageOf } from './errors.js';
import { Failure } from './failure.js';
import type { Hold } from './hold.js';
import type { Session } from './session.js';
import { sleep } from './time.js';
import { WitnessPipe } from './witness_pipe.js';

/** A request takes several turns of the event loop, each of which the work may block. */
const TIMEOUT_MS = 20_000;
/** The pause before the next attempt doubles until the first agent watches the leases. */
const [PAUSE_MIN_MS, PAUSE_MAX_MS] = [2000, 60_000];

/** Has the first agent watch this process, and brings the client back to that agent. */
export class Witness {
  readonly #first: Agent;
  /** The path of the first agent's socket, if that agent can be a witness. */
  readonly #socket: string | undefined;
  readonly #pipe = new WitnessPipe();
  #id: string | undefined;
  #pauseMs = PAUSE_MIN_MS;
  #isBusy = false;
  #hasWarned = false;

  constructor(private readonly session: Session) {
    this.#first = session.agents.first;
    this.#socket = process.platform === 'linux' ? this.#first.socket : undefined;
  }

  isAt(agent: Agent): boolean {
    return agent === this.#first && this.#socket !== undefined;
  }

  /** The id under which that agent may know this process. */
  idAt(agent: Agent): string | undefined {
    return agent === this.#first ? this.#id : undefined;
  }

  /** Follows each answered request in which a hold wants a witness. */
  onReply(agent: Agent, sentId: string | undefined, offer: string | undefined): void {
    const socket = this.#socket;
    if (this.#isBusy) return;
    if (socket === undefined) {
      this.#warnOnce(
        "it needs Linux, and unix:PATH of the local agent's http-socket as its first agent",
      );
    } else if (agent !== this.#first) {
      void this.#run((pauseMs) => this.#returnToFirst(pauseMs));
    } else if (offer === undefined) {
      [this.#pauseMs, this.#hasWarned] = [PAUSE_MIN_MS, false];
    } else if (sentId === this.#id) {
      // Any other offer is out of date.
      void this.#run((pauseMs) => this.#accept(socket, offer, pauseMs));
    }
  }

  close(): void {
    this.#pipe.close();
  }

  /** After the step, the holds call again, which shows whether it has helped. */
  async #run(step: (pauseMs: number) => Promise<void>): Promise<void> {
    const pauseMs = this.#pauseMs;
    [this.#isBusy, this.#pauseMs] = [true, Math.min(2 * pauseMs, PAUSE_MAX_MS)];
    await step(pauseMs);
    this.#isBusy = false;
    for (const hold of this.#holds()) hold.ring();
  }

  async #accept(socket: string, offer: string, pauseMs: number): Promise<void> {
    const [path, { signal }] = [`/v1/witnesses/${encodeURIComponent(offer)}`, this.session];
    try {
      const { name } = (await this.#ask('POST', `${path}/pipe`)) as { name: string };
      signal.throwIfAborted();
      this.#pipe.open(socket, name);
      // The id counts even after an error, because only the answer may be lost.
      await this.#ask('PUT', path).finally(() => (this.#id = offer));
      this.#first.disconnect('other');
    } catch (error) {
      const hint =
        error instanceof Failure ? '' : "; mount the socket's whole directory, and use no proxy";
      this.#warnOnce(messageOf(error) + hint);
      await sleep(pauseMs, signal);
    }
  }

  async #returnToFirst(pauseMs: number): Promise<void> {
    if (pauseMs > 2 * PAUSE_MIN_MS) {
      const what = 'is ready, but keeps failing or refusing the calls of this client';
      this.#warnOnce(`the agent at ${this.#first.name} ${what}; its log says why`);
    }
    for (let ms = pauseMs; await sleep(ms, this.session.signal); ms = PAUSE_MIN_MS) {
      if (this.#holds().length === 0) return;
      try {
        await this.#ask('GET', '/readyz?for=serving');
        this.session.agents.returnToFirst();
        return;
      } catch (failure) {
        this.#warnOnce(messageOf(failure));
      }
    }
  }

  #ask(method: string, path: string): Promise<unknown> {
    const { signal } = this.session;
    const request = { pool: 'other', method, path, timeoutMs: TIMEOUT_MS, signal } as const;
    return this.#first.ask(request, (answer) => answer);
  }

  /** Those that want a witness. */
  #holds(): Hold[] {
    return [...this.session.holds.values()].filter((hold) => hold.state.terms.wantsWitness);
  }

  #warnOnce(why: string): void {
    if (this.#hasWarned || this.session.signal.aborted) return;
    this.#hasWarned = true;
    this.session.logger.warn(
      `this process has no witness, so after a crash its successor waits for the ttl: ${why}`,
    );
  }
}
