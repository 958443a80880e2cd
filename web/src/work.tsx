// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { Agreement, GroupLine, GroupList, State } from './api';
import { age, plural, since } from './format';
import { Doubt, doubtAbout } from './freshness';
import { GroupName } from './group_name';
import { faultsFirst, problems } from './group_row';
import { stateOfLimit, usageText } from './limits';
import { isPlanned, reasonText } from './losses';
import { Mark } from './mark';
import { useAnswer } from './parts';
import { linkToGroup } from './route';

/** More than are shown, so that the rest can be counted. */
const groupsAsked = 50;
const groupsShownMax = 4;
const lossesShownMax = 3;
const lossAgeMsMax = 3_600_000;

const faultOf = ({ problem }: GroupLine) => problem && problems[problem]?.state;

/** Faulty groups, leases lost lately, and limits nearly reached. Nothing if there are none. */
export function Work({ agreement }: { agreement: Agreement }) {
  const polled = useAnswer<GroupList>(`/v1/groups?order=problems&limit=${groupsAsked}`);
  const doubt = doubtAbout(polled);
  const { groups = [], total = 0 } = polled.answer ?? {};
  const faulty = faultsFirst(groups.filter(faultOf));
  const isCut = total > groups.length && faulty.length === groups.length;
  const losses = (agreement.recent_losses ?? []).filter(
    (loss) => !isPlanned(loss.reason) && age(loss.time) < lossAgeMsMax,
  );
  const limits = (agreement.limits ?? []).filter((limit) => stateOfLimit(limit) !== 'alive');
  const hasRows = faulty.length + losses.length + limits.length > 0;
  if (!hasRows && !doubt) return null;
  const moreGroups = faulty.length - groupsShownMax;
  const more = [
    moreGroups > 0 &&
      `${isCut ? 'at least ' : ''}${plural(moreGroups, 'more group')} with problems`,
    losses.length > lossesShownMax && 'more lost leases',
  ].filter(Boolean);
  return (
    <section class={`panel work ${hasRows ? 'trouble-panel' : ''}`} aria-labelledby="work-title">
      <h2 id="work-title">Groups and leases</h2>
      <Doubt text={doubt} />
      <ul class="trouble-list">
        {faulty.slice(0, groupsShownMax).map((line) => (
          <Row
            key={line.group}
            state={faultOf(line)!}
            name={<GroupName name={line.group} />}
            href={linkToGroup(line.group)}
            why={problems[line.problem!].text}
          />
        ))}
        {limits.map((limit) => (
          <Row
            key={`limit ${limit.name}`}
            state={stateOfLimit(limit)}
            name={limit.name}
            href="#groups"
            why={`limit ${limit.used < limit.limit ? 'nearly ' : ''}reached: ${usageText(limit)}`}
          />
        ))}
        {losses.slice(0, lossesShownMax).map((loss, at) => (
          <Row
            key={`loss ${at}`}
            state="suspect"
            name={<GroupName name={loss.group} />}
            href={linkToGroup(loss.group)}
            why={`lease lost${loss.agent ? ` on ${loss.agent}` : ''}: ${reasonText(loss.reason)}`}
            when={`${since(loss.time)} ago`}
          />
        ))}
      </ul>
      {more.length > 0 && (
        <p class="soft more">
          The page <a href="#groups">Groups</a> has {more.join(', and ')}.
        </p>
      )}
    </section>
  );
}

function Row(props: {
  state: State;
  name: ComponentChildren;
  why: string;
  href: string;
  when?: string;
}) {
  return (
    <li>
      <a class="row" href={props.href}>
        <Mark state={props.state} />
        <b class="name">{props.name}</b>
        <span class="why">{props.why}</span>
        <span class="soft">{props.when}</span>
      </a>
    </li>
  );
}
