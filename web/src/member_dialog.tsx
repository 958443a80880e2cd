// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { ask, type Member } from './api';
import { Dialog } from './dialog';
import { age, clockTime, dayOf, duration, milliseconds } from './format';
import { linesOf } from './history';
import { Lines } from './history_panel';
import { Mark, stateNames } from './mark';
import type { Model } from './model';
import { linkToAgent } from './route';

const linesMax = 12;

export function MemberDialog({
  model,
  member,
  onClose,
}: {
  model: Model;
  member: Member;
  onClose: () => void;
}) {
  const tags = Object.entries(member.tags);
  const lines = linesOf(
    model.events,
    (event) => event.member.name === member.name && event.type.startsWith('member-'),
    linesMax,
  );
  return (
    <Dialog
      title={
        <>
          <Mark state={member.state} /> {member.name}
        </>
      }
      onClose={onClose}
    >
      <dl class="details">
        <dt>State</dt>
        <dd>
          {stateNames[member.state]} for {duration(age(member.since))}, since {dayOf(member.since)},{' '}
          {clockTime(member.since)}
        </dd>
        <dt>Address</dt>
        <dd class="code">{member.address}</dd>
        <dt>Round trip</dt>
        <dd>
          {member.rtt_ms === null ? 'not measured by this agent yet' : milliseconds(member.rtt_ms)}
        </dd>
        <dt>Version</dt>
        <dd>{member.version || 'not told'}</dd>
        <dt>Life</dt>
        <dd class="code">
          {member.id}, incarnation {member.incarnation}
        </dd>
        {model.status?.agreement?.engine !== 'off' && (
          <>
            <dt>Groups</dt>
            <dd>
              <a href={linkToAgent(member.name)} onClick={onClose}>
                Show what this agent holds
              </a>
            </dd>
          </>
        )}
        {tags.length > 0 && (
          <>
            <dt>Tags</dt>
            <dd class="code">
              {tags.map(([key, value]) => (
                <div key={key}>
                  {key}={value}
                </div>
              ))}
            </dd>
          </>
        )}
      </dl>
      {lines.length > 0 && <h3>Recent events</h3>}
      <Lines lines={lines} />
      {(member.state === 'failed' || member.state === 'suspect') && model.role === 'operate' && (
        <ForceLeave member={member} />
      )}
    </Dialog>
  );
}

/** For a member that will not come back. */
function ForceLeave({ member }: { member: Member }) {
  const [step, setStep] = useState<'idle' | 'sure' | 'asking'>('idle');
  const [trouble, setTrouble] = useState('');
  const go = async () => {
    setStep('asking');
    try {
      await ask(`/v1/members/${encodeURIComponent(member.name)}/force-leave`, { method: 'POST' });
    } catch (error) {
      setTrouble(error instanceof Error ? error.message : String(error));
    }
    setStep('idle');
  };
  return (
    <div class="actions">
      {step === 'idle' && <button onClick={() => setStep('sure')}>Force leave…</button>}
      {step !== 'idle' && (
        <>
          <span>All members will list {member.name} as one that left.</span>
          <button class="danger" disabled={step === 'asking'} onClick={go}>
            Force leave
          </button>
          <button onClick={() => setStep('idle')}>Cancel</button>
        </>
      )}
      {trouble && (
        <p class="trouble" role="alert">
          {trouble}
        </p>
      )}
    </div>
  );
}
