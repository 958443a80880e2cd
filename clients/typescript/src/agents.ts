// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { Agent } from './agent.js';
import { refuse } from './checks.js';
import type { Credentials } from './credentials.js';
import { Attempts, type Failure } from './failure.js';
import type { Logger } from './logger.js';
import { OwnCluster } from './own_cluster.js';
import { RETRY_MS, sleep } from './time.js';

/** How long a lookup or a registration waits for an agent to come back. */
const RESTART_MS = 5000;

/** The list of agents. All requests go to the current one, until it fails. */
export class Agents {
  readonly first: Agent;
  readonly count: number;
  /** Called after each move to another agent. */
  onMove = (): void => undefined;
  #current: Agent;
  readonly #all: Agent[];

  constructor(addresses: readonly string[], credentials: Credentials, logger: Logger) {
    const names = new Set(addresses.map((address) => address.trim()));
    const shared = { credentials, cluster: new OwnCluster([...names], logger), hasReached: false };
    this.#all = [...names].map((name) => new Agent(name, shared));
    this.count = names.size;
    this.first = this.#current = this.#all[0] ?? refuse('agents', [], 'one or more');
  }

  /** Moves on until the current agent is not among those that were tried. */
  pick(tried: Attempts): Agent {
    while (tried.has(this.#current.name)) this.leave(this.#current);
    return this.#current;
  }

  /** The agent that `pick` would give, but the client stays where it is. */
  peek(tried: Attempts): Agent {
    const onward = this.#all.slice(this.#all.indexOf(this.#current));
    return [...onward, ...this.#all].find((agent) => !tried.has(agent.name)) ?? this.#current;
  }

  /** Moves on if this is the current agent, and there is another. */
  leave(failed: Agent): void {
    if (failed === this.#current)
      this.#moveTo(this.#all[this.#all.indexOf(failed) + 1] ?? this.first);
  }

  returnToFirst(): void {
    this.#moveTo(this.first);
  }

  /**
   * For a caller that uses only the first agent, and that this one has refused as of another
   * cluster. It finds out whether any is still in the client's.
   */
  async askOthers(signal: AbortSignal): Promise<void> {
    const probe = { pool: 'other', method: 'GET', path: '/healthz', timeoutMs: 1000 } as const;
    for (const other of this.#all.slice(1)) {
      if (signal.aborted) return;
      if (await other.ask({ ...probe, signal }, () => true).catch(() => false)) return;
    }
  }

  close(): void {
    for (const agent of this.#all) agent.disconnect();
  }

  #moveTo(next: Agent): void {
    if (next === this.#current) return;
    this.#current.disconnect();
    this.#current = next;
    this.onMove();
  }
}

/** Makes attempts until one succeeds, all agents refuse, or all have failed for a few seconds. */
export async function retry<T>(
  agentCount: number,
  signal: AbortSignal,
  attempt: (tried: Attempts) => Promise<T>,
): Promise<T> {
  const tried = new Attempts(agentCount);
  for (const began = performance.now(); ;) {
    signal.throwIfAborted();
    try {
      return await attempt(tried);
    } catch (failure) {
      const round = tried.add(failure as Failure);
      if (round === undefined || signal.aborted) continue;
      if (round.isRefusal || performance.now() - began > RESTART_MS) throw round.toError();
      await sleep(RETRY_MS, signal);
    }
  }
}
