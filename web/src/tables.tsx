// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import {
  type Group,
  type GroupLine,
  type Instance,
  type ServiceLine,
  type Setting,
  type ShardLine,
} from './api';
import { compareNames, count, milliseconds, plural } from './format';
import { Mark } from './mark';
import type { Model } from './model';
import { Fold, Panel, Table, useAnswer, Waiting } from './parts';
import { ShardGroup } from './shards';

// --- Groups -------------------------------------------------------------------------------------

const emptyGroupsMax = 10;

export function Groups() {
  const { answer, trouble } = useAnswer<{ groups: GroupLine[] }>('/v1/groups');
  const sharded = useAnswer<{ groups: ShardLine[] }>('/v1/shards').answer?.groups ?? [];
  if (!answer)
    return (
      <Panel title="Groups">
        <Waiting trouble={trouble} />
      </Panel>
    );
  const shardsOf = new Map(sharded.map((line) => [line.group, line]));
  const inUse = answer.groups.filter((line) => line.members > 0 || shardsOf.has(line.group));
  const empty = answer.groups.length - inUse.length;
  const groups = (empty > emptyGroupsMax ? inUse : answer.groups).toSorted((a, b) =>
    compareNames(a.group, b.group),
  );
  return (
    <Panel title="Groups" aside="sets of processes with an agreed leader, or with shards">
      {groups.map((line) =>
        shardsOf.has(line.group) ? (
          <ShardGroup key={line.group} line={shardsOf.get(line.group)!} />
        ) : (
          <Fold
            key={line.group}
            title={line.group}
            facts={[
              line.leader ? `led by ${line.leader}` : 'nobody leads',
              plural(line.members, 'member'),
              `view ${count(line.view)}`,
            ]}
          >
            <GroupMembers name={line.group} />
          </Fold>
        ),
      )}
      {empty > emptyGroupsMax && (
        <p class="soft">
          {plural(empty, 'empty group')} are not shown; <code>rollcall groups --all</code> lists
          them.
        </p>
      )}
      {answer.groups.length <= 1 && (
        <p class="soft">
          Programs form groups with <code>rollcall group join NAME ID</code>; <i>cluster</i> is that
          of the members themselves.
        </p>
      )}
    </Panel>
  );
}

function GroupMembers({ name }: { name: string }) {
  const { answer, trouble } = useAnswer<Group>(`/v1/groups/${encodeURIComponent(name)}`);
  if (!answer) return <Waiting trouble={trouble} />;
  const limit = answer.limit ?? 1;
  return (
    <Table
      heads={['Member', 'Address', 'Since view', 'Lease', 'Checked by']}
      rows={answer.members.map((member, place) => [
        <>
          <b class="name">{member.id}</b>
          {place < limit && <span class="badge">{limit > 1 ? 'holds' : 'leads'}</span>}
        </>,
        member.address || '–',
        count(member.since),
        member.ttl ?? 'none',
        member.responsible || '–',
      ])}
    />
  );
}

// --- Services -----------------------------------------------------------------------------------

export function Services({ onOpen }: { onOpen: (name: string) => void }) {
  const { answer, trouble } = useAnswer<{ services: ServiceLine[] }>('/v1/services');
  if (!answer)
    return (
      <Panel title="Services">
        <Waiting trouble={trouble} />
      </Panel>
    );
  const services = answer.services.toSorted(
    (a, b) =>
      Number(a.passing === a.count) - Number(b.passing === b.count) ||
      compareNames(a.service, b.service),
  );
  return (
    <Panel title="Services" aside="offered by members, problems first">
      {services.map((line) => {
        const isWell = line.passing === line.count;
        return (
          <Fold
            key={line.service}
            title={line.service}
            mark={
              line.passing === 0 ? (
                <NonePassing name={line.service} />
              ) : (
                <Mark state={isWell ? 'alive' : 'suspect'} />
              )
            }
            facts={[`${count(line.passing)} of ${count(line.count)} passing`, line.tags.join(', ')]}
          >
            <Instances name={line.service} onOpen={onOpen} />
          </Fold>
        );
      })}
      {services.length === 0 && (
        <p class="empty">
          No member offers a service. <code>rollcall service register web --port 80</code> adds one.
        </p>
      )}
    </Panel>
  );
}

/** Instances with a warning still get traffic, and the list of services does not count them. */
function NonePassing({ name }: { name: string }) {
  const { answer } = useAnswer<{ instances: Instance[] }>(
    `/v1/services/${encodeURIComponent(name)}`,
  );
  const serves = answer?.instances.some((one) => one.health !== 'critical');
  return <Mark state={serves ? 'suspect' : 'failed'} />;
}

const healthStates = { passing: 'alive', warning: 'suspect', critical: 'failed' } as const;

function Instances({ name, onOpen }: { name: string; onOpen: (name: string) => void }) {
  const { answer, trouble } = useAnswer<{ instances: Instance[] }>(
    `/v1/services/${encodeURIComponent(name)}?critical=true`,
  );
  if (!answer) return <Waiting trouble={trouble} />;
  const order = ['critical', 'warning', 'passing'];
  const instances = answer.instances.toSorted(
    (a, b) => order.indexOf(a.health) - order.indexOf(b.health) || compareNames(a.member, b.member),
  );
  return (
    <Table
      heads={['Health', 'Where', 'Member', 'Round trip', 'Tags', 'Note']}
      rows={instances.slice(0, 200).map((one) => [
        <>
          <Mark state={healthStates[one.health]} /> {one.health}
        </>,
        one.port ? `${one.address}:${one.port}` : one.address,
        <button class="name" onClick={() => onOpen(one.member)}>
          {one.member}
        </button>,
        milliseconds(one.rtt_ms),
        one.tags.join(', ') || '–',
        one.note || '–',
      ])}
    />
  );
}

// --- Settings -----------------------------------------------------------------------------------

export function Settings({ model }: { model: Model }) {
  const { answer, trouble } = useAnswer<Record<string, Setting>>('/v1/config?details=true');
  const [text, setText] = useState('');
  const [isAll, setIsAll] = useState(false);
  if (!answer)
    return (
      <Panel title="Settings">
        <Waiting trouble={trouble} />
      </Panel>
    );
  const shown = Object.entries(answer).filter(([key, setting]) => {
    const isOwn =
      setting.origin !== 'default' && written(setting.value) !== written(setting.default);
    return key.includes(text.toLowerCase().trim()) && (isAll || text !== '' || isOwn);
  });
  const version = model.protocol?.version ?? 0;
  const by = model.protocol?.by;
  return (
    <Panel
      title="Settings in force"
      aside={
        version === 0
          ? 'as configured at the start'
          : `version ${version}${by ? `, changed at ${by}` : ''}`
      }
    >
      <div class="panel-head">
        <div class="choices" role="group" aria-label="Show">
          <button aria-pressed={!isAll} onClick={() => setIsAll(false)}>
            Changed
          </button>
          <button aria-pressed={isAll} onClick={() => setIsAll(true)}>
            All {Object.keys(answer).length}
          </button>
        </div>
        <input
          type="search"
          placeholder="Find a setting"
          aria-label="Find a setting"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </div>
      <Table
        heads={['Setting', 'Value', 'From', 'Description']}
        rows={shown.map(([key, setting]) => [
          <b class="name">{key}</b>,
          <code>{written(setting.value) || '–'}</code>,
          setting.origin,
          setting.help,
        ])}
      />
    </Panel>
  );
}

function written(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value === null || value === undefined) return '';
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value) && value.every((one) => typeof one === 'string'))
    return value.join(', ');
  const isEmpty = Object.keys(value).length === 0;
  return isEmpty ? '' : JSON.stringify(value);
}
