// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { clockAhead } from './api';

const collator = new Intl.Collator('en', { numeric: true });
/** node2 comes before node10. */
export const compareNames = collator.compare;

const numbers = new Intl.NumberFormat('en');
export const count = (value: number): string => numbers.format(value);

export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** "0.12 ms" */
export function milliseconds(value: number | null | undefined): string {
  if (value === null || value === undefined) return '–';
  const digits = value < 1 ? 2 : value < 10 ? 1 : 0;
  return `${value.toFixed(digits)} ms`;
}

/** "12 s", "3 min", "2 h 5 min", "4 d 3 h" */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  const two = (large: number, name: string, small: number, less: string) =>
    small === 0 ? `${large} ${name}` : `${large} ${name} ${small} ${less}`;
  if (hours < 24) return two(hours, 'h', minutes % 60, 'min');
  return two(Math.floor(hours / 24), 'd', hours % 24, 'h');
}

/** How long ago the agent saw that. */
export function age(time: string): number {
  return Date.now() + clockAhead - Date.parse(time);
}

/** "3 min", for a time by the agent's clock. */
export const since = (time: string): string => duration(age(time));

const clock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
export const clockTime = (time: string | number): string => clock.format(new Date(time));
export const dayOf = (time: string | number): string => day.format(new Date(time));

/** Tells the style sheet how much room names need. Longer ones wrap. */
export function nameLength(members: readonly { name: string }[]): Record<string, string> {
  const longest = members.reduce((most, member) => Math.max(most, member.name.length), 0);
  return { '--name-length': String(Math.min(longest, 48)) };
}
