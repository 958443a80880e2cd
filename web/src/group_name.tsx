// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/** These would break the line, or reorder the text around them. The commands escape the same. */
const unicodeControls = /[\u2028-\u202e\u2066-\u2069]/g;

const printable = (text: string): string =>
  text.replace(unicodeControls, (one) => `\\u${one.charCodeAt(0).toString(16)}`);

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** The name of a group, which can be any text, as `rollcall groups` shows it. */
export function GroupName({ name }: { name: string }) {
  return <bdi class="exact">{printable(/[ '\\]/.test(name) ? quoted(name) : name)}</bdi>;
}

/** A command about a group, which is safe to paste into a shell. */
export function GroupCommand({ verb, group, id }: { verb: string; group: string; id?: string }) {
  const flag = group.startsWith('-') || group === '++' ? '--group=' : '';
  const word = /^[\w./=:,+@%-]+$/.test(group) ? group : quoted(group);
  return (
    <code class="exact">
      rollcall group {verb} <bdi dir="ltr">{flag + printable(word)}</bdi>
      {id && ` ${id}`}
    </code>
  );
}
