// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { compareNames } from './format';
import type { Model } from './model';
import { useSearchKey } from './parts';
import { withQuery } from './route';

/** Named as in the page's URL and in the API. */
export type Filters = Record<'search' | 'prefix' | 'agent', string>;

/** A request can make the agent scan all groups, so none is sent for each key. */
const typingPauseMs = 200;
const nameLengthMax = 256;

export function filtersOf(query: URLSearchParams): Filters {
  const value = (key: keyof Filters) => query.get(key)?.trim() ?? '';
  // A name can begin with a space, and a prefix can end in one.
  return { search: value('search'), prefix: query.get('prefix') ?? '', agent: value('agent') };
}

/** The fields write to the URL, and the list follows the URL. */
export function FilterFields({ model, query }: { model: Model; query: URLSearchParams }) {
  const [typed, setTyped] = useState(() => filtersOf(query));
  const timer = useRef(0);
  const written = useRef('');
  const search = useSearchKey();
  useEffect(() => {
    // After our own change of the URL, the user may have typed on.
    const isOwn = withQuery('#groups', filtersOf(query)) === written.current;
    written.current = '';
    if (isOwn) return;
    clearTimeout(timer.current);
    setTyped(filtersOf(query));
  }, [query]);
  useEffect(() => () => clearTimeout(timer.current), []);

  const change = (next: Filters) => {
    setTyped(next);
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => {
      written.current = withQuery('#groups', filtersOf(new URLSearchParams(next)));
      location.replace(written.current);
    }, typingPauseMs);
  };
  const field = (key: keyof Filters) => ({
    name: key,
    value: typed[key],
    maxLength: nameLengthMax,
    spellcheck: false,
    autocomplete: 'off',
    autocapitalize: 'off' as const,
    onInput: (event: { currentTarget: HTMLInputElement }) =>
      change({ ...typed, [key]: event.currentTarget.value }),
  });
  const agents = useMemo(
    () =>
      [...model.members.keys()]
        .sort(compareNames)
        .map((name) => <option key={name} value={name} />),
    [model.listsSeen],
  );
  return (
    <div class="filters" role="search">
      <label>
        Search
        <input
          type="search"
          {...field('search')}
          ref={search}
          placeholder="Part of a name, or of a holder’s id"
        />
      </label>
      <label>
        Prefix
        <input type="search" {...field('prefix')} placeholder="Start of a name" />
      </label>
      <label>
        Agent
        <input type="search" {...field('agent')} list="agents" placeholder="Its whole name" />
      </label>
      <datalist id="agents">{agents}</datalist>
    </div>
  );
}
