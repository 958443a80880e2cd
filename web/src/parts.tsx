// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { ask, Refusal } from './api';

const everyMs = 3000;
const everyMsMax = 15_000;
/** An answer that is expensive for the agent is requested less often. */
const pauseFactor = 30;

/** With `trouble`, the latest request has failed, and `answer` is from an earlier one. */
export interface Polled<T> {
  answer?: T;
  trouble?: string;
}

/**
 * Polls a path while it is shown. If the path changes but `subject` does not, as when more rows are
 * requested, the old answer stays until the new one arrives.
 */
export function useAnswer<T>(path: string, subject = path): Polled<T> {
  const [state, setState] = useState<Polled<T> & { subject: string }>({ subject });
  useEffect(() => {
    let isShown = true;
    let timer = 0;
    const look = async () => {
      const begun = performance.now();
      let pauseMs = everyMs;
      try {
        const answer = document.hidden ? undefined : await ask<T>(path);
        if (isShown && answer) setState({ subject, answer });
        pauseMs = Math.min(everyMsMax, pauseFactor * (performance.now() - begun));
      } catch (error) {
        const trouble = error instanceof Refusal ? error.message : 'The agent does not answer.';
        if (isShown)
          setState((before) => ({ ...(before.subject === subject && before), subject, trouble }));
      }
      if (isShown) timer = window.setTimeout(look, Math.max(everyMs, pauseMs));
    };
    void look();
    return () => {
      isShown = false;
      clearTimeout(timer);
    };
  }, [path, subject]);
  return state.subject === subject ? state : {};
}

/** A ref for the input that the key / focuses. */
export function useSearchKey() {
  const search = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const isTyping =
        event.target instanceof HTMLInputElement || document.querySelector('dialog[open]');
      if (event.key !== '/' || isTyping) return;
      event.preventDefault();
      search.current?.focus();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return search;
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
