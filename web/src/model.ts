// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import {
  ask,
  Refusal,
  type AgentEvent,
  type Leader,
  type Member,
  type MemberList,
  type Protocol,
  type Role,
  type Session,
  type Status,
  type Suspects,
} from './api';

/** An event, and in which life of the agent it was told. */
export interface Told extends AgentEvent {
  life: string;
}

/**
 * starting:   nothing is known yet
 * signed-out: the agent asks for a token
 * live:       what is shown is so now
 * lost:       the agent does not answer; what is shown is from before
 */
export type Link = 'starting' | 'signed-out' | 'live' | 'lost';

const eventsMax = 2000;
const eventsAtFirst = 500;
const statusEveryMs = 2000;
const retryEveryMs = 1000;
/** As long as an answer may take, and a little more. */
const currentMs = 8000;
const hiddenEveryMs = 15_000;
/** A browser has six connections for all tabs of a host: one that nobody looks at gives its up. */
const hiddenStreamMs = 20_000;
const eventTypes = [
  'member-join',
  'member-alive',
  'member-suspect',
  'member-failed',
  'member-leave',
  'member-update',
  'member-reap',
  'name-conflict',
  'protocol-warning',
  'protocol-changed',
  'view',
  'leader-changed',
  'user-event',
];

/**
 * What the agent knows, followed live.
 *
 * The status is asked for again and again: it shows that the agent lives, and which life of it that
 * is. Members come once, and then change with the stream of events; now and then the list is taken
 * anew, for round trips are in no event.
 */
export class Model {
  link: Link = 'starting';
  /** When the agent last answered. */
  seenAt = 0;
  role: Role | null = null;
  asksForTokens = false;
  /** Whether somebody was signed in, and did not sign out. */
  hasEnded = false;
  status: Status | undefined;
  self = '';
  members = new Map<string, Member>();
  /** Short-lived members that have failed or left. They are not in `members`. */
  gone = new Map<string, Member>();
  /** Grows with each list of members that is taken whole. */
  listsSeen = 0;
  protocol: Protocol | undefined;
  /** Null while there is none. */
  leader: Leader | null = null;
  suspects: Suspects = { members: [], damped: [] };
  /** Oldest first. */
  events: Told[] = [];
  /** Grows with each event, so that what is made of them is made once. */
  eventsSeen = 0;

  private life = '';
  private index = 0;
  private stream: EventSource | undefined;
  private membersAt = 0;
  private timer = 0;
  private hiddenSince = 0;
  private isAsking = false;

  constructor(private readonly changed: () => void) {
    document.addEventListener('visibilitychange', () => {
      this.hiddenSince = document.hidden ? Date.now() : 0;
      if (!document.hidden) this.askSoon(0);
    });
    // A page that is kept for the back button would keep its connection, too.
    addEventListener('pagehide', () => this.closeStream());
    addEventListener('online', () => this.askSoon(0));
    this.askSoon(0);
  }

  /** Whether what is shown is so now. A laptop that wakes up has old news, and no trouble yet. */
  get isCurrent(): boolean {
    return this.link === 'live' && Date.now() - this.seenAt < currentMs;
  }

  async signIn(token: string): Promise<void> {
    this.take(await ask<Session>('/v1/session', { method: 'POST', body: { token } }));
    this.askSoon(0);
  }

  async signOut(): Promise<void> {
    await ask('/v1/session', { method: 'DELETE' });
    this.forget();
    this.hasEnded = false;
  }

  /** Takes the settings anew, as after a change. */
  async askProtocol(): Promise<void> {
    this.protocol = await ask<Protocol>('/v1/protocol');
    this.changed();
  }

  private take(session: Session): void {
    if (session.role) this.hasEnded = false;
    this.asksForTokens = session.tokens;
    this.role = session.role;
  }

  /** After a session nothing that it showed stays on the page. */
  private forget(): void {
    this.closeStream();
    this.hasEnded ||= this.status !== undefined;
    this.link = 'signed-out';
    this.role = null;
    this.status = undefined;
    this.protocol = undefined;
    this.members.clear();
    this.gone.clear();
    this.events = [];
    this.eventsSeen++;
    this.suspects = { members: [], damped: [] };
    this.life = '';
    this.changed();
  }

  private askSoon(ms: number): void {
    clearTimeout(this.timer);
    this.timer = window.setTimeout(() => void this.look(), ms);
  }

  private async look(): Promise<void> {
    if (this.isAsking) return;
    this.isAsking = true;
    try {
      if (!this.role) this.take(await ask<Session>('/v1/session'));
      if (this.role) await this.follow();
      else this.forget();
    } catch (error) {
      this.fail(error);
    }
    this.isAsking = false;
    this.changed();
    const wait = this.link === 'lost' ? retryEveryMs : statusEveryMs;
    // Signed out, it is only asked whether the agent still wants a token.
    this.askSoon(document.hidden || this.link === 'signed-out' ? hiddenEveryMs : wait);
  }

  private fail(error: unknown): void {
    if (error instanceof Refusal && error.status === 401) return this.forget();
    // Somebody may be typing a token.
    if (this.link === 'signed-out') return;
    this.closeStream();
    this.link = this.status ? 'lost' : 'starting';
  }

  private async follow(): Promise<void> {
    const known = this.index;
    const status = await ask<Status>('/v1/status');
    const isNewAgent = this.isRestarted(status, known);
    if (isNewAgent) await this.begin(status);
    this.life = status.id;
    this.status = status;
    this.seenAt = Date.now();
    this.link = 'live';
    if (document.hidden && Date.now() - this.hiddenSince > hiddenStreamMs)
      return this.closeStream();
    if (!this.stream) this.openStream();
    const isDue = Date.now() - this.membersAt > 5000 + 25 * (this.members.size + this.gone.size);
    if (isDue && !isNewAgent) {
      await this.askMembers();
      await this.askProtocol();
      if (this.asksForTokens) this.take(await ask<Session>('/v1/session'));
      if (!this.role) return this.forget();
    }
    const isUnsteady = status.members.suspect > 0 || this.suspects.members.length > 0;
    if (isUnsteady || isDue) this.suspects = await ask<Suspects>('/v1/suspects');
    if (isDue || !this.leader) await this.askLeader();
  }

  /**
   * Whether this is another process than the one that answered last. A new id alone does not say so:
   * a member that was declared failed by mistake comes back with one, and its events go on.
   */
  private isRestarted(status: Status, known: number): boolean {
    if (!this.life || status.event_index < known) return true;
    return status.id !== this.life && status.uptime_s * 1000 < Date.now() - this.seenAt;
  }

  /** Of an agent that was not known, or was restarted. */
  private async begin(status: Status): Promise<void> {
    this.closeStream();
    const since = Math.max(0, status.event_index - eventsAtFirst);
    const [kept, protocol, suspects] = await Promise.all([
      ask<{ events: AgentEvent[] }>(`/v1/events?follow=false&since=${since}`),
      ask<Protocol>('/v1/protocol'),
      ask<Suspects>('/v1/suspects'),
      this.askMembers(),
      this.askLeader(),
    ]);
    this.protocol = protocol;
    this.suspects = suspects;
    if (this.life) this.addRestart(status);
    this.life = status.id;
    this.index = status.event_index;
    this.add(kept.events);
  }

  private async askLeader(): Promise<void> {
    try {
      this.leader = await ask<Leader>('/v1/leader');
    } catch (error) {
      // Nobody leads, or the agent takes no part in agreeing.
      const isAnswer = error instanceof Refusal && (error.status === 503 || error.status === 409);
      if (!isAnswer) throw error;
      this.leader = null;
    }
  }

  private async askMembers(): Promise<void> {
    const { index, life } = this;
    const list = await ask<MemberList>('/v1/members');
    this.self = list.self;
    this.members = new Map();
    this.gone.clear();
    for (const member of list.members) this.put(member);
    this.membersAt = Date.now();
    this.listsSeen++;
    // What came by the stream meanwhile may be newer than the list.
    const isLater = (event: Told) => event.life === life && event.index > index;
    for (const event of this.events.filter(isLater)) this.place(event);
  }

  private addRestart(status: Status): void {
    const member = this.members.get(status.name);
    const time = new Date(Date.now() - status.uptime_s * 1000).toISOString();
    if (!member) return;
    this.events.push({ index: 0, time, type: 'agent-restarted', member, life: status.id });
  }

  // --- Events -----------------------------------------------------------------------------------

  private add(events: AgentEvent[]): void {
    for (const event of events) {
      // The names of all members, in each view: nothing here shows them, and they add up.
      if (event.view) delete event.view.members;
      this.events.push({ ...event, life: this.life });
      this.index = Math.max(this.index, event.index);
    }
    if (this.events.length > eventsMax) this.events.splice(0, this.events.length - eventsMax);
    this.eventsSeen++;
  }

  private openStream(): void {
    const stream = new EventSource(`/v1/events?since=${this.index}`);
    this.stream = stream;
    let hasOpened = false;
    stream.addEventListener('open', () => (hasOpened = true));
    const onEvent = (message: MessageEvent<string>) => this.onEvent(JSON.parse(message.data));
    for (const type of eventTypes) stream.addEventListener(type, onEvent);
    // Some events are lost to us: the list of members has what came of them.
    stream.addEventListener('gap', () => (this.membersAt = 0));
    // It would come back by itself, but not after a refusal; and it is better to know first whether
    // this is the same agent.
    const onEnd = () => {
      if (this.stream !== stream) return;
      this.closeStream();
      // An agent that refuses the stream has too much to do already.
      this.askSoon(hasOpened ? 0 : statusEveryMs);
    };
    stream.addEventListener('closed', onEnd);
    stream.addEventListener('error', onEnd);
  }

  private closeStream(): void {
    this.stream?.close();
    this.stream = undefined;
  }

  private onEvent(event: AgentEvent): void {
    if (event.index <= this.index) return;
    this.add([event]);
    this.apply(event);
    this.changed();
  }

  private apply(event: AgentEvent): void {
    const { type, view, leader } = event;
    this.place(event);
    if (type === 'protocol-changed') void this.askProtocol().catch(() => undefined);
    if (view) this.leader = leader ? { name: leader, view: view.view } : null;
    if (type === 'member-suspect' || type === 'leader-changed') this.askSoon(50);
  }

  private put(member: Member): void {
    const hasEnded = member.state === 'failed' || member.state === 'left';
    const isGone = member.short_lived && hasEnded && member.name !== this.self;
    (isGone ? this.members : this.gone).delete(member.name);
    (isGone ? this.gone : this.members).set(member.name, member);
  }

  /** Puts the member of an event into the list, as it was right after it. */
  private place({ type, member }: AgentEvent): void {
    const known = this.members.get(member.name);
    if (type === 'member-reap') {
      // Its name may be another life's by now.
      if (known?.id === member.id) this.members.delete(member.name);
      if (this.gone.get(member.name)?.id === member.id) this.gone.delete(member.name);
    } else if (type.startsWith('member-')) {
      this.put({ ...member, rtt_ms: member.rtt_ms ?? known?.rtt_ms ?? null });
    }
  }
}
