// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Loss, Status } from './api';
import { count, duration } from './format';
import { Since } from './group_members';
import { GroupName } from './group_name';
import { originOf } from './group_row';
import { Mark } from './mark';
import { linkToGroup } from './route';

const reasons: Record<string, string> = {
  'not-renewed': 'not renewed',
  'process-ended': 'process ended',
  'check-failed': 'check failed',
  removed: 'removed by an operator',
  drained: 'drained by an operator',
};

export const reasonText = (reason: string): string => reasons[reason] ?? reason;
export const isPlanned = (reason: string): boolean => reason === 'removed' || reason === 'drained';

export function Losses({ status }: { status: Status }) {
  const { leases_lost, recent_losses = [] } = status.agreement ?? {};
  if (!leases_lost) return null;
  const counts = Object.entries(leases_lost).filter(([, number]) => number > 0);
  return (
    <section class="panel" aria-labelledby="losses-title">
      <div class="panel-head">
        <h2 id="losses-title">Lost leases</h2>
        <span class="soft" title="Since this agent started">
          in the last {duration(status.uptime_s * 1000)}
        </span>
      </div>
      {counts.length === 0 && <p class="soft">This agent has seen none.</p>}
      <ul class="loss-counts">
        {counts.map(([reason, number]) => (
          <li key={reason} class={isPlanned(reason) ? 'soft' : ''}>
            <b>{count(number)}</b> {reasonText(reason)}
          </li>
        ))}
      </ul>
      {recent_losses.length > 0 && (
        <ol class="losses" tabIndex={0} aria-label="The latest, newest first">
          {recent_losses.map((loss, at) => (
            <LossLine key={at} loss={loss} />
          ))}
        </ol>
      )}
    </section>
  );
}

function LossLine({ loss }: { loss: Loss }) {
  return (
    <li>
      <Mark state={isPlanned(loss.reason) ? 'left' : 'suspect'} />
      <span>
        <a class="name" href={linkToGroup(loss.group)}>
          <GroupName name={loss.group} />
        </a>
        <span class="line">
          {reasonText(loss.reason)}, <Since time={loss.time} /> ago
        </span>
        <span class="soft line">
          <span class="code">{loss.id}</span> {originOf(loss)}
        </span>
      </span>
    </li>
  );
}
