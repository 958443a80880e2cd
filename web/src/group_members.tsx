// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { Group, GroupLine, GroupMember } from './api';
import { clockTime, dayOf, since } from './format';
import { Doubt } from './freshness';
import { GroupCommand } from './group_name';
import { More, usePaging } from './paging';
import { Table, useAnswer, Waiting } from './parts';
import { linkToAgent } from './route';

/** A browser resolves these names as steps in a path, even if they are percent-encoded. */
export const hasNoPath = (name: string): boolean => name === '.' || name === '..';
export const pathOfGroup = (name: string): string => `/v1/groups/${encodeURIComponent(name)}`;

/** The holders of a group, and then its waiters in order. */
export function GroupMembers({ line }: { line: GroupLine }) {
  const name = line.group;
  const paging = usePaging(name);
  const { answer, trouble } = useAnswer<Group>(`${pathOfGroup(name)}?limit=${paging.limit}`, name);
  if (!answer) return <Waiting trouble={trouble} />;
  const { members, limit = 1 } = answer;
  const columns: [string, (member: GroupMember, place: number) => ComponentChildren][] = [
    ['Member', (member) => <b class="name">{member.id}</b>],
    ['State', (member, place) => stateOf(member, place, limit, !!line.waiters)],
    ['For', (member, place) => timeOf(member, place < limit)],
    ['Agent', ({ agent }) => agent && <AgentLink name={agent} />],
    ['Token', (member) => member.token_name],
    ['Address', (member) => member.address],
    ['Lease', (member) => member.ttl],
    // Every member has a responsible agent, but it only matters with a check.
    ['Checked by', (member) => (member.check ? member.responsible : '')],
  ];
  const used = columns.filter(([, cell]) => members.some(cell));
  return (
    <div class="group-members">
      <Doubt text={trouble ? `The members cannot be refreshed: ${trouble}` : ''} />
      {members.length === 0 ? (
        <p class="empty">This group has no members.</p>
      ) : (
        <Table
          heads={used.map(([head]) => head)}
          rows={members.map((member, place) => used.map(([, cell]) => cell(member, place) || '–'))}
        />
      )}
      <More
        paging={paging}
        shown={members.length}
        total={answer.count}
        noun="member"
        advice={
          <>
            <GroupCommand verb="members" group={name} /> lists all.
          </>
        }
      />
    </div>
  );
}

function stateOf(member: GroupMember, place: number, limit: number, hasWaiters: boolean) {
  const waits = hasWaiters ? 'waits' : 'member';
  return (
    <span>
      {place < limit ? <span class="badge">{limit > 1 ? 'holds' : 'leads'}</span> : waits}
      {member.draining && <span class="soft line">draining</span>}
    </span>
  );
}

function timeOf(member: GroupMember, holds: boolean) {
  const time = holds ? member.held_since : member.joined_at;
  return time && <Since time={time} />;
}

export function Since({ time }: { time: string }) {
  return (
    <time dateTime={time} title={`since ${dayOf(time)}, ${clockTime(time)}`}>
      {since(time)}
    </time>
  );
}

export function AgentLink({ name }: { name: string }) {
  return (
    <a href={linkToAgent(name)} title="Show what this agent holds">
      {name}
    </a>
  );
}
