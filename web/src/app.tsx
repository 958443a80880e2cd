// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Member, State } from './api';
import { clockTime, count, dayOf, duration } from './format';
import { Groups } from './groups';
import { MemberDialog } from './member_dialog';
import type { Model } from './model';
import { Overview } from './overview';
import { useRoute } from './route';
import { SignIn } from './sign_in';
import { Services } from './services';
import { Settings } from './settings';
import { applyTheme, theme, themes } from './theme';

const pages = { '': 'Members', groups: 'Groups', services: 'Services', settings: 'Settings' };
type Page = keyof typeof pages;

export function App({ model }: { model: Model }) {
  const route = useRoute();
  const page = Object.hasOwn(pages, route.page) ? (route.page as Page) : '';
  const [open, setOpen] = useState<string | null>(null);
  const { status } = model;
  showInTab(model);
  if (model.link === 'signed-out') return <SignIn model={model} />;
  if (!status) return <p class="starting">Asking the agent…</p>;
  const member = open === null ? undefined : (model.members.get(open) ?? model.gone.get(open));
  return (
    <>
      <Header model={model} page={page} />
      <Notices model={model} />
      <main class={model.isCurrent ? '' : 'is-stale'}>
        {page === '' && <Overview model={model} onOpen={(one: Member) => setOpen(one.name)} />}
        {page === 'groups' && <Groups model={model} query={route.query} />}
        {page === 'services' && <Services onOpen={setOpen} />}
        {page === 'settings' && <Settings model={model} />}
      </main>
      {member && <MemberDialog model={model} member={member} onClose={() => setOpen(null)} />}
    </>
  );
}

function Header({ model, page }: { model: Model; page: Page }) {
  const { status } = model;
  return (
    <header class="top">
      <a class="brand" href="#" aria-label="rollcall: members">
        <Logo />
        <span class="cluster">{status?.cluster}</span>
      </a>
      <nav aria-label="Pages">
        {Object.entries(pages).map(([name, title]) => (
          <a key={name} href={`#${name}`} aria-current={name === page ? 'page' : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <div class="top-end">
        <LinkState model={model} />
        <ThemeButton />
        {model.asksForTokens && (
          <button class="quiet" onClick={() => void model.signOut()}>
            Sign out
          </button>
        )}
      </div>
    </header>
  );
}

/** A register of nine, of whom one is missing. */
function Logo() {
  const places = [0, 1, 2, 3, 4, 5, 6, 7, 8];
  return (
    <svg class="logo" viewBox="0 0 22 22" width="22" height="22" aria-hidden="true">
      {places.map((at) => (
        <rect
          key={at}
          class={at === 5 ? 'missing' : ''}
          x={(at % 3) * 8}
          y={Math.floor(at / 3) * 8}
          width="6"
          height="6"
          rx="1.5"
        />
      ))}
    </svg>
  );
}

function LinkState({ model }: { model: Model }) {
  const words = { live: model.isCurrent ? 'Live' : 'Checking…', lost: 'Not live' };
  return (
    <span
      class={`link ${model.isCurrent ? 'live' : 'lost'}`}
      title={`The agent ${model.status?.name} tells this page`}
    >
      <i aria-hidden="true" />
      {words[model.link === 'live' ? 'live' : 'lost']}
      <span class="link-agent"> from {model.status?.name}</span>
    </span>
  );
}

function ThemeButton() {
  const [now, setNow] = useState(theme);
  const next = themes[(themes.indexOf(now) + 1) % themes.length]!;
  const choose = () => {
    applyTheme(next);
    setNow(next);
  };
  const label = { auto: 'Auto', light: 'Light', dark: 'Dark' }[now];
  return (
    <button
      class="quiet"
      onClick={choose}
      title="Colours: as the system, light or dark"
      aria-label={`Colours: ${label}. Change to ${next}`}
    >
      <span aria-hidden="true">{{ auto: '◐', light: '○', dark: '●' }[now]}</span>
      <span class="theme-name"> {label}</span>
    </button>
  );
}

const phases: Record<string, string> = {
  starting: 'This agent is starting.',
  joining: 'This agent is still joining its cluster and may not know every member yet.',
  leaving: 'This agent is leaving the cluster.',
  left: 'This agent has left the cluster. What it shows of other members is out of date.',
  conflict:
    'Another live member has the same name as this agent, so this agent stays outside the cluster.',
  aside:
    'This agent has network problems of its own and has stepped aside. Ask another agent who is alive.',
};

const shutOut =
  'This agent is not in the cluster: the other members have another key, or require another identity. ' +
  'Run `rollcall doctor` on its machine.';

function votersDown({ status, members, gone }: Model): string | undefined {
  const voters = status?.agreement?.voters ?? [];
  const down = voters.filter(
    (name) => gone.has(name) || ['failed', 'left'].includes(members.get(name)?.state ?? ''),
  );
  if (down.length === 0) return undefined;
  const who = down.length === 1 ? `Voter ${down[0]} is` : `Voters ${down.join(', ')} are`;
  const isBareMajority = voters.length - down.length === Math.floor(voters.length / 2) + 1;
  return `${who} down.${isBareMajority ? ' One more failure stops writes.' : ''}`;
}

function Notices({ model }: { model: Model }) {
  const status = model.status!;
  const notices: ComponentChildren[] = [];
  if (model.link === 'lost') {
    return (
      <div class="notices" role="alert">
        <p class="lost">
          <b>Lost the agent, trying again.</b> What you see is from {when(model.seenAt)},{' '}
          {duration(Date.now() - model.seenAt)} ago.
        </p>
      </div>
    );
  }
  const { agreement, phase, health, faults } = status;
  if (status.shut_out) notices.push(shutOut);
  else if (phases[phase]) notices.push(phases[phase]);
  if (status.shut_out) {
    // It has no log because it is not in.
  } else if (agreement?.trouble) notices.push(`No agreement possible: ${agreement.trouble}`);
  else if (agreement?.voters_lack)
    notices.push(votersDown(model) ?? `Voters: ${agreement.voters_lack}`);
  if (health >= 3) {
    notices.push(
      `This agent is overloaded (health ${health} of 8, 0 is best) and may notice changes late.`,
    );
  }
  if (faults > 0) notices.push(`Faults set on purpose in this agent’s network: ${faults}.`);
  if (notices.length === 0) return null;
  return (
    <div class="notices" role="status">
      {notices.map((text, at) => (
        <p key={at}>{text}</p>
      ))}
    </div>
  );
}

function when(time: number): string {
  const isToday = new Date(time).toDateString() === new Date().toDateString();
  return isToday ? clockTime(time) : `${dayOf(time)}, ${clockTime(time)}`;
}

// --- The browser's tab: seen all day, while the page is not --------------------------------------

type Seen = State | 'lost' | 'unknown';
const colours: Record<Seen, string> = {
  alive: '#2f86c1',
  suspect: '#e9a100',
  failed: '#cf3a1d',
  left: '#2f86c1',
  lost: '#7c8791',
  unknown: '#7c8791',
};
const ring = '<circle cx="8" cy="8" r="5" fill="none" stroke-width="3" stroke="#7c8791"/>';
let shown = '';

const failedCount = ({ status, gone }: Model): number =>
  (status?.members.failed ?? 0) - [...gone.values()].filter((one) => one.state === 'failed').length;

/** Only what is so now may look calm. */
function worstOf(model: Model): Exclude<Seen, 'left'> {
  const { link, status } = model;
  if (link === 'lost') return 'lost';
  if (link !== 'live' || !status) return 'unknown';
  if (failedCount(model) > 0) return 'failed';
  return status.members.suspect > 0 ? 'suspect' : 'alive';
}

function showInTab(model: Model): void {
  const members = model.status?.members;
  const name = model.status?.cluster ?? 'rollcall';
  const worst = worstOf(model);
  const lead = {
    lost: 'no answer · ',
    unknown: model.link === 'signed-out' ? 'signed out · ' : '',
    failed: `${count(failedCount(model))} failed · `,
    suspect: `${count(members?.suspect ?? 0)} suspected · `,
    alive: '',
  }[worst];
  const title = `${lead}${name} · rollcall`.replace('rollcall · rollcall', 'rollcall');
  if (title === shown) return;
  shown = document.title = title;
  const shape = {
    alive: '<rect x="2" y="2" width="12" height="12" rx="3"/>',
    suspect: '<path d="M8 1l7.5 14h-15z"/>',
    failed: '<path d="M4 1l4 4 4-4 3 3-4 4 4 4-3 3-4-4-4 4-3-3 4-4-4-4z"/>',
    lost: ring,
    unknown: ring,
  }[worst];
  const picture = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16" fill="${colours[worst]}">${shape}</svg>`;
  document
    .querySelector('link[rel=icon]')
    ?.setAttribute('href', `data:image/svg+xml,${encodeURIComponent(picture)}`);
}
