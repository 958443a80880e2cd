// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { count, plural } from './format';

/** No list of groups, services or their members draws more rows than this. */
const rowsMax = 500;
const rowsAtFirst = 50;
const rowsStep = 150;

export interface Paging {
  limit: number;
  grow: () => void;
}

/** How many rows to show. It starts again when the subject changes. */
export function usePaging(subject: string): Paging {
  const [state, setState] = useState({ subject, limit: rowsAtFirst });
  const limit = state.subject === subject ? state.limit : rowsAtFirst;
  return { limit, grow: () => setState({ subject, limit: Math.min(rowsMax, limit + rowsStep) }) };
}

/** Says that a list is cut. `advice` replaces the button when the list cannot grow. */
export function More(props: {
  paging: Paging;
  shown: number;
  total: number;
  noun: string;
  advice: ComponentChildren;
}) {
  if (props.shown >= props.total) return null;
  return (
    <p class="soft rest-of-list">
      Showing {count(props.shown)} of {plural(props.total, props.noun)}.{' '}
      {props.paging.limit < rowsMax ? (
        <button onClick={props.paging.grow}>Show more</button>
      ) : (
        props.advice
      )}
    </p>
  );
}
