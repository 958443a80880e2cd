// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Member, State } from './api';
import { age, compareNames, count, duration, milliseconds, nameLength, plural } from './format';
import { Mark, stateNames, states, stateSigns } from './mark';
import { List } from './member_list';
import type { Model } from './model';
import { useSearchKey } from './parts';

type Shape = 'tiles' | 'list';
type OnOpen = (member: Member) => void;

/** Up to how many members a tile has room for their names and round trips, or for the names alone. */
export const cardsMax = 40;
const namesMax = 200;

let order = new Map<string, number>();

/** Failed and suspected ones first, then by name. Comparing names is slow, so it is done once for each. */
function sorted(members: Iterable<Member>): Member[] {
  const list = [...members];
  if (list.some((member) => !order.has(member.name))) {
    const names = list.map((member) => member.name).sort(compareNames);
    order = new Map(names.map((name, at) => [name, at]));
  }
  const rank = (member: Member) => states.indexOf(member.state) * 1e7 + order.get(member.name)!;
  return list.sort((a, b) => rank(a) - rank(b));
}

function matches(member: Member, words: string[]): boolean {
  if (words.length === 0) return true;
  const tags = Object.entries(member.tags).map(([key, value]) => `${key}=${value}`);
  const text = [member.name, member.address, member.version, ...tags].join(' ').toLowerCase();
  return words.every((word) => text.includes(word));
}

export function Members({ model, onOpen }: { model: Model; onOpen: OnOpen }) {
  const [shape, setShape] = useState<Shape>('tiles');
  const [wanted, setWanted] = useState<State | null>(null);
  const [text, setText] = useState('');
  const [by, setBy] = useState('');
  const search = useSearchKey();

  const all = sorted(model.members.values());
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const keys = useMemo(() => dividingTags(all), [model.listsSeen]);
  const tag = keys.includes(by) ? by : '';
  const found = all.filter(
    (member) => (!wanted || member.state === wanted) && matches(member, words),
  );
  return (
    <section class="panel" aria-labelledby="members-title">
      <div class="panel-head">
        <h2 id="members-title">Members</h2>
        <div class="choices" role="group" aria-label="Show them as">
          {(['tiles', 'list'] as const).map((one) => (
            <button key={one} aria-pressed={shape === one} onClick={() => setShape(one)}>
              {one === 'tiles' ? 'Tiles' : 'List'}
            </button>
          ))}
        </div>
        {shape === 'tiles' && keys.length > 0 && (
          <label class="by">
            <span class="soft">Group by</span>
            <select
              value={tag}
              onChange={(event) => setBy(event.currentTarget.value)}
              aria-label="Put together by tag"
            >
              <option value="">state</option>
              {keys.map((key) => (
                <option key={key} value={key}>
                  {key}
                </option>
              ))}
            </select>
          </label>
        )}
        <input
          ref={search}
          type="search"
          placeholder="Name, address or tag"
          aria-label="Find members by name, address or tag"
          title="Press / to come here"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </div>
      <div class="legend" role="group" aria-label="Show only">
        {states.map((state) => {
          const number = all.filter((member) => member.state === state).length;
          if (number === 0 && state !== 'alive' && wanted !== state) return null;
          return (
            <button
              key={state}
              aria-pressed={wanted === state}
              onClick={() => setWanted(wanted === state ? null : state)}
            >
              <Mark state={state} /> {count(number)} {stateNames[state]}
            </button>
          );
        })}
      </div>
      {found.length === 0 && (
        <p class="empty">No member matches. {plural(all.length, 'member')} in all.</p>
      )}
      {shape === 'tiles' ? (
        <Tiles members={found} self={model.self} onOpen={onOpen} tag={tag} />
      ) : (
        <List members={found} self={model.self} onOpen={onOpen} />
      )}
    </section>
  );
}

// --- Tiles --------------------------------------------------------------------------------------

export interface Shown {
  members: Member[];
  self: string;
  onOpen: OnOpen;
}

const nameOf = (target: EventTarget | null): string | undefined =>
  (target as HTMLElement).closest<HTMLElement>('[data-name]')?.dataset['name'];

const versionKey = 'version';
const valueOf = (member: Member, key: string): string =>
  key === versionKey ? member.version : (member.tags[key] ?? '');

/** Tags whose few values part the members into groups that somebody would ask for, and the version. */
function dividingTags(members: Member[]): string[] {
  const values = new Map<string, Set<string>>();
  for (const member of members) {
    for (const key of [...Object.keys(member.tags), versionKey]) {
      values.set(key, (values.get(key) ?? new Set()).add(valueOf(member, key)));
    }
  }
  const isUseful = ([, found]: [string, Set<string>]) => found.size > 1 && found.size <= 30;
  return [...values]
    .filter(isUseful)
    .map(([key]) => key)
    .sort();
}

/** One stop of the Tab key; arrows go from tile to tile. */
function Tiles({ members, self, onOpen, tag }: Shown & { tag: string }) {
  const [at, setAt] = useState<string | undefined>();
  const size = members.length <= cardsMax ? 'cards' : members.length <= namesMax ? 'names' : 'dots';
  const byName = (name: string | undefined) => members.find((member) => member.name === name);
  const current = byName(at);
  const onClick = (event: MouseEvent) => {
    const member = byName(nameOf(event.target));
    if (member) onOpen(member);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const next = neighbour(
      event.currentTarget as HTMLElement,
      event.target as HTMLElement,
      event.key,
    );
    if (!next) return;
    event.preventDefault();
    next.focus();
  };
  const note = (event: Event) => setAt(nameOf(event.target));
  if (members.length === 0) return null;
  const parts =
    tag === ''
      ? [['', members] as const]
      : [...Map.groupBy(members, (member) => valueOf(member, tag))];
  parts.sort(([a], [b]) => compareNames(a, b));
  const stop = current ?? parts[0]![1][0];
  return (
    <>
      <div
        role="group"
        aria-label="Members"
        style={nameLength(members)}
        onClick={onClick}
        onKeyDown={onKeyDown}
        onFocusIn={note}
        onMouseOver={size === 'dots' ? note : undefined}
      >
        {parts.map(([value, part]) => (
          <div key={value} class="part">
            {tag !== '' && <PartHead name={value || `no ${tag}`} members={part} />}
            <div class={`tiles ${size}`}>
              {part.map((member) => {
                const isStop = member === stop;
                if (size === 'dots') return dot(member, isStop);
                const isSelf = member.name === self;
                return (
                  <Tile key={member.name} member={member} isStop={isStop}>
                    <Face member={member} hasRoom={size === 'cards'} isSelf={isSelf} />
                  </Tile>
                );
              })}
            </div>
          </div>
        ))}
      </div>
      {size === 'dots' && (
        <p class="readout" aria-hidden="true">
          {current ? (
            <>
              <b>{current.name}</b> {stateNames[current.state]} for {duration(age(current.since))} ·{' '}
              {current.address} · {milliseconds(current.rtt_ms)}
            </>
          ) : (
            'One tile is one member. Choose it to see which.'
          )}
        </p>
      )}
    </>
  );
}

function Tile(props: { member: Member; isStop: boolean; children: ComponentChildren }) {
  const { name, state } = props.member;
  return (
    <button
      data-name={name}
      tabIndex={props.isStop ? 0 : -1}
      class={`tile ${state}`}
      aria-label={`${name}, ${stateNames[state]}`}
    >
      {props.children}
    </button>
  );
}

/** Of names that are gone, too: so it is emptied now and then. */
const dots = new Map<string, { state: State; isStop: boolean; tile: VNode }>();
const dotsMax = 10_000;

/** The same object for the same tile: Preact then passes it over, which counts with 1,000 of them. */
function dot(member: Member, isStop: boolean): VNode {
  const { name, state } = member;
  const known = dots.get(name);
  if (known?.state === state && known.isStop === isStop) return known.tile;
  const tile = (
    <Tile key={name} member={member} isStop={isStop}>
      {stateSigns[state]}
    </Tile>
  );
  if (dots.size >= dotsMax) dots.clear();
  dots.set(name, { state, isStop, tile });
  return tile;
}

function PartHead({ name, members }: { name: string; members: Member[] }) {
  const bad = states
    .slice(0, 2)
    .map((state) => [state, members.filter((member) => member.state === state).length] as const);
  return (
    <h3>
      {name} <span class="soft">{plural(members.length, 'member')}</span>
      {bad.map(
        ([state, number]) =>
          number > 0 && (
            <span key={state} class={state}>
              {count(number)} {stateNames[state]}
            </span>
          ),
      )}
    </h3>
  );
}

function Face({ member, hasRoom, isSelf }: { member: Member; hasRoom: boolean; isSelf: boolean }) {
  const how = member.state === 'alive' ? milliseconds(member.rtt_ms) : stateNames[member.state];
  return (
    <>
      <Mark state={member.state} />
      <span class="name">{member.name}</span>
      {hasRoom && <span class="soft">{isSelf ? 'this agent' : how}</span>}
    </>
  );
}

/** The tile that an arrow key leads to. */
function neighbour(place: HTMLElement, from: HTMLElement, key: string): HTMLElement | undefined {
  const tiles = [...place.querySelectorAll<HTMLElement>('.tile')];
  const at = tiles.indexOf(from);
  const ends: Record<string, number> = {
    ArrowRight: at + 1,
    ArrowLeft: at - 1,
    Home: 0,
    End: tiles.length - 1,
  };
  if (key in ends) return tiles[ends[key]!];
  if (key !== 'ArrowDown' && key !== 'ArrowUp') return undefined;
  const box = from.getBoundingClientRect();
  const isBeside = (tile: HTMLElement) => {
    const other = tile.getBoundingClientRect();
    return other.top !== box.top && Math.abs(other.left - box.left) < box.width / 2;
  };
  return key === 'ArrowDown'
    ? tiles.slice(at + 1).find(isBeside)
    : tiles.slice(0, Math.max(at, 0)).findLast(isBeside);
}
