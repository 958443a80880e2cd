// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Limit, State } from './api';
import { count } from './format';

/** As in `rollcall doctor`. */
const warningPercent = 80;

const percentOf = ({ used, limit }: Limit): number =>
  used >= limit ? 100 : Math.floor((100 * used) / limit);

export function stateOfLimit(limit: Limit): State {
  const percent = percentOf(limit);
  return percent === 100 ? 'failed' : percent >= warningPercent ? 'suspect' : 'alive';
}

/** "96,000 of 120,000 (80%)" */
export function usageText(limit: Limit): string {
  const isLargeSize = limit.name.endsWith('bytes') && limit.limit >= 2 ** 20;
  const amount = (value: number) =>
    count(isLargeSize ? Number((value / 2 ** 20).toFixed(1)) : value);
  return `${amount(limit.used)} of ${amount(limit.limit)}${isLargeSize ? ' MiB' : ''} (${percentOf(limit)}%)`;
}

/** Shows any limit that the agent reports, under its name in the metrics. */
export function Limits({ limits = [] }: { limits: Limit[] | undefined }) {
  if (limits.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="limits-title">
      <div class="panel-head">
        <h2 id="limits-title">Limits</h2>
      </div>
      <ul class="limits">
        {limits.map((limit) => (
          <li key={limit.name} class={stateOfLimit(limit)}>
            <span class="code">{limit.name}</span>
            <span class="usage">{usageText(limit)}</span>
            <span class="meter" aria-hidden="true">
              <i style={{ width: `${percentOf(limit)}%` }} />
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
