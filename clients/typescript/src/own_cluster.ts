// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Logger } from './logger.js';

export const CLUSTER_HEADER = 'x-rollcall-cluster';

/** Keeps the client in the cluster that has served it, by the rules in docs/holds.md. */
export class OwnCluster {
  #id = '';
  /** Since the client was last served. */
  readonly #refusers = new Set<string>();
  /** Since it has had this id. */
  readonly #reported = new Set<string>();

  constructor(
    private readonly agents: readonly string[],
    private readonly logger: Logger,
  ) {}

  get id(): string {
    return this.#id;
  }

  /**
   * What a request sends. Once all agents have refused, the first gets no id. The others go on
   * refusing until it has had its chance, as after the program's start.
   */
  idFor(agent: string): string {
    return this.#beginsAnewAt(agent) ? '' : this.#id;
  }

  /**
   * Takes the outcome of every request, with the status 0 if there was no answer. It refuses
   * another cluster's answer to a request that was under way when the client learnt its id.
   */
  accepts(agent: string, sent: string, status: number, told: string): boolean {
    if (sent === '' && this.#beginsAnewAt(agent)) {
      this.#id = '';
      this.#refusers.clear();
    }
    const isOther = told !== '' && told !== this.#id;
    if (isOther && this.#id !== '' && sent !== this.#id) return false;
    const isServed = status === 200 || status === 404;
    if (isServed && isOther) {
      this.#id = told;
      this.#reported.clear();
    }
    if (isServed || (told !== '' && told === this.#id)) this.#refusers.clear();
    return true;
  }

  onRefusal(agent: string, sent: string, message: string): void {
    if (sent === '' || sent !== this.#id) return;
    this.#refusers.add(agent);
    if (this.#reported.has(agent)) return;
    this.#reported.add(agent);
    this.logger.warn(`an agent is in another cluster: ${message}`);
  }

  #beginsAnewAt(agent: string): boolean {
    return agent === this.agents[0] && this.#refusers.size === this.agents.length;
  }
}
