// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { checkNumber } from './checks.js';

/** The shard that a key belongs to. Every rollcall client gives the same answer. */
export function shardOf(key: string | Uint8Array, count: number): number {
  checkNumber('count', count, 1);
  const times = (a: bigint, b: bigint): bigint => BigInt.asUintN(64, a * b);
  let hash = 0xcbf29ce484222325n;
  for (const byte of Buffer.from(key)) hash = times(hash ^ BigInt(byte), 0x100000001b3n);
  hash = times(hash ^ (hash >> 30n), 0xbf58476d1ce4e5b9n);
  hash = times(hash ^ (hash >> 27n), 0x94d049bb133111ebn);
  return Number((hash ^ (hash >> 31n)) % BigInt(count));
}
