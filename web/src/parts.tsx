// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ask, Refusal } from './api';

const everyMs = 3000;

/** What a path answers, asked again while it is shown; the trouble if it does not answer. */
export function useAnswer<T>(path: string): { answer?: T; trouble?: string } {
  const [state, setState] = useState<{ path: string; answer?: T; trouble?: string }>({ path });
  useEffect(() => {
    let isShown = true;
    let timer = 0;
    const look = async () => {
      try {
        const answer = document.hidden ? undefined : await ask<T>(path);
        if (isShown && answer) setState({ path, answer });
      } catch (error) {
        const trouble = error instanceof Refusal ? error.message : 'The agent does not answer.';
        if (isShown) setState((before) => ({ ...before, trouble }));
      }
      if (isShown) timer = window.setTimeout(look, everyMs);
    };
    void look();
    return () => {
      isShown = false;
      clearTimeout(timer);
    };
  }, [path]);
  return state.path === path ? state : {};
}

export function Panel(props: {
  title: string;
  aside?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="panel wide">
      <div class="panel-head">
        <h1>{props.title}</h1>
        <span class="soft">{props.aside}</span>
      </div>
      {props.children}
    </section>
  );
}

export function Waiting({ trouble }: { trouble?: string | undefined }) {
  return (
    <p class="empty" role="status">
      {trouble ?? 'Asking the agent…'}
    </p>
  );
}

export function Fold(props: {
  title: string;
  mark?: ComponentChildren;
  facts: string[];
  children: ComponentChildren;
}) {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <details class="fold" onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>
        {props.mark}
        <b class="name">{props.title}</b>
        {props.facts.filter(Boolean).map((fact) => (
          <span key={fact} class="soft">
            {fact}
          </span>
        ))}
      </summary>
      {isOpen && props.children}
    </details>
  );
}

export function Table({ heads, rows }: { heads: string[]; rows: ComponentChildren[][] }) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, at) => (
            <tr key={at}>
              {row.map((cell, i) => (
                <td key={i} data-head={heads[i]}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
