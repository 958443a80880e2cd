// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
export { Client } from './client.js';
export {
  AskedError,
  ClosedError,
  ConflictError,
  DeniedError,
  HeldError,
  InvalidError,
  LostError,
  RollcallError,
  TooOldError,
  UnavailableError,
} from './errors.js';
export type * from './types.js';
export { shardOf } from './shard_of.js';
