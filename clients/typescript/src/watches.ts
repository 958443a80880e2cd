// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import type { RollcallError } from './errors.js';
import type { Feed, Watch } from './feed.js';
import { instancesIn } from './lookups.js';
import { shardOf } from './shard_of.js';
import { onAbort } from './signals.js';
import type { Instance, Member, ShardMap } from './types.js';

/** No agent has this view, so each begins a group's watch with a linearizable read. */
export const UNKNOWN_VIEW = Number.MAX_SAFE_INTEGER;

/** Turns an event of one watch into a new state, if it brings one. */
export type Decoder<T> = (event: string, data: unknown) => T | undefined;

/** Yields the latest state whenever the loop asks and there is a new one. */
export async function* follow<T>(
  feed: Feed,
  request: Watch['request'],
  decode: Decoder<T>,
  signal: AbortSignal,
): AsyncGenerator<T, void> {
  const inbox: { state?: T | undefined; refusal?: RollcallError; wake?: () => void } = {};
  const unlink = onAbort(signal, () => inbox.wake?.());
  const remove = feed.add({
    request,
    refusedBy: new Set(),
    onEvent(event, data) {
      const state = decode(event, data);
      if (state !== undefined) inbox.state = state;
      inbox.wake?.();
    },
    onRefusal(error) {
      inbox.refusal = error;
      inbox.wake?.();
    },
  });
  try {
    while (!signal.aborted) {
      const { state, refusal } = inbox;
      inbox.state = undefined;
      if (refusal) throw refusal;
      if (state !== undefined) yield state;
      else await new Promise<void>((resolve) => (inbox.wake = resolve));
    }
  } finally {
    unlink();
    remove();
  }
}

export const decodeService: Decoder<Instance[]> = (event, data) =>
  event === 'service' ? instancesIn(data) : undefined;

function memberOf({ id, address, meta }: Member): Member {
  return { id, address, meta: { ...meta } };
}

interface View {
  leader: string;
  members: Member[];
  joined: Member[];
  updated: Member[];
  left: { id: string }[];
}

/** It applies a group's changes, which name the details of a member only once. */
export function leaderDecoder(): Decoder<Member | null> {
  const members = new Map<string, Member>();
  let published: Member | null | undefined;
  return (event, data) => {
    const view = data as View;
    if (event === 'reset') members.clear();
    else if (event === 'view') for (const { id } of view.left) members.delete(id);
    else return undefined;
    for (const member of event === 'reset' ? view.members : [...view.joined, ...view.updated]) {
      members.set(member.id, memberOf(member));
    }
    const leader = members.get(view.leader) ?? null;
    if (isDeepStrictEqual(leader, published)) return undefined;
    published = leader;
    return leader && memberOf(leader);
  };
}

export const decodeShardMap: Decoder<ShardMap> = (event, data) => {
  if (event !== 'shards') return undefined;
  const sent = data as { view: number; workers: Member[]; shards: { owner: string }[] };
  const workers = new Map(sent.workers.map((worker) => [worker.id, memberOf(worker)]));
  const owners = sent.shards.map(({ owner }) => workers.get(owner) ?? null);
  return {
    view: sent.view,
    owners,
    ownerOf: (key) => owners[shardOf(key, owners.length || 1)] ?? null,
  };
};
