// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Logger } from './logger.js';

export const CLUSTER_HEADER = 'x-rollcall-cluster';

/**
 * How long the client tries to reach its cluster before it takes the id that a restored or
 * recovered one offers. A longer pause between two requests does not count as trying.
 */
const SEARCH_MS = 3000;

/** One request to one agent. */
export interface Exchange {
  readonly agent: string;
  /** The id in its header. */
  readonly sent: string;
  readonly began: number;
}

/** It begins with an offer, and ends when the client's own cluster answers. */
interface Search {
  /** Moves forward by the time for which the client was idle. */
  began: number;
  missed: number;
  /** For each agent that was tried, whether its latest answer was an offer. */
  readonly misses: Map<string, boolean>;
}

/** Keeps the client in the cluster that has served it, by the rules in docs/holds.md. */
export class OwnCluster {
  #id = '';
  /** Since the client was last served. */
  readonly #refusers = new Set<string>();
  /** Since it has had this id. */
  readonly #reported = new Set<string>();
  #search: Search | undefined;

  constructor(
    private readonly agents: readonly string[],
    private readonly logger: Logger,
  ) {}

  get id(): string {
    return this.#id;
  }

  /**
   * Decides what a request sends. Once all agents have refused, the first gets no id. The others
   * go on refusing until it has had its chance, as after the program's start.
   */
  begin(agent: string): Exchange {
    return { agent, sent: this.#beginsAnewAt(agent) ? '' : this.#id, began: performance.now() };
  }

  /**
   * Takes the outcome of every request, with the status 0 if there was no answer. It refuses
   * another cluster's answer to a request that was under way when the client learnt its id, or
   * when the agent changed its own.
   */
  accepts(exchange: Exchange, status: number, told: string): boolean {
    const { agent, sent } = exchange;
    if (sent === '' && this.#beginsAnewAt(agent)) this.#setId('');
    const isOther = told !== '' && told !== this.#id;
    const isServed = status === 200 || status === 404;
    if (isOther && this.#id !== '' && (isServed || sent !== this.#id)) return false;
    if (isServed && isOther) {
      this.#setId(told);
    } else if (isServed || (told !== '' && told === this.#id)) {
      this.#refusers.clear();
      this.#search = undefined;
    } else if (status !== 421) {
      this.#noteMiss(exchange, false);
    }
    return true;
  }

  /** `offered` is empty unless the agent offers its id. */
  onRefusal(exchange: Exchange, offered: string, message: string): void {
    const { agent, sent } = exchange;
    if (sent === '' || sent !== this.#id) return;
    this.#refusers.add(agent);
    const [isOffer, now] = [offered !== '', performance.now()];
    if (isOffer) this.#search ??= { began: now, missed: now, misses: new Map() };
    this.#noteMiss(exchange, isOffer);
    if (isOffer && this.#takesOfferOf(agent)) {
      this.#setId(offered);
      const what = `following the restored or recovered cluster ${offered} at ${agent}`;
      this.logger.warn(`${what}, because no agent of the cluster ${sent} answers`);
    } else if (!this.#reported.has(agent)) {
      this.#reported.add(agent);
      this.logger.warn(`an agent is in another cluster: ${message}`);
    }
  }

  #beginsAnewAt(agent: string): boolean {
    return agent === this.agents[0] && this.#refusers.size === this.agents.length;
  }

  #setId(id: string): void {
    this.#id = id;
    this.#refusers.clear();
    this.#reported.clear();
    this.#search = undefined;
  }

  #noteMiss({ agent, began }: Exchange, isOffer: boolean): void {
    const search = this.#search;
    if (search === undefined || began < search.began) return;
    const pause = began - search.missed;
    if (pause > SEARCH_MS) {
      search.began += pause;
      search.misses.clear(); // those agents may be back
    }
    search.missed = performance.now();
    search.misses.set(agent, isOffer);
  }

  /** Clients with the same list must choose the same of several copies. */
  #takesOfferOf(agent: string): boolean {
    const search = this.#search;
    return (
      search?.misses.size === this.agents.length &&
      performance.now() - search.began >= SEARCH_MS &&
      this.agents.find((one) => search.misses.get(one)) === agent
    );
  }
}
