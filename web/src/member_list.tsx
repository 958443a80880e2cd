// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { age, duration, milliseconds, nameLength } from './format';
import { Mark, stateNames } from './mark';
import type { Shown } from './members';

const rowHeightMin = 36;
const listHeight = 15 * rowHeightMin;

/** Only the rows that can be seen are in the page. */
export function List({ members, self, onOpen }: Shown) {
  const [top, setTop] = useState(0);
  const [rowHeight, setRowHeight] = useState(rowHeightMin);
  const list = useRef<HTMLDivElement>(null);
  // Long names wrap, and all rows grow with them. They never shrink, which would move the list.
  const growRows = () => {
    for (const name of list.current?.querySelectorAll('.name') ?? []) {
      const needed = name.scrollHeight + 8;
      if (needed > rowHeight) setRowHeight((height) => Math.max(height, needed));
    }
  };
  useLayoutEffect(() => {
    growRows();
    addEventListener('resize', growRows);
    return () => removeEventListener('resize', growRows);
  });
  const first = Math.max(0, Math.floor(top / rowHeight) - 5);
  const last = Math.min(members.length, first + Math.ceil(listHeight / rowHeight) + 10);
  if (members.length === 0) return null;
  return (
    <div
      ref={list}
      class="list"
      style={{ ...nameLength(members), '--row-height': `${rowHeight}px` }}
      role="table"
      aria-label="Members"
      aria-rowcount={members.length + 1}
    >
      <div class="list-head" role="row">
        <span role="columnheader">Member</span>
        <span role="columnheader">Address</span>
        <span role="columnheader" class="number">
          Round trip
        </span>
        <span role="columnheader" class="number">
          Unchanged for
        </span>
        <span role="columnheader" class="tags">
          Tags
        </span>
      </div>
      <div
        class="list-rows"
        style={{ height: `${Math.min(listHeight, members.length * rowHeight)}px` }}
        onScroll={(event) => setTop(event.currentTarget.scrollTop)}
      >
        <div
          style={{
            height: `${members.length * rowHeight}px`,
            paddingTop: `${first * rowHeight}px`,
          }}
        >
          {members.slice(first, last).map((member, at) => (
            <div
              key={member.name}
              role="row"
              aria-rowindex={first + at + 2}
              class="list-row"
              onClick={() => onOpen(member)}
            >
              <span role="cell" class="who">
                <Mark state={member.state} />
                <button class="name">{member.name}</button>
                <span class="soft">
                  {member.name === self
                    ? 'this agent'
                    : member.state === 'alive'
                      ? ''
                      : stateNames[member.state]}
                </span>
              </span>
              <span role="cell" class="address">
                {member.address}
              </span>
              <span role="cell" class="number">
                {milliseconds(member.rtt_ms)}
              </span>
              <span role="cell" class="number">
                {duration(age(member.since))}
              </span>
              <span role="cell" class="tags">
                {Object.entries(member.tags)
                  .map(([key, value]) => `${key}=${value}`)
                  .join(' ')}
              </span>
            </div>
          ))}
        </div>
      </div>
    </div>
  );
}
