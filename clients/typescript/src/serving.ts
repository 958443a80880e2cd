// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Agents } from './agents.js';
import { checkBody, checkKeys, checkTtl } from './checks.js';
import { type Failure, isOtherCluster } from './failure.js';
import { END_TIMEOUT_MS } from './hold.js';
import type { Logger } from './logger.js';
import { onAbort, Scope } from './signals.js';
import { RETRY_MS, sleep } from './time.js';
import type { Service } from './types.js';

/** Outlasts the 3 s for which an agent that has just started lets a lookup wait. */
export const SERVICE_TIMEOUT_MS = 4000;
const FIELDS = 'name port id address tags meta weight check checkPort ttlMs'.split(' ');

/** A stream that keeps an instance registered while it is open. */
export interface Registration {
  holder: string;
  id: string;
  stream: AbortController;
}

/** Keeps one instance of a service registered at the first agent. */
export class Registrar {
  readonly #body: string;
  readonly #intervalMs: number;

  constructor(
    private readonly agents: Agents,
    private readonly logger: Logger,
    service: Service,
  ) {
    checkKeys(service, FIELDS);
    const { ttlMs, checkPort, ...fields } = service;
    const ttl = checkTtl(ttlMs);
    this.#body = checkBody('service', { ...fields, ttl: `${ttl}ms`, check_port: checkPort });
    this.#intervalMs = ttl / 4;
  }

  /** Rejects with a Failure. The signal has no effect afterwards. */
  register(signal: AbortSignal): Promise<Registration> {
    const stream = new AbortController();
    const unlink = onAbort(signal, () => stream.abort());
    const target = { pool: 'other', method: 'POST', path: '/v1/self/serving' } as const;
    const request = { ...target, body: this.#body, timeoutMs: SERVICE_TIMEOUT_MS };
    return new Promise<Registration>((resolve, reject) => {
      const onEvent = (_: string, names: unknown): void =>
        resolve({ ...(names as Registration), stream });
      void this.agents.first
        .follow({ ...request, signal: stream.signal }, 'serving', onEvent)
        .catch(reject)
        .finally(() => stream.abort());
    })
      .finally(unlink)
      .catch(async (failure: unknown) => {
        if (isOtherCluster((failure as Failure).code)) await this.agents.askOthers(signal);
        throw failure;
      });
  }

  /** Registers again whenever that is needed, and deregisters when the signal is aborted. */
  async run(first: Registration, signal: AbortSignal): Promise<void> {
    for (let registration: Registration | undefined = first; ;) {
      const began = performance.now();
      if (registration) await this.#keep(registration, signal);
      if (!(await sleep(began + RETRY_MS - performance.now(), signal))) return;
      registration = await this.register(signal).catch((failure: unknown) => {
        if (!signal.aborted) this.#warn(first.id, failure as Failure);
        return undefined;
      });
    }
  }

  async #keep({ holder, id, stream }: Registration, signal: AbortSignal): Promise<void> {
    const wanted = new Scope(signal, stream.signal);
    const target = { pool: 'other', path: `/v1/self/serving/${holder}/0` } as const;
    const timeoutMs = Math.min(this.#intervalMs, SERVICE_TIMEOUT_MS);
    const renewal = { ...target, method: 'PUT', body: this.#body, timeoutMs };
    for (let pause = this.#intervalMs; await sleep(pause, wanted.signal);) {
      try {
        const request = { ...renewal, signal: wanted.signal };
        if (await this.agents.first.ask(request, (_, isStale) => isStale)) {
          const why = `its agent at ${this.agents.first.name} may be cut off from the cluster`;
          this.logger.warnRarely('others may not find a service', `${id}: ${why}`);
        }
        pause = this.#intervalMs;
      } catch (error) {
        const { code } = error as Failure;
        if (code === 'unknown-stream' || isOtherCluster(code)) stream.abort();
        if (!wanted.signal.aborted) this.#warn(id, error as Failure);
        pause = RETRY_MS;
      }
    }
    wanted.unlink();
    if (stream.signal.aborted) return;
    // Closing the stream would do, but with this the instance is gone when `close` returns.
    const removal = { ...target, method: 'DELETE', timeoutMs: END_TIMEOUT_MS };
    await this.agents.first.ask({ ...removal, signal: stream.signal }, Boolean).catch(Boolean);
    stream.abort();
  }

  #warn(id: string, failure: Failure): void {
    const topic = 'a service may not be registered; still trying';
    this.logger.warnRarely(topic, `${id}: ${failure.message}`, failure.kind);
  }
}
