// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Agent, Pool } from './agent.js';
import { REQUEST_BYTES_MAX } from './checks.js';
import { Failure } from './failure.js';
import type { Hold } from './hold.js';
import type { Answer, AnswerOrError, Call } from './hold_state.js';
import type { Session } from './session.js';
import { readClock } from './time.js';

const CALLS_MAX = 256;
/** Spares the bell for a lock that is free and soon released. */
const BELL_DELAY_MS = 100;

interface Entry {
  hold: Hold;
  call: Call;
  text: string;
}

interface Reply {
  answers: AnswerOrError[];
  offer?: { id: string };
  unknown_bell?: true;
}

/**
 * Sends the calls of many holds over one connection. Calls that arrive while a request is open
 * share the next one.
 */
export class Lane {
  readonly #queue: Hold[] = [];
  #isRunning = false;

  constructor(
    private readonly session: Session,
    private readonly pool: Pool,
  ) {}

  enqueue(hold: Hold): void {
    this.#queue.push(hold);
    if (this.#isRunning) return;
    this.#isRunning = true;
    setImmediate(() => void this.#run());
  }

  async #run(): Promise<void> {
    while (this.#queue[0] && !this.session.signal.aborted) {
      const agent = this.session.agents.pick(this.#queue[0].state.tried);
      const sent = readClock();
      const batch = this.#collect(agent);
      if (batch.length === 0) continue;
      const results = await this.#exchange(agent, batch);
      if (results.some(([, result]) => result instanceof Failure && !result.isFinal)) {
        this.session.agents.leave(agent);
      }
      if (results.some(([, result]) => result instanceof Failure && result.lacksMajority)) {
        agent.disconnect(this.pool);
      }
      for (const [{ hold, call }, result] of results) {
        if (result instanceof Failure) {
          hold.onFailure(call, result, sent);
          continue;
        }
        if ('grants' in result) {
          const isFreeLock = call.member && !hold.state.terms.hasShards && result.grants.length > 0;
          if (isFreeLock) setTimeout(() => this.#openBell(hold), BELL_DELAY_MS).unref();
          else this.session.feed.open();
        }
        hold.onAnswer(call, result, sent);
      }
    }
    this.#isRunning = false;
  }

  #openBell(hold: Hold): void {
    if (!hold.state.isEnding) this.session.feed.open();
  }

  /** Leaves the holds in the queue that do not fit, or that have just failed at this agent. */
  #collect(agent: Agent): Entry[] {
    const batch: Entry[] = [];
    const left: Hold[] = [];
    let size = 0;
    for (const hold of this.#queue.splice(0, CALLS_MAX)) {
      if (size > REQUEST_BYTES_MAX || hold.state.tried.has(agent.name)) {
        left.push(hold);
        continue;
      }
      const call = hold.takeCall(this.pool);
      if (call === undefined) continue;
      if (wantsWitness({ hold, call }) && this.session.witness.isAt(agent)) call.watch = true;
      const text = JSON.stringify(call);
      size += Buffer.byteLength(text) + 1;
      if (size > REQUEST_BYTES_MAX && batch.length > 0) left.push(hold);
      else batch.push({ hold, call, text });
    }
    this.#queue.unshift(...left);
    return batch;
  }

  async #exchange(agent: Agent, batch: Entry[]): Promise<[Entry, Answer | Failure][]> {
    const { feed, witness, signal, timeoutMs } = this.session;
    const [bell, witnessId] = [feed.bellAt(agent), witness.idAt(agent)];
    const field = (name: string, value: string | undefined): string =>
      value ? `"${name}":${JSON.stringify(value)},` : '';
    const beside = field('bell', bell) + field('witness', witnessId);
    const request = {
      pool: this.pool,
      method: 'POST',
      path: `/v1/leases?timeout=${timeoutMs}ms`,
      body: `{${beside}"calls":[${batch.map((entry) => entry.text).join()}]}`,
      timeoutMs: (timeoutMs * 9) / 8,
      signal,
    };
    try {
      return await agent.ask(request, (data) => {
        const reply = data as Reply;
        if (reply.unknown_bell) feed.onUnknown(bell);
        if (batch.some(wantsWitness) && reply.answers.some((answer) => 'grants' in answer)) {
          witness.onReply(agent, witnessId, reply.offer?.id);
        }
        return batch.map((entry, i) => [entry, resultOf(agent, reply.answers[i])]);
      });
    } catch (error) {
      const failure = error as Failure;
      const result =
        failure.code === 'invalid-value' ? Failure.tooOld(agent.name, '0.4.0') : failure;
      return batch.map((entry) => [entry, result]);
    }
  }
}

function wantsWitness({ hold, call }: Omit<Entry, 'text'>): boolean {
  return hold.state.terms.wantsWitness && !call.end;
}

/** Throws unless the answer is well-formed. */
function resultOf(agent: Agent, answer: AnswerOrError | undefined): Answer | Failure {
  if (answer === undefined) throw new Error('an answer is missing');
  if ('error' in answer) {
    const failure = Failure.of(agent.name, answer.status, answer.error);
    failure.isFinal = answer.status === 400 || answer.status === 409;
    return failure;
  }
  if ('ended' in answer) {
    return { ended: { reason: answer.ended.reason, message: answer.ended.message } };
  }
  const numbers = answer.grants.flatMap((grant) => [grant.shard, grant.token]);
  const hasNumbers = [answer.valid_ms, answer.again_ms, ...numbers].every(Number.isSafeInteger);
  if (answer.ticket && hasNumbers && answer.again_ms > 0) return answer;
  throw new Error('this is not the answer to a hold');
}
