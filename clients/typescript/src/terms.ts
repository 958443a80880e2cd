// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { checkBody, checkGroupName, checkKeys, checkNumber, checkTtl, refuse } from './checks.js';
import type { ShardOptions, TryLockOptions } from './types.js';

const COMMON = ['signal', 'ttlMs', 'address', 'meta', 'endsWithProcess'];
const OPTIONS = {
  lock: [...COMMON, 'limit'],
  try: [...COMMON, 'limit', 'waitMs'],
  shards: [...COMMON, 'balanceAfterMs', 'handOverTimeMs'],
};

/** What all holds of one call have in common. */
export interface Terms {
  readonly group: string;
  readonly ttlMs: number;
  readonly hasShards: boolean;
  readonly wantsWitness: boolean;
  /** The field of that name in a join. */
  readonly member: unknown;
  /** The monotonic time from which an attempt without a grant is the last. */
  readonly giveUpAt: number;
  /** An agent has given one of the holds a ticket. */
  wasAccepted?: boolean;
}

export function termsOf(
  kind: keyof typeof OPTIONS,
  group: string,
  options: TryLockOptions & ShardOptions,
  count: number | undefined,
): Terms {
  checkGroupName(group);
  checkKeys(options, OPTIONS[kind]);
  const { address, meta, limit = 1, waitMs = 0 } = options;
  const wantsWitness = options.endsWithProcess ?? process.pid === 1;
  if (typeof wantsWitness !== 'boolean') refuse('endsWithProcess', wantsWitness, 'true or false');
  const [ttlMs, hasShards] = [checkTtl(options.ttlMs), kind === 'shards'];
  const duration = (field: 'balanceAfterMs' | 'handOverTimeMs'): string | undefined =>
    options[field] === undefined ? undefined : `${checkNumber(field, options[field], 0)}ms`;
  const member = {
    ttl: `${ttlMs}ms`,
    limit: hasShards ? undefined : checkNumber('limit', limit, 1),
    shards: hasShards ? checkNumber('count', count, 1) : undefined,
    balance_after: duration('balanceAfterMs'),
    hand_over_time: duration('handOverTimeMs'),
    address,
    meta,
  };
  const wait = kind === 'try' && waitMs !== Infinity ? checkNumber('waitMs', waitMs, 0) : Infinity;
  const copy: unknown = JSON.parse(checkBody('address and meta', member));
  return {
    group,
    ttlMs,
    hasShards,
    wantsWitness,
    member: copy,
    giveUpAt: performance.now() + wait,
  };
}
