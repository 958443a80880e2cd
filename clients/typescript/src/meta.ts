// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Changes the meta of a hold, in a request of its own.
import type { Agent } from './agent.js';
import { retry } from './agents.js';
import { checkBody, checkMeta } from './checks.js';
import { DeniedError, type LostError, UnavailableError } from './errors.js';
import { type ErrorDetail, Failure } from './failure.js';
import type { Session } from './session.js';

/** How long one agent may take to commit the change. */
const TIMEOUT_MS = 3000;

interface Reply {
  answers: [{ position: unknown } | { status: number; error: ErrorDetail }];
}

/** `loss` says why the lease is lost, and `onGone` hears that the cluster has ended it. */
export async function setMeta(
  { agents, signal }: Session,
  call: { group: string; id: string; ticket: string | undefined; meta: unknown },
  { loss, onGone }: { loss: () => LostError | undefined; onGone: (message: string) => void },
): Promise<void> {
  checkMeta(call.meta);
  const body = checkBody('meta', { calls: [{ action: 'set_meta', ...call }] });
  await retry(agents.count, signal, async (tried) => {
    if (loss()) return;
    // Renewals choose the client's agent, so that a refused change cannot disturb them.
    const failure = await attempt(agents.peek(tried), body, signal);
    if (failure?.code === 'unknown-member') onGone(failure.message);
    if (failure) throw failure;
  }).finally(() => {
    const reason = loss();
    if (reason) throw reason;
  });
}

/**
 * Its failure is final unless the agent has certainly done nothing, because a late change could
 * overtake a later one.
 */
async function attempt(
  agent: Agent,
  body: string,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  const target = {
    pool: 'other',
    method: 'POST',
    path: `/v1/leases?timeout=${TIMEOUT_MS}ms`,
  } as const;
  const failure = await agent
    .ask({ ...target, body, timeoutMs: (TIMEOUT_MS * 9) / 8, signal }, (reply) => {
      const [answer] = (reply as Reply).answers;
      if ('error' in answer) return Failure.of(agent.name, answer.status, answer.error);
      if (answer.position) return undefined;
      throw new Error('this is not the answer to set_meta');
    })
    .catch((error: unknown) => {
      const whole = error as Failure;
      return whole.code === 'invalid-value' ? Failure.tooOld(agent.name, '0.5.0') : whole;
    });
  if (failure === undefined) return undefined;
  if (failure.lacksMajority) agent.disconnect(target.pool);
  const { isUnsent, kind, code } = failure;
  if (isUnsent || kind === DeniedError || code === 'no-quorum' || code === 'overloaded')
    return failure;
  if (kind === UnavailableError) failure.message += '; the meta may still change';
  failure.isFinal = failure.isRefusal = true;
  return failure;
}
