// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Fresh } from './api';
import { duration } from './format';
import type { Polled } from './parts';

/** The agent calls itself stale from this age on (docs/guarantees.md). */
const staleMsMin = 3000;

/** Why an answer about groups cannot be trusted. Empty if it can, or has not arrived yet. */
export function doubtAbout({ answer, trouble }: Polled<Fresh>): string {
  if (trouble) return `The groups cannot be ${answer ? 'refreshed' : 'read'}: ${trouble}`;
  if (!answer) return '';
  if (answer.stale_ms === null)
    return 'This agent has not caught up with the cluster, so groups may be missing.';
  if (answer.stale_ms < staleMsMin) return '';
  return `This agent has been out of touch for ${duration(answer.stale_ms)}, so its groups may be out of date.`;
}

export function Doubt({ text }: { text: string }) {
  if (!text) return null;
  return (
    <p class="doubt" role="alert">
      {text}
    </p>
  );
}
