// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useMemo } from 'preact/hooks';
import type { Group, GroupLine, GroupMember, Shard, ShardMap, ShardWorker, State } from './api';
import { compareNames, count, duration, plural } from './format';
import { Doubt } from './freshness';
import { AgentLink, pathOfGroup, Since } from './group_members';
import { GroupCommand } from './group_name';
import { Mark } from './mark';
import { More, usePaging } from './paging';
import { Table, useAnswer, Waiting } from './parts';

/** A shorter wait for a release is not a problem. The agent's list of groups uses the same time. */
const stuckMsMin = 10_000;
/** The shard map lacks agents and tokens. They come from this many of the group's members. */
const membersMax = 500;
const rangesShownMax = 6;

const isStuck = (one: { stuck_ms: number }) => one.stuck_ms >= stuckMsMin;

function arrange(map: ShardMap) {
  const rank = (worker: ShardWorker) =>
    stateOf(worker) !== 'alive' ? 0 : worker.state === 'draining' ? 1 : 2;
  return {
    owned: Map.groupBy(map.shards, (shard) => shard.owner),
    workers: map.workers.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.id, b.id)),
  };
}

/** The workers of a group with shards, those with problems first. */
export function Workers({ line }: { line: GroupLine }) {
  const { group } = line;
  const paging = usePaging(group);
  const { answer, trouble } = useAnswer<ShardMap>(`${pathOfGroup(group)}/shards`);
  const members = useAnswer<Group>(`${pathOfGroup(group)}?limit=${membersMax}`).answer?.members;
  const arranged = useMemo(() => answer && arrange(answer), [answer]);
  if (!answer || !arranged) return <Waiting trouble={trouble} />;
  const { owned, workers } = arranged;
  const byId = new Map(members?.map((member) => [member.id, member]));
  const shown = workers.slice(0, paging.limit);
  const unowned = owned.get('');
  const isPlanned = line.problem === 'draining';
  const stuck = workers.find((worker) => stateOf(worker) === 'suspect');
  return (
    <div class="shards">
      <Doubt text={trouble ? `The shards cannot be refreshed: ${trouble}` : ''} />
      {unowned && (
        <p>
          {!isPlanned && <Mark state="failed" />} No owner for {plural(unowned.length, 'shard')} (
          {ranges(unowned)}
          ), because {isPlanned ? 'all workers are drained' : 'no worker is active'}. Start or
          resume one.
        </p>
      )}
      {stuck && (
        <p>
          <Mark state="suspect" /> A stuck worker is condemned when its hand-over time is up.
          Restart it, or condemn it now: <GroupCommand verb="remove" group={group} id={stuck.id} />
        </p>
      )}
      {workers.some((worker) => worker.state === 'condemned') && (
        <p>
          <Mark state="failed" /> A condemned worker was removed, or did not release its shards in
          time. They move when its lease ends.
        </p>
      )}
      {workers.length > 0 && (
        <Table
          heads={['Worker', 'State', 'Shards', 'Owns', 'Asked for']}
          rows={shown.map((worker) =>
            workerRow(
              worker,
              byId.get(worker.id),
              owned.get(worker.id) ?? [],
              answer.shards.length,
            ),
          )}
        />
      )}
      <More
        paging={paging}
        shown={shown.length}
        total={workers.length}
        noun="worker"
        advice={
          <>
            <GroupCommand verb="shards" group={group} /> lists all.
          </>
        }
      />
    </div>
  );
}

function stateOf(worker: ShardWorker): State {
  if (worker.state === 'condemned') return 'failed';
  return isStuck(worker) ? 'suspect' : 'alive';
}

function workerRow(
  worker: ShardWorker,
  member: GroupMember | undefined,
  shards: Shard[],
  total: number,
) {
  const asked = shards.filter((shard) => shard.asked);
  return [
    <div>
      <b class="name">{worker.id}</b>
      <div class="soft origin">
        {member?.agent && (
          <span>
            on <AgentLink name={member.agent} />
          </span>
        )}
        {member?.token_name && <span>token {member.token_name}</span>}
        {member?.held_since && (
          <span>
            for <Since time={member.held_since} />
          </span>
        )}
        {worker.address && <span>{worker.address}</span>}
      </div>
    </div>,
    <span class="state">
      <Mark state={stateOf(worker)} /> {worker.state}
    </span>,
    count(worker.shards),
    <div>
      <svg
        class="shard-bar"
        viewBox={`0 0 ${total} 1`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path d={outline(shards)} />
        <path class="asked" d={outline(asked)} />
      </svg>
      <span class="soft">{ranges(shards)}</span>
    </div>,
    <div>
      {ranges(asked)}
      {isStuck(worker) && <div class="stuck">stuck for {duration(worker.stuck_ms)}</div>}
    </div>,
  ];
}

/** The first and the last number of each run of consecutive shards. */
function runs(shards: Shard[]): [number, number][] {
  const found: [number, number][] = [];
  for (const { shard } of shards) {
    const last = found.at(-1);
    if (last?.[1] === shard - 1) last[1] = shard;
    else found.push([shard, shard]);
  }
  return found;
}

/** An SVG path in which each shard is a square at its number. */
function outline(shards: Shard[]): string {
  return runs(shards)
    .map(([first, last]) => `M${first} 0H${last + 1}V1H${first}z`)
    .join('');
}

/** "0–5, 9, 12–14 and 30 more" */
function ranges(shards: Shard[]): string {
  const shown = runs(shards).slice(0, rangesShownMax);
  const rest = shown.reduce((left, [first, last]) => left - (last - first + 1), shards.length);
  const text = shown.map(([first, last]) => (first === last ? first : `${first}–${last}`));
  return (text.join(', ') || '–') + (rest > 0 ? ` and ${count(rest)} more` : '');
}
