// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { RollcallError } from './errors.js';
import type { ClientOptions } from './types.js';

const REPEAT_AFTER_MS = 30_000;

/** Reports the errors that no call throws. */
export class Logger {
  readonly #warnedAt = new Map<string, number>();

  constructor(private readonly out: ClientOptions['logger'] = console) {}

  warn(message: string): void {
    try {
      this.out?.warn(`rollcall: ${message}`);
    } catch {
      // A broken log must not stop the renewals.
    }
  }

  /** Skips a topic that was logged a moment ago with the same kind, so it must be a constant. */
  warnRarely(topic: string, details: string, kind?: typeof RollcallError): void {
    const [now, key] = [performance.now(), `${topic} ${kind?.name ?? ''}`];
    if (now - (this.#warnedAt.get(key) ?? -Infinity) < REPEAT_AFTER_MS) return;
    this.#warnedAt.set(key, now);
    this.warn(`${topic}: ${details}`);
  }
}
