// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { X509Certificate } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';
import { InvalidError, messageOf } from './errors.js';
import type { ClientOptions } from './types.js';

const TOKEN_BYTES_MAX = 4 << 10;
const PEM_BYTES_MAX = 4 << 20;

/** Each gives the present value, read anew so that it can be rotated. */
export interface Credentials {
  token(): string;
  tls(): SecureContext | undefined;
}

export function loadCredentials(options: ClientOptions): Credentials {
  const { env } = process;
  const token = options.token || env.ROLLCALL_TOKEN || '';
  const ca = options.caFile || env.ROLLCALL_CA_FILE;
  const cert = options.certFile || env.ROLLCALL_CERT_FILE;
  const key = options.certKeyFile || env.ROLLCALL_CERT_KEY_FILE;
  const files = JSON.stringify({ caFile: ca, certFile: cert, certKeyFile: key });
  return {
    token: lastGood('the API token', () => readToken(token)),
    tls: lastGood(`the TLS files ${files}`, () => readTls(ca, cert, key)),
  };
}

/** Throws if the first reading fails. While a later one does, the last good value stays. */
function lastGood<T>(what: string, read: () => T): () => T {
  let value: T;
  try {
    value = read();
  } catch (error) {
    throw new InvalidError(`cannot use ${what}: ${messageOf(error)}`);
  }
  return () => {
    try {
      return (value = read());
    } catch {
      return value;
    }
  };
}

function readToken(source: string): string {
  const file = source.startsWith('@') ? source.slice(1) : undefined;
  const line = file === undefined ? source : readHead(file, TOKEN_BYTES_MAX + 1).split('\n')[0];
  const token = line?.trim() ?? '';
  if (source === '' || (/^[!-~]+$/.test(token) && token.length <= TOKEN_BYTES_MAX)) return token;
  throw new Error(
    `${file ? `the first line of ${file}` : 'it'} must be one word of ASCII characters`,
  );
}

function readTls(...files: (string | undefined)[]): SecureContext | undefined {
  if (!files.some(Boolean)) return undefined;
  const [ca, cert, key] = files.map((file) => (file ? readHead(file, PEM_BYTES_MAX) : undefined));
  if ((cert === undefined) !== (key === undefined)) {
    throw new Error('a client certificate and its key go together');
  }
  if (key === '') throw new Error('the key is empty');
  // Node would take an empty file for none, and trust its own authorities.
  for (const pem of [ca, cert]) if (pem !== undefined) new X509Certificate(pem);
  return createSecureContext({ ca, cert, key });
}

function readHead(file: string, bytes: number): string {
  const descriptor = openSync(file, 'r');
  try {
    const buffer = Buffer.allocUnsafe(bytes);
    return buffer.toString('utf8', 0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}
