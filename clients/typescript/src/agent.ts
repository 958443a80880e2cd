// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import * as http from 'node:http';
import * as net from 'node:net';
import * as tls from 'node:tls';
import { refuse } from './checks.js';
import type { Credentials } from './credentials.js';
import { DeniedError, messageOf } from './errors.js';
import { type ErrorDetail, Failure, isOtherCluster, RELATED_CLUSTER } from './failure.js';
import { CLUSTER_HEADER, type OwnCluster } from './own_cluster.js';
import { onAbort } from './signals.js';
import { startTimeout } from './time.js';

/** Leaves room for 256 answers with 4,096 grants each. */
const ANSWER_LENGTH_MAX = 64 << 20;
/** Shorter than the agent's, so that no request meets a closing connection. */
const IDLE_MS = 30_000;
const LOOKUP_CONNECTIONS_MAX = 4;
const TIMED_OUT = 'timed out';
const ADDRESS_HINT = 'check that an agent runs there, and the option agents or ROLLCALL_HTTP';
const TCP_ADDRESS = /^(?:http(s?):\/\/)?(?:([\w.-]+)|\[([\da-fA-F:.]+)\])(?::(\d{1,5}))?\/?$/;

/** Stands for the comment that an agent sends after a second of silence. */
export const HEARTBEAT = ': heartbeat';

/** A set of connections. No request waits for one of another pool. */
export type Pool = 'joins' | 'releases' | 'renewals' | 'lookups' | 'other';

export interface Request {
  pool: Pool;
  method: string;
  path: string;
  body?: string;
  /** Covers the whole answer, or the first event of a stream. */
  timeoutMs: number;
  signal: AbortSignal;
  wantsHeartbeats?: boolean;
  /** Called in place of a stream's events once the client has an id that its agent has not seen. */
  onOutdated?: () => void;
}

/** Makes HTTP requests to one address. They reject with a Failure, and keep no process alive. */
export class Agent {
  readonly #target: { path: string } | { host: string; port: number; hasTls: boolean };
  readonly #pools = new Map<Pool, http.Agent>();

  /** `shared.hasReached` says whether any agent of this client has ever answered. */
  constructor(
    readonly name: string,
    private readonly shared: { credentials: Credentials; cluster: OwnCluster; hasReached: boolean },
  ) {
    const [, secure, host, ipv6, port = '7480'] = TCP_ADDRESS.exec(name) ?? [];
    const found = host ?? ipv6;
    if (/^unix:./.test(name)) this.#target = { path: name.slice('unix:'.length) };
    else if (found && +port >= 1 && +port <= 65535) {
      this.#target = { host: found, port: +port, hasTls: secure === 's' };
    } else refuse('agents', name, 'HOST:PORT, https://HOST:PORT or unix:PATH');
  }

  /** The path of its Unix socket, if it has one. */
  get socket(): string | undefined {
    return 'path' in this.#target ? this.#target.path : undefined;
  }

  /** Closes idle connections. Behind a load balancer, new ones may reach another agent. */
  disconnect(only?: Pool): void {
    for (const [name, pool] of this.#pools) {
      if (only !== undefined && name !== only) continue;
      for (const socket of Object.values(pool.freeSockets).flat()) socket?.destroy();
    }
  }

  /**
   * `decode` throws unless the answer is what an agent would send. `isStale` means that the agent
   * may be cut off from the cluster.
   */
  async ask<T>(request: Request, decode: (answer: unknown, isStale: boolean) => T): Promise<T> {
    const { response, finish } = await this.#send(request);
    const text = await this.#readAll(response).finally(finish);
    try {
      const answer = decode(JSON.parse(text), 'x-rollcall-stale' in response.headers);
      this.shared.hasReached = true;
      return answer;
    } catch {
      throw this.#stranger(200);
    }
  }

  /** Calls back for each server-sent event. The first must have the name `greeting`. */
  async follow(
    request: Request,
    greeting: string,
    onEvent: (name: string, data: unknown) => void,
  ): Promise<never> {
    const { response, finish, setTimeoutMs, servedAs } = await this.#send(request);
    let [rest, name, hasHeartbeats, hasBegun] = ['', '', false, false];
    try {
      for await (const chunk of response as AsyncIterable<string>) {
        if (request.onOutdated && servedAs !== this.shared.cluster.id) {
          request.onOutdated();
          break;
        }
        const lines = chunk.split('\n');
        lines[0] = rest + (lines[0] ?? '');
        rest = lines.pop() ?? '';
        if (rest.length > ANSWER_LENGTH_MAX) throw new Error('a line is too long');
        for (const line of lines) {
          if (line === HEARTBEAT) onEvent(HEARTBEAT, undefined);
          else if (line.startsWith(HEARTBEAT)) hasHeartbeats = true;
          else if (line.startsWith('event: ')) name = line.slice('event: '.length);
          else if (line.startsWith('data: ')) {
            if (!hasBegun && name !== greeting) throw this.#stranger(200);
            hasBegun = this.shared.hasReached = true;
            onEvent(name, JSON.parse(line.slice('data: '.length)));
          }
        }
        if (hasBegun) setTimeoutMs(hasHeartbeats ? request.timeoutMs : undefined);
      }
      throw hasBegun ? new Error('the stream has ended') : this.#stranger(200);
    } catch (error) {
      throw error instanceof Failure ? error : this.#broken(error);
    } finally {
      finish();
    }
  }

  /** Gives an answer with the status 200. Call `finish` after reading it. */
  async #send(request: Request): Promise<{
    response: http.IncomingMessage;
    finish: () => void;
    setTimeoutMs: (ms: number | undefined) => void;
    /** The id of the cluster under which the agent has served the request. */
    servedAs: string;
  }> {
    const { cluster } = this.shared;
    const exchange = cluster.begin(this.name);
    const outgoing = this.#start(request, exchange.sent);
    let response: http.IncomingMessage | undefined;
    const destroy = (why: string): unknown => (response ?? outgoing).destroy(new Error(why));
    let cancelTimeout: (() => void) | undefined;
    const setTimeoutMs = (ms: number | undefined): void => {
      cancelTimeout?.();
      if (ms !== undefined) cancelTimeout = startTimeout(ms, () => destroy(TIMED_OUT));
    };
    const unlink = onAbort(request.signal, () => destroy(messageOf(request.signal.reason)));
    const finish = (): void => {
      setTimeoutMs(undefined);
      unlink();
    };
    setTimeoutMs(request.timeoutMs);
    try {
      response = await this.#responseTo(outgoing);
      const [status, told] = [
        response.statusCode ?? 0,
        String(response.headers[CLUSTER_HEADER] ?? ''),
      ];
      if (!cluster.accepts(exchange, status, told)) {
        response.destroy();
        throw new Failure(this.name, `the agent at ${this.name} belongs to another cluster`);
      }
      if (status === 200)
        return { response, finish, setTimeoutMs, servedAs: told || exchange.sent };
      const refusal = this.#refusal(status, await this.#readAll(response));
      if (isOtherCluster(refusal.code)) {
        cluster.onRefusal(exchange, refusal.code === RELATED_CLUSTER ? told : '', refusal.message);
      }
      throw refusal;
    } catch (failure) {
      if (response === undefined) cluster.accepts(exchange, 0, '');
      finish();
      throw failure;
    }
  }

  #start(
    { pool, method, path, body = '', wantsHeartbeats }: Request,
    cluster: string,
  ): http.ClientRequest {
    const token = this.shared.credentials.token();
    const headers = {
      'Content-Length': Buffer.byteLength(body),
      ...(token && { Authorization: `Bearer ${token}` }),
      ...(cluster && { [CLUSTER_HEADER]: cluster }),
      ...(wantsHeartbeats && { 'X-Rollcall-Heartbeat': '1s' }),
    };
    const target = this.#target;
    const server = 'host' in target ? { host: target.host, port: target.port } : {};
    return http.request({ ...server, method, path, headers, agent: this.#pool(pool) }).end(body);
  }

  #pool(name: Pool): http.Agent {
    let pool = this.#pools.get(name);
    if (pool === undefined) {
      const maxSockets = name === 'lookups' ? LOOKUP_CONNECTIONS_MAX : Infinity;
      const idle = { keepAlive: true, timeout: IDLE_MS, maxFreeSockets: LOOKUP_CONNECTIONS_MAX };
      pool = new http.Agent({ ...idle, maxSockets });
      pool.createConnection = () => this.#connect();
      this.#pools.set(name, pool);
    }
    return pool;
  }

  #connect(): net.Socket {
    if ('path' in this.#target) return net.connect(this.#target);
    const { host, port, hasTls } = this.#target;
    if (!hasTls) return net.connect({ host, port, noDelay: true });
    const servername = net.isIP(host) ? undefined : host;
    const secureContext = this.shared.credentials.tls();
    return tls.connect({ host, port, servername, secureContext }).setNoDelay();
  }

  #responseTo(outgoing: http.ClientRequest): Promise<http.IncomingMessage> {
    // The TLS handshake lies between the first two.
    let [isAccepted, isConnected, isUntrusted] = [false, false, (): boolean => false];
    outgoing.once('socket', (socket) => {
      isConnected = !socket.unref().connecting && !socket.destroyed;
      if (!(socket instanceof tls.TLSSocket)) {
        if (!isConnected) socket.once('connect', () => (isConnected = true));
      } else if (!socket.authorized) {
        socket.once('connect', () => (isAccepted = true));
        socket.once('secureConnect', () => (isConnected = true));
        isUntrusted = () => Boolean(socket.authorizationError);
      }
    });
    return new Promise((resolve, reject) => {
      outgoing.once('response', (response) => resolve(response.setEncoding('utf8')));
      outgoing.on('error', (error: NodeJS.ErrnoException) => {
        const isDenied = isUntrusted() || /^ERR_SSL_.*ALERT/.test(error.code ?? '');
        if (isDenied) reject(this.#denied(error));
        else if (isConnected || (isAccepted && error.message === TIMED_OUT)) {
          reject(Object.assign(this.#broken(error), { isUnsent: !isConnected }));
        } else reject(this.#unreachable(error));
      });
    });
  }

  async #readAll(response: http.IncomingMessage): Promise<string> {
    let text = '';
    try {
      for await (const chunk of response as AsyncIterable<string>) {
        if ((text += chunk).length > ANSWER_LENGTH_MAX) throw new Error('the answer is too long');
      }
    } catch (error) {
      throw this.#broken(error);
    }
    return text;
  }

  #refusal(status: number, text: string): Failure {
    try {
      const { error } = JSON.parse(text) as { error: ErrorDetail };
      if (!error.code) return this.#stranger(status);
      this.shared.hasReached = true;
      return Failure.of(this.name, status, error);
    } catch {
      return this.#stranger(status);
    }
  }

  #denied(error: Error): Failure {
    const what = `TLS with the agent at ${this.name} has failed (${messageOf(error)})`;
    const failure = new Failure(this.name, `${what}; check the CA file and the client certificate`);
    return failure.asRefusal(DeniedError);
  }

  #unreachable(error: Error): Failure {
    const what = `cannot connect to ${this.name} (${messageOf(error)})`;
    const failure = new Failure(this.name, `${what}; ${ADDRESS_HINT}`);
    failure.isUnsent = true;
    // Until an agent has answered, a wrong address is likelier than an outage.
    failure.isRefusal = !this.shared.hasReached;
    return failure;
  }

  #broken(error: unknown): Failure {
    return new Failure(
      this.name,
      `the agent at ${this.name} does not answer (${messageOf(error)})`,
    );
  }

  /** For an answer that no agent would give. A proxy may give one with 5xx. */
  #stranger(status: number): Failure {
    const what = `the server at ${this.name} does not answer like an agent (status ${status})`;
    const failure = new Failure(this.name, `${what}; ${ADDRESS_HINT}`);
    failure.isRefusal = status < 500 && !this.shared.hasReached;
    return failure;
  }
}
