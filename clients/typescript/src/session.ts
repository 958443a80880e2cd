// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Agents } from './agents.js';
import { DEFAULT_TTL_MS } from './checks.js';
import { Feed } from './feed.js';
import type { Hold } from './hold.js';
import { Lane } from './lane.js';
import type { Logger } from './logger.js';
import { within } from './time.js';
import { Witness } from './witness.js';

/** How long closing waits for releases that no agent has confirmed. */
const CLOSE_TIMEOUT_MS = 5000;

/** The holds of a client, and the lanes, the feed and the witness that they share. */
export class Session {
  readonly #closed = new AbortController();
  /** Aborted when the client has given up its last releases. */
  readonly signal: AbortSignal = this.#closed.signal;
  readonly holds = new Map<string, Hold>();
  readonly lanes = {
    joins: new Lane(this, 'joins'),
    releases: new Lane(this, 'releases'),
    renewals: new Lane(this, 'renewals'),
  };
  readonly feed: Feed;
  readonly witness: Witness;
  readonly #countsByTtl = new Map<number, number>();

  constructor(
    readonly agents: Agents,
    readonly logger: Logger,
  ) {
    this.feed = new Feed(this);
    this.witness = new Witness(this);
  }

  /** Leaves the time to try every agent within the shortest lease. */
  get timeoutMs(): number {
    const shortest = Math.min(DEFAULT_TTL_MS, ...this.#countsByTtl.keys());
    return Math.max(Math.floor(shortest / Math.max(4, 2 * this.agents.count)), 100);
  }

  add(hold: Hold): void {
    this.holds.set(hold.state.id, hold);
    this.#count(hold, 1);
  }

  remove(hold: Hold): void {
    this.holds.delete(hold.state.id);
    this.#count(hold, -1);
  }

  /** Waits for the ends of all holds, whose work must have returned. */
  async close(): Promise<void> {
    const ends = Promise.all([...this.holds.values()].map((hold) => hold.done));
    if (!(await within(CLOSE_TIMEOUT_MS, ends))) {
      this.logger.warn('no agent has confirmed a release, so the successor may wait for the ttl');
    }
    this.#closed.abort();
    this.witness.close();
    this.agents.close();
  }

  #count(hold: Hold, change: number): void {
    const ttl = Math.min(hold.state.terms.ttlMs, DEFAULT_TTL_MS);
    const count = (this.#countsByTtl.get(ttl) ?? 0) + change;
    if (count > 0) this.#countsByTtl.set(ttl, count);
    else this.#countsByTtl.delete(ttl);
  }
}
