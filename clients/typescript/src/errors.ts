// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/** The base of all errors of this package. */
export class RollcallError extends Error {
  override name = this.constructor.name;
}

/** An agent has answered that others hold the lock. */
export class HeldError extends RollcallError {}

/** No agent could be asked. The lock may well be free. */
export class UnavailableError extends RollcallError {}

/** A lease has ended, so another process may be doing its work. */
export class LostError extends RollcallError {}

/** Another worker should get this shard. The lease stays valid until the work returns. */
export class AskedError extends RollcallError {}

/** A name or an option is not allowed. */
export class InvalidError extends RollcallError {}

/** The API token or a certificate is refused. */
export class DeniedError extends RollcallError {}

/**
 * The group has plain members, another limit or another number of shards, a service's id is taken,
 * or the cluster is at one of its limits.
 */
export class ConflictError extends RollcallError {}

/** The agents must be upgraded. The message names the version. */
export class TooOldError extends RollcallError {}

/** The client is closed. */
export class ClosedError extends RollcallError {}

export function messageOf(error: unknown): string {
  // Node reports a host with several addresses as an AggregateError without a message.
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(', ');
  return error instanceof Error ? error.message.trim() : String(error);
}
