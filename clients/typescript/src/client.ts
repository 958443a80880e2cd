// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { AsyncResource } from 'node:async_hooks';
import { Agents, retry } from './agents.js';
import { checkGroupName, checkKeys, checkServiceName, refuse } from './checks.js';
import { loadCredentials } from './credentials.js';
import { ClosedError } from './errors.js';
import type { Watch } from './feed.js';
import { Logger } from './logger.js';
import { Lookups } from './lookups.js';
import { Registrar } from './serving.js';
import { Session } from './session.js';
import { Scope } from './signals.js';
import { termsOf } from './terms.js';
import { keepAlive } from './time.js';
import { type Job, lead, lock, runShards } from './turns.js';
import type * as types from './types.js';
import type { CallOptions, Instance, Member, Work } from './types.js';
import * as watches from './watches.js';

const OPTIONS = ['agents', 'token', 'caFile', 'certFile', 'certKeyFile', 'logger'];

/** The work, which may follow options. */
type OptionsAndWork<Options, T = unknown> =
  [work: Work<T>] | [options: Options | undefined, work: Work<T>];

/**
 * A connection to a cluster. Create one and share it. It keeps the process alive only while one of
 * its calls is running.
 */
export class Client {
  readonly #session: Session;
  readonly #lookups: Lookups;
  readonly #closing = new AbortController();
  /** What `close` waits for. */
  readonly #jobs = new Set<Promise<unknown>>();
  #closed: Promise<void> | undefined;

  /** Checks the options and reads their files. It does not connect yet. */
  constructor(options: types.ClientOptions = {}) {
    checkKeys(options, OPTIONS);
    const addresses = options.agents ?? (process.env.ROLLCALL_HTTP || '127.0.0.1:7480').split(',');
    if (!Array.isArray(addresses)) refuse('agents', addresses, 'an array of addresses');
    const logger = new Logger(options.logger);
    const agents = new Agents(addresses, loadCredentials(options), logger);
    this.#session = new Session(agents, logger);
    this.#lookups = new Lookups(agents, this.#session.logger);
  }

  /**
   * Waits for the lock, runs the work once, and releases the lock. It is not reentrant.
   *
   * It gives the work's result, or throws a `LostError` if the lease did not outlast the work.
   */
  async lock<T>(name: string, ...rest: OptionsAndWork<types.LockOptions, T>): Promise<T> {
    return this.#hold('lock', name, rest, lock);
  }

  /**
   * Like `lock`, but waits only for `waitMs`, by default not at all. It throws a `HeldError` if
   * others hold the lock, and an `UnavailableError` if it could not ask.
   */
  async tryLock<T>(name: string, ...rest: OptionsAndWork<types.TryLockOptions, T>): Promise<T> {
    return this.#hold('try', name, rest, lock);
  }

  /**
   * Waits until this process leads the group, and runs the work. If the lease is lost, it logs
   * that, waits for another turn, and runs the work again.
   *
   * It ends as the work does, if that still leads. It also returns after an abort or `close`.
   */
  async lead(group: string, ...rest: OptionsAndWork<types.LockOptions>): Promise<void> {
    return this.#hold('lock', group, rest, lead);
  }

  /**
   * Runs the work for each of the `count` shards that this process owns. All workers must give the
   * same count, at most 4,096.
   *
   * A shard is released when its work ends. If it comes back, the work runs again after a pause.
   * An error of the work is logged, and affects no other shard. After an abort or `close`, this
   * returns once all work has.
   */
  async shards(
    group: string,
    count: number,
    ...rest: OptionsAndWork<types.ShardOptions>
  ): Promise<void> {
    return this.#hold('shards', group, rest, runShards, count);
  }

  /**
   * Registers an instance at the client's first agent. It stays until it or the client is closed,
   * or the process ends. The signal covers only the registration.
   */
  async serve(service: types.Service, options: CallOptions = {}): Promise<types.Serving> {
    checkKeys(options, ['signal']);
    const registrar = new Registrar(this.#session.agents, this.#session.logger, service);
    return this.#run(options, async (signal) => {
      const first = await retry(1, signal, () => registrar.register(signal));
      const life = new Scope(this.#closing.signal);
      const running = this.#track(registrar.run(first, life.signal).finally(life.unlink));
      const close = (): Promise<void> => {
        life.abort();
        return running.finally(keepAlive());
      };
      return { id: first.id, close };
    });
  }

  /**
   * The service's instances that are not critical. An empty list means that an agent with a
   * majority knows of none. If no agent answers for about 5 s, it throws an `UnavailableError`.
   */
  async lookup(name: string, options: CallOptions = {}): Promise<Instance[]> {
    checkServiceName(name);
    checkKeys(options, ['signal']);
    return this.#run(options, (signal) => this.#lookups.lookUp(name, signal));
  }

  /**
   * Yields the service's instances that are not critical, at once and after changes.
   *
   * Like every watch, it skips states if the loop is slow, and may repeat the latest after it has
   * reconnected. It waits out an outage, and logs that. The loop ends after an abort or `close`.
   */
  watchService(name: string, options: CallOptions = {}): AsyncGenerator<Instance[], void> {
    return this.#watch({ type: 'service', name }, watches.decodeService, options);
  }

  /** Yields the group's leader, or `null` while there is none. It never goes back. */
  watchLeader(group: string, options: CallOptions = {}): AsyncGenerator<Member | null, void> {
    const request = { type: 'group', name: group, since: watches.UNKNOWN_VIEW };
    return this.#watch(request, watches.leaderDecoder(), options);
  }

  /** Yields the group's shard map. It never goes back. */
  watchShards(group: string, options: CallOptions = {}): AsyncGenerator<types.ShardMap, void> {
    return this.#watch({ type: 'shards', name: group }, watches.decodeShardMap, options);
  }

  /**
   * Stops all calls and services, and waits until their work has ended. It then waits up to five
   * seconds for the releases. Do not await it in a work, for which it would wait forever.
   */
  close(): Promise<void> {
    this.#closing.abort(new ClosedError('the client is being closed'));
    return (this.#closed ??= Promise.allSettled(this.#jobs)
      .then(() => this.#session.close())
      .finally(keepAlive()));
  }

  #hold<T, R>(
    kind: Parameters<typeof termsOf>[0],
    group: string,
    rest: OptionsAndWork<types.LeaseOptions, T>,
    run: (job: Job, work: Work<T>) => Promise<R>,
    count?: number,
  ): Promise<R> {
    const [options = {}, work] = rest.length === 1 ? [{}, rest[0]] : rest;
    if (typeof work !== 'function') refuse('the last argument', work, 'the function that works');
    const terms = termsOf(kind, group, options, count);
    // Otherwise the work would run in the AsyncLocalStorage context of whichever call began a batch.
    const bound = AsyncResource.bind(work);
    return this.#run(options, (signal) => run({ session: this.#session, terms, signal }, bound));
  }

  #run<T>({ signal }: CallOptions, job: (signal: AbortSignal) => Promise<T>): Promise<T> {
    // This is not the signal's reason, so a work that throws it counts as failed.
    if (this.#closing.signal.aborted) throw new ClosedError('the client is closed');
    const scope = new Scope(signal, this.#closing.signal);
    return this.#track(job(scope.signal).finally(scope.unlink).finally(keepAlive()));
  }

  #track<T>(job: Promise<T>): Promise<T> {
    this.#jobs.add(job);
    return job.finally(() => this.#jobs.delete(job));
  }

  async *#watch<T>(
    request: Watch['request'],
    decode: watches.Decoder<T>,
    options: CallOptions,
  ): AsyncGenerator<T, void> {
    if (request.type === 'service') checkServiceName(request.name);
    else checkGroupName(request.name);
    checkKeys(options, ['signal']);
    const scope = new Scope(options.signal, this.#closing.signal);
    const letExit = keepAlive();
    try {
      yield* watches.follow(this.#session.feed, request, decode, scope.signal);
    } finally {
      scope.unlink();
      letExit();
    }
  }
}
