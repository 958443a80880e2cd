// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/** The agent's HTTP API, as far as this page asks it (docs/http.md). Fields are called as in its JSON. */

export type State = 'alive' | 'suspect' | 'failed' | 'left';
export type Role = 'read' | 'write' | 'operate';

export interface Session {
  tokens: boolean;
  role: Role | null;
}

export interface Member {
  name: string;
  id: string;
  address: string;
  state: State;
  incarnation: number;
  since: string;
  tags: Record<string, string>;
  version: string;
  rtt_ms: number | null;
  short_lived?: boolean;
}

export interface MemberList {
  self: string;
  members: Member[];
}

/** A member that is suspected, or has flapped lately. */
export interface Unsteady extends Member {
  flaps: number;
  time_allowed_ms: number;
  hold_down_ms: number;
}

export interface Suspects {
  members: Unsteady[];
  damped: Unsteady[];
}

export interface Loss {
  time: string;
  group: string;
  id: string;
  reason: string;
  agent?: string;
  token_name?: string;
}

export interface Limit {
  name: string;
  used: number;
  limit: number;
}

export interface Agreement {
  engine: string;
  leader: string;
  term: number;
  voters: string[];
  voters_wanted: number;
  stale_ms: number | null;
  trouble: string;
  voters_lack: string;
  /** By reason, since the agent's start. */
  leases_lost?: Record<string, number>;
  /** Newest first. */
  recent_losses?: Loss[];
  limits?: Limit[];
}

export interface Status {
  cluster: string;
  name: string;
  id: string;
  version: string;
  phase: string;
  shut_out?: boolean;
  uptime_s: number;
  health: number;
  event_index: number;
  faults: number;
  suspicions: number;
  failures: number;
  members: Record<State, number>;
  agreement?: Agreement;
}

export interface Protocol {
  detector: 'pingack' | 'gossip';
  suspicion: 'enabled' | 'disabled';
  suspicion_time: string;
  version: number;
  by?: string;
  local?: boolean;
  etag: string;
  profile: string;
}

/** Of the whole cluster, as it is agreed on. */
export interface Leader {
  name: string;
  view: number;
}

export interface View {
  view: number;
  leader: string;
  members?: string[];
  cause: string;
}

export interface AgentEvent {
  index: number;
  time: string;
  type: string;
  member: Member;
  by?: string;
  message?: string;
  leader?: string;
  view?: View | null;
  user?: { name: string; payload: string };
  settings?: { scope: string; changes: { name: string; from: string; to: string }[] };
}

export interface Fresh {
  /** How old the agent's copy may be. Null if it was never up to date. */
  stale_ms: number | null;
}

/** `draining` is planned, and not a fault. */
export type Problem = 'unowned' | 'condemned' | 'stuck' | 'draining';

export interface GroupLine {
  group: string;
  view: number;
  leader: string;
  members: number;
  limit?: number;
  shards?: number;
  waiters?: number;
  /** These three describe the first member. */
  agent?: string;
  token_name?: string;
  held_since?: string;
  waiting_since?: string;
  problem?: Problem;
  /** With a filter by agent: its first few members, and how many of its members hold or work. */
  ids?: string[];
  holds?: number;
}

export interface GroupList extends Fresh {
  /** How many match, listed or not. */
  total: number;
  /** With a filter by agent: the leases whose agent is not known. */
  unknown_leases?: number;
  groups: GroupLine[];
}

export interface GroupMember {
  id: string;
  address: string;
  since: number;
  ttl: string | null;
  responsible: string;
  check?: unknown;
  agent?: string;
  token_name?: string;
  joined_at?: string;
  held_since?: string;
  draining?: boolean;
}

export interface Group extends Fresh {
  group: string;
  limit?: number;
  /** The whole size, listed or not. */
  count: number;
  members: GroupMember[];
}

export interface ShardWorker {
  id: string;
  address: string;
  state: 'active' | 'draining' | 'condemned';
  shards: number;
  asked: number;
  stuck_ms: number;
}

export interface Shard {
  shard: number;
  owner: string;
  token: number;
  asked: boolean;
}

export interface ShardMap {
  workers: ShardWorker[];
  shards: Shard[];
}

export interface ServiceLine {
  service: string;
  count: number;
  passing: number;
  tags: string[];
}

export interface Instance {
  id: string;
  address: string;
  port: number;
  tags: string[];
  health: 'passing' | 'warning' | 'critical';
  note: string;
  member: string;
  state: State;
  rtt_ms: number | null;
}

export interface Setting {
  value: unknown;
  default: unknown;
  origin: string;
  scope: string;
  taken: string;
  help: string;
}

/** What the agent answered instead of what was asked for. */
export class Refusal extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

const patienceMs = 5000;

/** How far the agent's clock is ahead of this browser's, in ms; HTTP tells it to the second. */
export let clockAhead = 0;

function noteClock(response: Response): void {
  const date = Date.parse(response.headers.get('Date') ?? '');
  const ahead = date + 500 - Date.now();
  if (!Number.isNaN(ahead)) clockAhead = Math.abs(ahead) < 2000 ? 0 : ahead;
}

/** Throws a Refusal if the agent refuses, and something else if it cannot be reached. */
export async function ask<T>(
  path: string,
  change?: { method: string; body?: unknown; etag?: string },
): Promise<T> {
  const init: RequestInit = { signal: AbortSignal.timeout(patienceMs) };
  if (change) {
    init.method = change.method;
    init.headers = { 'Content-Type': 'application/json' };
    if (change.etag) init.headers['If-Match'] = `"${change.etag}"`;
    if (change.body !== undefined) init.body = JSON.stringify(change.body);
  }
  const response = await fetch(path, init);
  noteClock(response);
  const answer = await response.json();
  if (response.ok) return answer as T;
  const error = answer?.error ?? {};
  throw new Refusal(response.status, String(error.code ?? ''), String(error.message ?? 'refused'));
}
