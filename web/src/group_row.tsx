// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { GroupLine, Problem, State } from './api';
import { count, plural, since } from './format';
import { GroupMembers, hasNoPath } from './group_members';
import { GroupCommand, GroupName } from './group_name';
import { Mark } from './mark';
import { Workers } from './shards';

/** The agent lists at most this many ids of one agent. */
const idsMax = 8;

/** Worst first. */
export const problems: Record<Problem, { text: string; state?: State }> = {
  unowned: { text: 'shards have no owner', state: 'failed' },
  condemned: { text: 'a worker is condemned', state: 'failed' },
  stuck: { text: 'a worker is stuck', state: 'suspect' },
  draining: { text: 'planned drain' },
};

export const isEmpty = (line: GroupLine): boolean => line.members === 0 && !line.problem;

/** The agent sorts all kinds of faults together, by name. */
export function faultsFirst(lines: GroupLine[]): GroupLine[] {
  const order = Object.keys(problems);
  const rank = ({ problem }: GroupLine) => (problem ? order.indexOf(problem) : order.length);
  return lines.toSorted((a, b) => rank(a) - rank(b));
}

/** `agent` is the filter, or empty. */
export function GroupRows(props: { lines: GroupLine[]; agent: string; startOpen?: boolean }) {
  if (props.lines.length === 0) return null;
  return (
    <div class="groups">
      <div class="group-head" aria-hidden="true">
        <span>Group</span>
        <span>Holder</span>
        <span>Held for</span>
        <span>Waiting</span>
      </div>
      {props.lines.map((line) => (
        <Row key={line.group} line={line} agent={props.agent} startOpen={!!props.startOpen} />
      ))}
    </div>
  );
}

function Row({ line, agent, startOpen }: { line: GroupLine; agent: string; startOpen: boolean }) {
  const [isOpen, setIsOpen] = useState(startOpen);
  const problem = line.problem && problems[line.problem];
  const { waiters = 0 } = line;
  return (
    <details
      class="fold group"
      open={isOpen}
      onToggle={(event) => setIsOpen(event.currentTarget.open)}
    >
      <summary>
        <span>
          <b class="name">
            <GroupName name={line.group} />
          </b>
          <span class="soft line">{kindOf(line)}</span>
          {problem && (
            <span class={`line problem ${problem.state ?? ''}`}>
              {problem.state && <Mark state={problem.state} />} {problem.text}
            </span>
          )}
        </span>
        <Holder line={line} />
        <span data-head="held for">
          {!line.shards && line.held_since && since(line.held_since)}
        </span>
        <span data-head="waiting:">
          {waiters > 0 && count(waiters)}
          {waiters > 0 && line.waiting_since && (
            <span class="soft line longest">
              {' '}
              {waiters > 1 ? 'longest' : 'for'} {since(line.waiting_since)}
            </span>
          )}
        </span>
        {agent && <OfAgent line={line} agent={agent} />}
      </summary>
      {isOpen && <Details line={line} />}
    </details>
  );
}

function Details({ line }: { line: GroupLine }) {
  if (hasNoPath(line.group)) {
    return (
      <p class="empty">
        A browser cannot request a group with this name.{' '}
        <GroupCommand verb={line.shards ? 'shards' : 'members'} group={line.group} /> shows it.
      </p>
    );
  }
  return line.shards ? <Workers line={line} /> : <GroupMembers line={line} />;
}

/** The members of a plain group take no turns, so those behind the leader do not wait. */
const isPlain = ({ shards, limit = 1, members, waiters }: GroupLine): boolean =>
  !shards && limit === 1 && members > 1 && !waiters;

function kindOf(line: GroupLine): string {
  const { group, shards, limit = 1, members } = line;
  if (group === 'cluster') return plural(members, 'agent');
  if (shards) return plural(shards, 'shard');
  if (isPlain(line)) return plural(members, 'member');
  return limit > 1 ? `semaphore, ${count(Math.min(members, limit))} of ${count(limit)} held` : '';
}

function Holder({ line }: { line: GroupLine }) {
  if (line.shards) return <span class="soft">{plural(line.members, 'worker')}</span>;
  if (!line.leader) return <span class="soft">nobody</span>;
  const others = Math.min(line.members, line.limit ?? 1) - 1;
  return (
    <span>
      <span class="code">{line.leader}</span>
      {others > 0 && <span class="soft"> and {count(others)} more</span>}
      <span class="soft line">{originOf(line)}</span>
    </span>
  );
}

/** "on db1, token billing" */
export function originOf({ agent, token_name }: { agent?: string; token_name?: string }): string {
  return [agent && `on ${agent}`, token_name && `token ${token_name}`].filter(Boolean).join(', ');
}

/** The filter also finds groups in which the agent's members only wait. */
function OfAgent({ line, agent }: { line: GroupLine; agent: string }) {
  const { ids = [], holds = 0 } = line;
  const isShownAlready = ids.length === 1 && ids[0] === line.leader && !line.shards;
  if (ids.length === 0 || isShownAlready) return null;
  const [verb, none] = line.shards ? ['working', 'none working'] : ['holding', 'only waiting'];
  const share = isPlain(line) ? plural(holds, 'member') : `${count(holds)} ${verb}`;
  const mayBeCut = ids.length === idsMax && line.members > idsMax;
  return (
    <span class="of-agent">
      On {agent}: <b>{holds > 0 ? share : none}</b>{' '}
      <span class="soft code">
        {ids.join(', ')}
        {mayBeCut && ', …'}
      </span>
    </span>
  );
}
