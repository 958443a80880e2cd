// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { Shard, ShardLine, ShardMap, ShardWorker, State } from './api';
import { compareNames, count, duration, plural } from './format';
import { Mark } from './mark';
import { Fold, Table, useAnswer, Waiting } from './parts';

/** A shorter wait for a release is not shown as a problem. */
const stuckMsMin = 2000;
const rangesShownMax = 6;

const isStuck = (one: { stuck_ms: number }) => one.stuck_ms >= stuckMsMin;

/** A group with shards in the list of groups. Its problems show while it is folded. */
export function ShardGroup({ line }: { line: ShardLine }) {
  const state =
    line.unowned > 0 ? 'failed' : line.condemned > 0 || isStuck(line) ? 'suspect' : 'alive';
  return (
    <Fold
      title={line.group}
      mark={state !== 'alive' && <Mark state={state} />}
      facts={[
        plural(line.shards, 'shard'),
        plural(line.workers, 'worker'),
        line.unowned > 0 ? `${count(line.unowned)} without an owner` : '',
        line.asked > 0 ? `${count(line.asked)} being handed over` : '',
        isStuck(line) ? `stuck for ${duration(line.stuck_ms)}` : '',
        line.condemned > 0 ? `${count(line.condemned)} condemned` : '',
        `view ${count(line.view)}`,
      ]}
    >
      <Workers group={line.group} />
    </Fold>
  );
}

function Workers({ group }: { group: string }) {
  const { answer, trouble } = useAnswer<ShardMap>(`/v1/groups/${encodeURIComponent(group)}/shards`);
  if (!answer) return <Waiting trouble={trouble} />;
  const owned = Map.groupBy(answer.shards, (shard) => shard.owner);
  const unowned = owned.get('');
  const workers = answer.workers.toSorted(
    (a, b) =>
      Number(stateOf(a) === 'alive') - Number(stateOf(b) === 'alive') || compareNames(a.id, b.id),
  );
  const stuck = workers.find((worker) => stateOf(worker) === 'suspect');
  return (
    <div class="shards">
      {unowned && (
        <p>
          <Mark state="failed" /> No owner for {plural(unowned.length, 'shard')} ({ranges(unowned)}
          ), because no worker is active. Start or resume one.
        </p>
      )}
      {stuck && (
        <p>
          <Mark state="suspect" /> A stuck worker is condemned when its hand-over time is up.
          Restart it, or condemn it now:{' '}
          <code>
            rollcall group remove {group} {stuck.id}
          </code>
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
          rows={workers.map((worker) =>
            workerRow(worker, owned.get(worker.id) ?? [], answer.shards.length),
          )}
        />
      )}
    </div>
  );
}

function stateOf(worker: ShardWorker): State {
  if (worker.state === 'condemned') return 'failed';
  return isStuck(worker) ? 'suspect' : 'alive';
}

function workerRow(worker: ShardWorker, shards: Shard[], total: number) {
  const asked = shards.filter((shard) => shard.asked);
  return [
    <div>
      <b class="name">{worker.id}</b>
      <div class="soft">{worker.address}</div>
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
