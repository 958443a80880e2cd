// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import {
  ConflictError,
  DeniedError,
  InvalidError,
  type RollcallError,
  TooOldError,
  UnavailableError,
} from './errors.js';

export const UNKNOWN_STREAM =
  "does not know this client's stream; it has restarted, or is behind a load balancer";

/** The refusal of a restored or recovered cluster, which offers its id. */
export const RELATED_CLUSTER = 'related-cluster';

export function isOtherCluster(code: string): boolean {
  return code === 'other-cluster' || code === RELATED_CLUSTER;
}

export interface ErrorDetail {
  code: string;
  message: string;
}

/** The outcome of one attempt at one agent. Users never see it, only the result of `toError`. */
export class Failure extends Error {
  kind: typeof RollcallError = UnavailableError;
  /** Of the agent's error, if there is one. */
  code = '';
  /** It is useless to ask this agent again. */
  isRefusal = false;
  /** It is useless to ask any agent. */
  isFinal = false;
  /** The request has had no effect, as without a connection. */
  isUnsent = false;

  constructor(
    readonly agent: string,
    message: string,
  ) {
    super(message);
  }

  /** Translates an error that the agent has sent. */
  static of(agent: string, status: number, { code, message }: ErrorDetail): Failure {
    const failure = new Failure(agent, `the agent at ${agent} says: ${message}`);
    failure.code = code;
    if (code === 'unknown-stream') failure.message = `the agent at ${agent} ${UNKNOWN_STREAM}`;
    failure.isUnsent = isOtherCluster(code);
    if (failure.isUnsent) return failure;
    if (status < 400 || status >= 500 || status === 408 || code === 'unknown-stream') {
      return failure;
    }
    if (code === 'unknown-path') return Failure.tooOld(agent, '0.4.0');
    if (status === 409 && message.startsWith('needs-upgrade:'))
      return failure.asRefusal(TooOldError);
    if (status !== 401 && status !== 403) {
      return failure.asRefusal(status === 409 ? ConflictError : InvalidError);
    }
    failure.message += ' (the API token comes from the option token or ROLLCALL_TOKEN)';
    return failure.asRefusal(DeniedError);
  }

  static tooOld(agent: string, version: string): Failure {
    const message = `the agent at ${agent} is too old; upgrade it to ${version} or later`;
    return new Failure(agent, message).asRefusal(TooOldError);
  }

  get lacksMajority(): boolean {
    return this.code === 'no-quorum' || this.code === 'timeout';
  }

  asRefusal(kind: typeof RollcallError): this {
    this.kind = kind;
    this.isRefusal = true;
    return this;
  }

  toError(): RollcallError {
    return new this.kind(this.message);
  }
}

/** The failures of one operation since its last success, each at another agent. */
export class Attempts {
  #round: Failure[] = [];

  constructor(private readonly agentCount: number) {}

  /** Only one agent is left to try. */
  get isLast(): boolean {
    return this.#round.length + 1 === this.agentCount;
  }

  has(agent: string): boolean {
    return this.#round.some((failure) => failure.agent === agent);
  }

  clear(): void {
    this.#round = [];
  }

  /** Once no agent is left to try, it starts a new round, and returns the sum of the last. */
  add(failure: Failure): Failure | undefined {
    const round = this.#round;
    if (round.push(failure) < this.agentCount && !failure.isFinal) return undefined;
    this.clear();
    if (failure.isFinal) return failure;
    const sum = new Failure('', round.map((one) => one.message).join('; '));
    if (!round.every((one) => one.isRefusal)) return sum;
    return sum.asRefusal(round.find((one) => one.kind !== sum.kind)?.kind ?? sum.kind);
  }
}
