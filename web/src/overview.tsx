// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { Member } from './api';
import { Detector } from './detector';
import { compareNames, count, milliseconds, plural } from './format';
import { History } from './history_panel';
import { cardsMax, Members } from './members';
import type { Model } from './model';
import { liveMembers, medianOf, RoundTrips, roundTripsOf } from './round_trips';
import { Trouble } from './trouble';
import { Work } from './work';

export function Overview({ model, onOpen }: { model: Model; onOpen: (member: Member) => void }) {
  // Beside each other where the members leave room.
  const isSmall = model.members.size <= cardsMax;
  const agreement = model.status?.agreement;
  const more = (
    <div class="more-panels">
      <RoundTrips model={model} onOpen={onOpen} />
      <Detector model={model} />
    </div>
  );
  return (
    <div class="overview">
      <section class="verdict" aria-label="How the cluster is">
        <Verdict model={model} />
        <Facts model={model} />
      </section>
      <div class="columns">
        <div class="column">
          <Trouble model={model} onOpen={onOpen} />
          {agreement && agreement.engine !== 'off' && <Work agreement={agreement} />}
          <Members model={model} onOpen={onOpen} />
          {isSmall && more}
        </div>
        <div class="column">
          <History model={model} onOpen={onOpen} />
          {!isSmall && more}
        </div>
      </div>
    </div>
  );
}

function Verdict({ model }: { model: Model }) {
  const counts = { alive: 0, suspect: 0, failed: 0, left: 0 };
  for (const member of model.members.values()) counts[member.state]++;
  const all = counts.alive + counts.suspect + counts.failed;
  const parts = [];
  if (counts.failed)
    parts.push(
      <span class="failed" key="failed">
        {count(counts.failed)} failed
      </span>,
    );
  if (counts.suspect)
    parts.push(
      <span class="suspect" key="suspect">
        {count(counts.suspect)} suspected
      </span>,
    );
  if (parts.length === 0) {
    return (
      <h1 aria-live="polite">
        {all === 1 ? 'The only member is alive' : `All ${plural(all, 'member')} are alive`}
      </h1>
    );
  }
  return (
    <h1 aria-live="polite">
      {parts[0]}
      {parts[1] && ', '}
      {parts[1]} <span class="of">of {plural(all, 'member')}</span>
    </h1>
  );
}

function Facts({ model }: { model: Model }) {
  const { status, protocol } = model;
  const agreement = status?.agreement;
  // Without a majority nobody knows whether it still leads.
  const leader = agreement?.trouble ? null : model.leader;
  const voters = agreement?.voters ?? [];
  const live = voters.filter((name) => model.members.get(name)?.state === 'alive').length;
  const versions = new Set(liveMembers(model).map((member) => member.version));
  return (
    <dl class="facts">
      {agreement && agreement.engine !== 'off' && (
        <Fact name="Leader" isBad={!leader}>
          {leader?.name ?? 'none'}
        </Fact>
      )}
      {leader && <Fact name="View">{count(leader.view)}</Fact>}
      {voters.length > 0 && (
        <Fact name="Voters" isBad={live < agreement!.voters_wanted} title={voters.join(', ')}>
          {live} of {agreement!.voters_wanted}
        </Fact>
      )}
      {protocol && <Fact name="Detector">{protocol.detector}</Fact>}
      <Fact name="Round trip" title={`Median, from ${model.self}`}>
        {milliseconds(medianOf(roundTripsOf(model)))}
      </Fact>
      {model.gone.size > 0 && (
        <Fact name="Short-lived, gone" title="rollcall members --all lists them">
          {count(model.gone.size)}
        </Fact>
      )}
      {versions.size > 1 && (
        <Fact name="Versions">{[...versions].sort(compareNames).join(', ')}</Fact>
      )}
    </dl>
  );
}

function Fact(props: {
  name: string;
  isBad?: boolean;
  title?: string;
  children: ComponentChildren;
}) {
  return (
    <div title={props.title}>
      <dt>{props.name}</dt>
      <dd class={props.isBad ? 'bad' : ''}>{props.children}</dd>
    </div>
  );
}
