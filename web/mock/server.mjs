// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// An agent that is not there, for work on the page and to measure it: a cluster of any size, made up,
// in which something goes on happening.
//   node mock/server.mjs [--overtake] [--port 7480] [--members 1000] [--failed 3] [--suspects 4] [--events-per-s 1] [--seed 1]
//                        [--name-form node#] [--groups faults|healthy|none] [--locks 6] [--waiters 2]
//                        [--shard-groups 0] [--long-names] [--stale-ms 0|null] [--refuse-groups]
//                        [--unknown-leases 0]
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { parseArgs } from 'node:util';
import { mockGroups } from './groups.mjs';

const text = (value) => ({ type: 'string', default: value });
const { values: flags } = parseArgs({
  options: {
    port: text('7480'),
    members: text('1000'),
    failed: text('3'),
    suspects: text('4'),
    'events-per-s': text('1'),
    seed: text('1'),
    // # is the member's number.
    'name-form': text('node#'),
    // A member fails while the second list of members is on its way.
    overtake: { type: 'boolean', default: false },
    groups: text('faults'),
    locks: text('6'),
    waiters: text('2'),
    // More groups whose shards have no owner.
    'shard-groups': text('0'),
    // Groups, ids and tokens have the longest names that are allowed.
    'long-names': { type: 'boolean', default: false },
    'unknown-leases': text('0'),
    'stale-ms': text('0'),
    'refuse-groups': { type: 'boolean', default: false },
  },
});
const size = Number(flags.members);
let state = Number(flags.seed);
const random = () => {
  state = (state * 1103515245 + 12345) % 2147483648;
  return state / 2147483648;
};
const hex = (digits) =>
  Array.from({ length: digits }, () => Math.floor(random() * 16).toString(16)).join('');
const ago = (seconds) => new Date(Date.now() - seconds * 1000).toISOString();

const zones = ['eu-1a', 'eu-1b', 'us-2a'];
const roles = ['web', 'api', 'db', 'cache'];
const members = Array.from({ length: size }, (_, at) => ({
  name: flags['name-form'].replace('#', at + 1),
  id: hex(32),
  address: `10.0.${Math.floor(at / 250)}.${(at % 250) + 1}:7420`,
  state: 'alive',
  incarnation: 2,
  since: ago(86_400 + random() * 500_000),
  tags: { zone: zones[at % 3], role: roles[at % 4] },
  rtt_ms:
    at === 0 ? null : Number((0.2 * Math.exp(random() * 2 + (at % 3 === 2 ? 3 : 0))).toFixed(3)),
  version: '0.2.0',
}));
const self = members[0];
const life = self.id;
const leader = members[Math.min(1, size - 1)].name;
const counts = () => {
  const all = { alive: 0, suspect: 0, failed: 0, left: 0 };
  for (const member of members) all[member.state]++;
  return all;
};

// --- Events -------------------------------------------------------------------------------------

const events = [];
const streams = new Set();
let view = 17;
const frame = (event) =>
  `event: ${event.type}\nid: ${event.index}\ndata: ${JSON.stringify(event)}\n\n`;
function tell(type, member, more = {}, time = ago(0)) {
  const event = { index: events.length + 1, time, type, member: { ...member }, ...more };
  events.push(event);
  for (const stream of streams) stream.write(frame(event));
}
function change(member, to, type, seconds = 0) {
  if (!member) return;
  member.state = to;
  member.since = ago(seconds);
  tell(type, member, { by: members[Math.floor(random() * size)].name }, member.since);
  if (type !== 'member-failed' && type !== 'member-join') return;
  const cause = type === 'member-failed' ? 'failed' : 'joined';
  const now = { group: 'cluster', view: ++view, leader, cause, term: 4, index: view * 3 };
  tell(
    'view',
    self,
    {
      leader,
      view: now,
      message: `view ${view} (${cause}): ${counts().alive} members, led by ${leader}`,
    },
    member.since,
  );
}
const pick = (wanted) => {
  const found = members.filter(
    (member) => member !== self && member.name !== leader && member.state === wanted,
  );
  return found[Math.floor(random() * found.length)];
};

for (const member of members.slice(0, 400))
  tell('member-join', member, {}, ago(3300 + random() * 2));
const settings = {
  scope: 'cluster',
  changes: [{ name: 'probe-interval', from: '1s', to: '500ms' }],
};
tell('protocol-changed', self, { by: leader, settings }, ago(2400));
tell('user-event', members.at(-1), { user: { name: 'deploy', payload: 'v7' } }, ago(1900));
for (const seconds of [1500, 1460, 700]) {
  const member = pick('alive');
  if (!member || size < 4) continue;
  change(member, 'suspect', 'member-suspect', seconds);
  change(member, 'alive', 'member-alive', seconds - 2);
}
for (let at = 0; at < Number(flags.failed); at++)
  change(pick('alive'), 'failed', 'member-failed', 420 - at * 3);
for (let at = 0; at < Number(flags.suspects); at++)
  change(pick('alive'), 'suspect', 'member-suspect', 2 - at * 0.1);

/** Somebody is suspected, answers, fails or comes back. */
function happen() {
  const at = random();
  const limit = { suspect: Number(flags.suspects), failed: Number(flags.failed) };
  const now = counts();
  if (now.suspect > limit.suspect)
    change(
      pick('suspect'),
      at < 0.8 ? 'alive' : 'failed',
      at < 0.8 ? 'member-alive' : 'member-failed',
    );
  else if (now.failed > limit.failed) change(pick('failed'), 'alive', 'member-join');
  else if (pick('alive')) change(pick('alive'), 'suspect', 'member-suspect');
}
const rate = Number(flags['events-per-s']);
if (rate > 0) setInterval(happen, 1000 / rate);

// --- The API ------------------------------------------------------------------------------------

const groups = mockGroups(
  flags,
  members.map((member) => member.name),
);
const protocol = {
  detector: 'pingack',
  suspicion: 'enabled',
  suspicion_time: 'auto',
  version: 3,
  by: leader,
  etag: '3-68eee7e9',
  profile: 'rollcall',
};
const unsteady = (member) => ({
  ...member,
  flaps: 1,
  penalty: 1,
  time_allowed_ms: 8000,
  hold_down_ms: 0,
});
const started = Date.now();
let listsAsked = 0;
const answers = {
  '/v1/session': () => ({ tokens: false, role: 'operate' }),
  '/v1/members': () => ({ cluster: 'production', self: self.name, count: size, members }),
  '/v1/suspects': () => ({
    members: members.filter((one) => one.state === 'suspect').map(unsteady),
    damped: [],
  }),
  '/v1/protocol': () => protocol,
  '/v1/status': () => ({
    cluster: 'production',
    name: self.name,
    id: life,
    version: '0.2.0',
    phase: 'joined',
    uptime_s: (Date.now() - started) / 1000 + 86_400,
    health: 0,
    suspicions: 41,
    failures: 3,
    event_index: events.length,
    faults: 0,
    members: counts(),
    agreement: {
      engine: 'raft',
      leader,
      term: 4,
      voters: members.slice(0, 3).map((one) => one.name),
      voters_wanted: Math.min(3, size),
      trouble: '',
      voters_lack: '',
      ...groups.status,
    },
  }),
  '/v1/leader': () => ({
    name: leader,
    address: members[1]?.address ?? self.address,
    view,
    term: 4,
  }),
  '/v1/services': () => ({
    count: 3,
    services: [
      { service: 'api', count: 4, passing: 4, tags: ['eu', 'v2'] },
      { service: 'cache', count: 2, passing: 0, tags: [] },
      { service: 'web', count: 12, passing: 11, tags: ['eu'] },
    ],
  }),
  '/v1/config': () => ({
    name: {
      value: self.name,
      default: '',
      origin: 'flag --name',
      scope: 'local',
      taken: 'at start',
      help: "This member's name, unique in the cluster.",
    },
    'probe-interval': {
      value: '500ms',
      default: '1s',
      origin: 'cluster',
      scope: 'cluster',
      taken: 'at once',
      help: 'How often a member is probed.',
    },
  }),
};
const types = { js: 'text/javascript', css: 'text/css', html: 'text/html; charset=utf-8' };

createServer((request, response) => {
  const url = new URL(request.url, 'http://localhost');
  const answer = answers[url.pathname];
  const send = (status, type, body) =>
    response.writeHead(status, { 'Content-Type': type }).end(body);
  if (url.pathname === '/v1/events') {
    const since = Number(
      request.headers['last-event-id'] ?? url.searchParams.get('since') ?? events.length,
    );
    const kept = events.slice(since);
    if (url.searchParams.get('follow') === 'false')
      return send(200, 'application/json', JSON.stringify({ events: kept, gap: false }));
    response.writeHead(200, { 'Content-Type': 'text/event-stream' });
    response.write(kept.map(frame).join('') || ': none yet\n\n');
    streams.add(response);
    return request.on('close', () => streams.delete(response));
  }
  if (url.pathname.startsWith('/v1/groups')) {
    const [status, body] = groups.answer(url);
    return send(status, 'application/json', JSON.stringify(body));
  }
  if (answer) {
    const body = JSON.stringify(answer());
    const isOvertaken = flags.overtake && url.pathname === '/v1/members' && ++listsAsked === 2;
    if (isOvertaken) change(pick('alive'), 'failed', 'member-failed');
    return setTimeout(send, isOvertaken ? 500 : 0, 200, 'application/json', body);
  }
  const name = url.pathname === '/' ? 'index.html' : url.pathname.replace('/dashboard/', '');
  if (!/^(index\.html|app\.(js|css))$/.test(name))
    return send(404, 'application/json', '{"error":{"code":"unknown-path","message":"not here"}}');
  return send(
    200,
    types[name.split('.').at(-1)],
    readFileSync(new URL(`../dist/${name}`, import.meta.url)),
  );
}).listen(Number(flags.port), '127.0.0.1', () =>
  console.log(`http://127.0.0.1:${flags.port}/ has ${size} members`),
);
