// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { type Agents, retry } from './agents.js';
import { type Attempts, Failure } from './failure.js';
import type { Logger } from './logger.js';
import { SERVICE_TIMEOUT_MS } from './serving.js';
import type { Instance } from './types.js';

/** Keeps lookups quick while no agent has a majority. */
const STALE_SEARCH_INTERVAL_MS = 10_000;
/** For further agents, once there is an answer to fall back on. */
const SEARCH_TIMEOUT_MS = 1000;

interface Found {
  instances: Instance[];
  /** Set if the agent may be cut off from the cluster. */
  staleness: Failure | undefined;
}

/** Looks services up, at an agent that is up to date if there is one. */
export class Lookups {
  #nextSearchAt = 0;

  constructor(
    private readonly agents: Agents,
    private readonly logger: Logger,
  ) {}

  async lookUp(name: string, signal: AbortSignal): Promise<Instance[]> {
    const path = `/v1/services/${encodeURIComponent(name)}`;
    let found: Found | undefined;
    const attempt = async (tried: Attempts): Promise<Found> => {
      const agent = this.agents.pick(tried);
      const timeoutMs = found ? SEARCH_TIMEOUT_MS : SERVICE_TIMEOUT_MS;
      const request = { pool: 'lookups', method: 'GET', path, timeoutMs, signal } as const;
      const message = `the agent at ${agent.name} may be cut off from the cluster`;
      try {
        found = await agent.ask(request, (answer, isStale) => ({
          instances: instancesIn(answer),
          staleness: isStale ? new Failure(agent.name, message) : undefined,
        }));
        if (found.staleness) agent.disconnect('lookups');
        if (found.staleness && performance.now() >= this.#nextSearchAt) throw found.staleness;
        return found;
      } catch (failure) {
        if (!signal.aborted) this.agents.leave(agent);
        if (!found || !tried.isLast) throw failure;
        this.#nextSearchAt = performance.now() + STALE_SEARCH_INTERVAL_MS;
        return found;
      }
    };
    const { instances, staleness } = await retry(this.agents.count, signal, attempt);
    if (staleness && instances.length === 0) throw staleness.toError();
    if (staleness) this.logger.warnRarely('lookups may be out of date', staleness.message);
    return instances;
  }
}

export function instancesIn(answer: unknown): Instance[] {
  const { instances } = answer as { instances: Instance[] };
  return instances.map(({ id, address, port, tags, meta, health, member, weight }) => {
    const hostPort = `${address.includes(':') ? `[${address}]` : address}:${port}`;
    return { id, address, port, hostPort, tags, meta, health, member, weight };
  });
}
