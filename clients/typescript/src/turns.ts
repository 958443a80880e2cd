// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Locks, elections and workers, each made of one hold after another.
import { inspect } from 'node:util';
import { LostError } from './errors.js';
import { Hold } from './hold.js';
import type { HeldGrant } from './lease.js';
import type { Session } from './session.js';
import type { Terms } from './terms.js';
import { RETRY_MS, sleep } from './time.js';
import type { Work } from './types.js';

/** A shard whose work has ended by itself is started again after a pause that doubles. */
const SHARD_PAUSE_MIN_MS = 100;
const SHARD_PAUSE_MAX_MS = 30_000;

/** `isStop` means that the work has thrown only because it was told to stop. */
type Outcome<T> = { value: T } | { error: unknown; isStop: boolean };

/** One call of the client. */
export interface Job {
  session: Session;
  terms: Terms;
  signal: AbortSignal;
}

export async function lock<T>(job: Job, work: Work<T>): Promise<T> {
  const turn = await takeTurn(job, work);
  if (turn === undefined) throw job.signal.reason;
  if (turn.loss) {
    const hasFailed = 'error' in turn && !turn.isStop;
    throw new LostError(turn.loss.message, hasFailed ? { cause: turn.error } : {});
  }
  if ('error' in turn) throw turn.error;
  return turn.value;
}

export async function lead(job: Job, work: Work): Promise<void> {
  for (;;) {
    const began = performance.now();
    const turn = await takeTurn(job, work);
    const hasFailed = turn && 'error' in turn && !turn.isStop;
    if (!turn?.loss) {
      if (hasFailed) throw turn.error;
      return;
    }
    const failure = hasFailed ? `; the work has failed: ${inspect(turn.error)}` : '';
    job.session.logger.warn(`this process no longer leads: ${turn.loss.message}${failure}`);
    await sleep(began + RETRY_MS - performance.now(), job.signal);
  }
}

export async function runShards(job: Job, work: Work): Promise<void> {
  const { session, terms } = job;
  const pauses = new Map<number, { ms: number; end: number }>();
  let reportedLoss: LostError | undefined;
  const run = async (grant: HeldGrant): Promise<void> => {
    const { lease, shard } = grant;
    const pause = pauses.get(shard) ?? { ms: 0, end: 0 };
    await sleep(pause.end - performance.now(), lease.signal);
    const began = performance.now();
    const outcome = await attempt(grant, work);
    if (outcome && 'error' in outcome && !outcome.isStop) {
      const what = `the work on shard ${shard} of ${terms.group} has failed`;
      session.logger.warn(`${what}: ${inspect(outcome.error)}`);
    }
    const [now, loss] = [performance.now(), grant.loss()];
    if (loss && loss !== reportedLoss) {
      reportedLoss = loss;
      session.logger.warn(`this worker has lost shards: ${loss.message}`);
    }
    if (lease.signal.aborted) return;
    const doubled = now - began > SHARD_PAUSE_MAX_MS ? 0 : 2 * pause.ms;
    const ms = Math.min(Math.max(doubled, SHARD_PAUSE_MIN_MS), SHARD_PAUSE_MAX_MS);
    pauses.set(shard, { ms, end: now + ms });
  };
  await repeatHolds(job, run, () => false);
}

/** Joins until the work has run once. It gives nothing if the job is stopped before. */
async function takeTurn<T>(
  job: Job,
  work: Work<T>,
): Promise<(Outcome<T> & { loss: LostError | undefined }) | undefined> {
  let turn: (Outcome<T> & { loss: LostError | undefined }) | undefined;
  const run = async (grant: HeldGrant): Promise<void> => {
    const outcome = await attempt(grant, work);
    turn = outcome && { ...outcome, loss: grant.loss() };
  };
  const last = await repeatHolds(job, run, () => turn !== undefined);
  if (turn) turn.loss ??= last?.state.lossAtEnd;
  return turn;
}

/** Gives nothing if the work is told to stop before it has started. */
async function attempt<T>(grant: HeldGrant, work: Work<T>): Promise<Outcome<T> | undefined> {
  if (grant.lease.signal.aborted) return undefined;
  try {
    return { value: await work(grant.lease) };
  } catch (error) {
    return { error, isStop: grant.isStop(error) };
  }
}

/** Gives the hold after which it was enough, or nothing if the job is stopped before. */
async function repeatHolds(
  { session, terms, signal }: Job,
  run: (grant: HeldGrant) => Promise<void>,
  isEnough: () => boolean,
): Promise<Hold | undefined> {
  while (!signal.aborted) {
    const began = performance.now();
    const hold = new Hold(session, terms, signal, run);
    await hold.run();
    if (isEnough()) return hold;
    if (hold.state.verdict) throw hold.state.verdict;
    await sleep(began + RETRY_MS - performance.now(), signal);
  }
  return undefined;
}
