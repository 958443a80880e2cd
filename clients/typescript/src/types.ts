// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/** How to reach the agents. What is missing is taken from the environment. */
export interface ClientOptions {
  /**
   * Tried in this order. Each is `HOST:PORT`, `https://HOST:PORT` or `unix:PATH`. The default is
   * `ROLLCALL_HTTP`, separated by commas, or else `127.0.0.1:7480`.
   */
  agents?: readonly string[];
  /** The API token, or `@` and a file that holds it. The default is `ROLLCALL_TOKEN`. */
  token?: string;
  /** Replaces Node's certificate authorities. The default is `ROLLCALL_CA_FILE`. */
  caFile?: string;
  /** A client certificate in PEM. The default is `ROLLCALL_CERT_FILE`. */
  certFile?: string;
  /** Its key. The default is `ROLLCALL_CERT_KEY_FILE`. */
  certKeyFile?: string;
  /** Gets a warning for each error that the client waits out. The default is `console`. */
  logger?: { warn(message: string): void };
}

export interface CallOptions {
  /** Stops the call, and any work that it runs. */
  signal?: AbortSignal | undefined;
}

export interface LeaseOptions extends CallOptions {
  /** How long a lease lasts without a renewal: 1 s to 24 h, and 10 s by default. */
  ttlMs?: number;
  /** Tells those who watch the leader or the shards where to reach this process. */
  address?: string;
  /** Labels that those who watch the leader or the shards can see. */
  meta?: Readonly<Record<string, string>>;
  /**
   * No work goes on after this process has died, neither in a child nor in a database. The first
   * agent, if it is a `unix:PATH` on Linux, then ends the lease as soon as the process dies. The
   * default is true only in process 1 of a container, whose children die with it.
   */
  endsWithProcess?: boolean;
}

export interface LockOptions extends LeaseOptions {
  /** Lets this many work at once, as in a semaphore. All processes must give the same limit. */
  limit?: number;
}

export interface TryLockOptions extends LockOptions {
  /** How long to wait for a turn, by default not at all. It does not limit the work. */
  waitMs?: number;
}

export interface ShardOptions extends LeaseOptions {
  /** How long shards stay where they are after a worker has joined or left: 10 s by default. */
  balanceAfterMs?: number;
  /** A worker that releases no shard for this long after it is asked loses all: 30 s by default. */
  handOverTimeMs?: number;
}

/** The right to work: one turn of a leader, one acquisition of a lock, or one shard. */
export interface Lease {
  /** The fencing token, which grows with each new holder. Send it with every write. */
  readonly token: number;
  /** The number of the shard, which is 0 for a leader or a lock. */
  readonly shard: number;
  /**
   * Aborted when the work should return. Its reason is a `LostError`, an `AskedError`, a
   * `ClosedError`, or the reason of the caller's signal.
   */
  readonly signal: AbortSignal;
  /**
   * Whether the agent would end the lease at once if this process died now. That begins a moment
   * after the first lease; see the option `endsWithProcess`.
   */
  readonly watched: boolean;
  /**
   * Throws a `LostError` once another process may be doing this work. Call it before each step.
   * It reads the clock, so it is also right just after a pause or a blocked event loop.
   */
  check(): void;
  /**
   * Replaces the meta that others see, and waits until that is committed. For a shard, that is the
   * meta of its worker. A later turn begins with the option `meta` again.
   *
   * It throws a `LostError` if the lease is over, and a `TooOldError` unless all agents have 0.5.0.
   * After an `UnavailableError`, the change may still take effect. Await it before the next change.
   */
  setMeta(meta: Readonly<Record<string, string>>): Promise<void>;
}

/**
 * What a process does while it has a lease. The lease is released when its promise is settled,
 * so it must await everything that it starts.
 */
export type Work<T = unknown> = (lease: Lease) => T | PromiseLike<T>;

/** A process in a group, with the `address` of its options and its latest meta. */
export interface Member {
  readonly id: string;
  readonly address: string;
  readonly meta: Readonly<Record<string, string>>;
}

export interface ShardMap {
  /** Grows with each change of the group. */
  readonly view: number;
  /** By shard, and `null` while nobody owns it. It is empty until a worker has joined. */
  readonly owners: readonly (Member | null)[];
  /** The worker that owns the key's shard. */
  ownerOf(key: string | Uint8Array): Member | null;
}

/** A server in this process. */
export interface Service {
  name: string;
  /** The agent offers the instance only while this port accepts connections. */
  port?: number;
  /** Tells the instances at one agent apart. The default is `NAME-PORT`. */
  id?: string;
  /** A host name or an IP address. The default is the agent's. */
  address?: string;
  tags?: readonly string[];
  meta?: Readonly<Record<string, string>>;
  /** The instance's share of the traffic, by default 1. */
  weight?: number;
  /** Replaces the check of the port. It is a URL, such as `http:///healthz`. */
  check?: string;
  /** Set it to `false` for a port that is not TCP. */
  checkPort?: boolean;
  /** How long the instance stays if this process is paused or cut off: 10 s by default. */
  ttlMs?: number;
}

/** A registered instance of a service. It does not keep the process alive. */
export interface Serving {
  /** By this id, an operator can drain it. */
  readonly id: string;
  /** Deregisters it. */
  close(): Promise<void>;
}

/** One server of a service. */
export interface Instance {
  readonly id: string;
  /** A host name or an IP address. */
  readonly address: string;
  readonly port: number;
  /** Both together, as in a URL. */
  readonly hostPort: string;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly health: 'passing' | 'warning';
  /** The name of its agent. */
  readonly member: string;
  readonly weight: number;
}
