// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// These refuse what the agent would not see, or what could spoil a request that others share.
import { inspect } from 'node:util';
import { InvalidError } from './errors.js';

export const DEFAULT_TTL_MS = 10_000;
/** Leaves room in 64 KiB for what stands beside the calls. */
export const REQUEST_BYTES_MAX = 60_000;
const GROUP_NAME_BYTES_MAX = 256;

export function refuse(field: string, found: unknown, allowed: string): never {
  const shown = inspect(found, { depth: 0, maxStringLength: 200, breakLength: Infinity });
  throw new InvalidError(`${field}: found ${shown}; allowed: ${allowed}`);
}

export function checkKeys(options: unknown, allowed: readonly string[]): void {
  if (typeof options !== 'object' || options === null) refuse('options', options, 'an object');
  for (const key of Object.keys(options)) {
    if (!allowed.includes(key)) refuse('options', key, allowed.join(', '));
  }
}

export function checkNumber(field: string, value: unknown, min: number, max = 2 ** 53 - 1): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max)
    return value;
  const range = `from ${min}` + (max < 2 ** 53 - 1 ? ` to ${max}` : '');
  return refuse(field, value, `a whole number ${range}`);
}

export function checkTtl(ttlMs = DEFAULT_TTL_MS): number {
  return checkNumber('ttlMs', ttlMs, 1000, 24 * 3_600_000);
}

/** It also refuses a lone surrogate, which has no form in UTF-8. */
export function checkGroupName(name: unknown): void {
  const isText = typeof name === 'string' && /^[^\p{Cc}\p{Surrogate}]+$/u.test(name);
  if (isText && Buffer.byteLength(name) <= GROUP_NAME_BYTES_MAX) return;
  refuse('name', name, '1 to 256 bytes of UTF-8 without control characters');
}

export function checkServiceName(name: unknown): void {
  if (typeof name === 'string' && /^[\w-][\w.-]{0,127}$/.test(name)) return;
  refuse('name', name, "1 to 128 letters, digits, '.', '_' or '-'");
}

/** JSON would show a Map as an empty object, and so erase the meta. */
export function checkMeta(meta: unknown): void {
  const isObject = Object.prototype.toString.call(meta) === '[object Object]';
  if (isObject && Object.values(meta as object).every((value) => typeof value === 'string')) return;
  refuse('meta', meta, 'an object whose values are strings');
}

/** Returns the value in JSON. */
export function checkBody(what: string, value: unknown): string {
  const text = JSON.stringify(value, (key, field: unknown) => {
    const words = typeof field === 'string' ? [key, field] : [key];
    const broken = words.find((word) => /\p{Surrogate}/u.test(word));
    return broken === undefined ? field : refuse(what, broken, 'well-formed Unicode');
  });
  const bytes = Buffer.byteLength(text);
  if (bytes <= REQUEST_BYTES_MAX) return text;
  throw new InvalidError(`${what}: ${bytes} bytes do not fit into a request`);
}
