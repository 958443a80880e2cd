// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The groups of the mock agent, and what its status says about them.

const nameLengthMax = 128;
const stuckMsMin = 10_000;
const idsMax = 8;
const ago = (seconds) => new Date(Date.now() - seconds * 1000).toISOString();
/** The API leaves out what is empty, zero or unknown. */
const sparse = (fields) => Object.fromEntries(Object.entries(fields).filter(([, value]) => value));

/** Shards lie in runs of four. `odd` has the state and the stuck time of some workers. */
function shardMap(members, shardCount, odd) {
  const workers = members.map(({ id, address }, at) => ({
    id,
    address,
    state: odd[at]?.[0] ?? 'active',
    stuck_ms: odd[at]?.[1] ?? 0,
  }));
  const shards = Array.from({ length: shardCount }, (_, shard) => {
    const owner = workers[(shard >> 2) % workers.length];
    const asked = owner?.stuck_ms > 0 && (owner.state !== 'active' || shard > shardCount * 0.8);
    return { shard, owner: owner?.id ?? '', token: owner ? 40 + (shard % 7) : 0, asked };
  });
  for (const worker of workers) {
    const own = shards.filter((shard) => shard.owner === worker.id);
    Object.assign(worker, { shards: own.length, asked: own.filter((one) => one.asked).length });
  }
  return { view: 212, workers, shards };
}

function problemOf({ shards, members, odd = {} }) {
  const states = Object.values(odd);
  if (shards && members.length === 0) return 'unowned';
  if (states.some(([state]) => state === 'condemned')) return 'condemned';
  if (states.some(([, stuckMs]) => stuckMs >= stuckMsMin)) return 'stuck';
  return members.some((member) => member.draining) ? 'draining' : '';
}

function lineOf(group) {
  const { name, members, shards, limit = 1 } = group;
  const [first] = members;
  const waiters = shards || name === 'cluster' ? 0 : Math.max(0, members.length - limit);
  return {
    group: name,
    view: 12,
    leader: first?.id ?? '',
    members: members.length,
    ...sparse({
      limit: group.limit,
      shards,
      waiters,
      agent: first?.agent,
      token_name: first?.token_name,
      held_since: first?.held_since,
      waiting_since: waiters && members[limit].joined_at,
      problem: problemOf(group),
    }),
  };
}

function makeGroups(flags, agents, named) {
  const group = (name, size, { id, token, seconds = 5000, ...more }) => {
    const members = Array.from({ length: size }, (_, at) => {
      const joined = ago(seconds / (1 + at));
      const agent = agents[(at + seconds) % agents.length];
      return {
        id: named(`${id}-${at + 1}`),
        address: more.shards ? `10.42.${at % 250}.17:8080` : '',
        since: at + 1,
        ttl: '10s',
        responsible: agents[0],
        agent,
        token_name: named(token, 64),
        joined_at: joined,
        ...sparse({
          held_since: (more.shards || at < (more.limit ?? 1)) && joined,
          draining: more.odd?.[at]?.[0] === 'draining',
          check: more.check,
        }),
      };
    });
    return { name: named(name), members, ...more };
  };
  const cluster = {
    name: 'cluster',
    members: agents.map((id) => ({ id, address: '', since: 1, ttl: null, responsible: '' })),
  };
  if (flags.groups === 'none') return [cluster];
  const some = (flag, make) => Array.from({ length: Number(flags[flag]) }, (_, at) => make(at));
  const billing = 'billing-worker-7c9d8f6b54.eu-central-1.compute.internal-48213-3w5e11264sgsf';
  const odd = { 3: ['active', 21_000], 7: ['condemned', 34_000], 11: ['draining', 150] };
  const faults = [
    group('billing/eu:1', 16, { id: billing, token: 'billing', shards: 1024, odd }),
    group('reports', 0, { shards: 64 }),
  ];
  const check = { type: 'tcp', target: '10.42.0.9:5432' };
  return [
    cluster,
    ...(flags.groups === 'faults' ? faults : []),
    group('mail', 3, { id: 'mailer', token: 'mail', shards: 12, odd: { 1: ['draining', 3000] } }),
    group('scheduler', 1 + Number(flags.waiters), { id: 'cron', token: 'ops', seconds: 273_601 }),
    group('shop/uploads', 5, { id: 'upload', token: 'shop', limit: 3, seconds: 742 }),
    group('db/primary', 1, { id: 'postgres', token: 'ops', check, seconds: 93_003 }),
    group('nightly-backup', 0, {}),
    ...some('locks', (at) =>
      group(`orders/${at}`, 1, { id: `checkout-${at}`, token: 'shop', seconds: 3 + (at % 900) }),
    ),
    ...some('shard-groups', (at) => group(`tenants/${at}`, 0, { shards: 32 })),
  ];
}

function makeStatus(flags, agents, named, groups) {
  const loss = (seconds, group, id, reason, token) => ({
    time: ago(seconds),
    group: named(group),
    id: named(id),
    reason,
    agent: agents[seconds % agents.length],
    token_name: named(token, 64),
  });
  const losses = [
    loss(95, 'mail', 'mailer-4', 'drained', 'mail'),
    loss(412, 'scheduler', 'cron-0', 'not-renewed', 'ops'),
    loss(9003, 'shop/uploads', 'upload-0', 'process-ended', 'shop'),
  ].slice(0, { none: 0, healthy: 1 }[flags.groups]);
  const reasons = 'not-renewed process-ended check-failed condemned removed drained'.split(' ');
  const sizes = groups.map((group) => group.members.length);
  const members = sizes.reduce((sum, size) => sum + size);
  return {
    leases_lost: Object.fromEntries(
      reasons.map((reason) => [reason, losses.filter((one) => one.reason === reason).length]),
    ),
    recent_losses: losses,
    limits: [
      { name: 'groups', used: sizes.filter(Boolean).length, limit: 120_000 },
      { name: 'members', used: members, limit: 250_000 },
      { name: 'largest_group', used: sizes.reduce((a, b) => Math.max(a, b)), limit: 100_000 },
      { name: 'bytes', used: members * 180, limit: 256 * 2 ** 20 },
    ],
  };
}

/** `answer(url)` gives the HTTP status and the body for a path under /v1/groups. */
export function mockGroups(flags, agents) {
  const named = (name, length = nameLengthMax) =>
    flags['long-names'] ? `${name}-`.padEnd(length, '0123456789abcdef') : name;
  const groups = makeGroups(flags, agents, named).sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const group of groups) group.line = lineOf(group);
  const rank = ({ line }) => {
    if (line.problem) return line.problem === 'draining' ? 1 : 0;
    return line.waiters ? 2 : line.members ? 3 : 4;
  };
  const problemsFirst = groups.toSorted((a, b) => rank(a) - rank(b));
  const freshness = { consistency: 'local', stale_ms: JSON.parse(flags['stale-ms']) };

  function list(query, limit) {
    const [prefix, search, agent] = ['prefix', 'search', 'agent'].map(
      (key) => query.get(key) ?? '',
    );
    const found = (query.get('order') === 'problems' ? problemsFirst : groups).filter(
      ({ name, line, members }) =>
        name.startsWith(prefix) &&
        (name.includes(search) || line.leader.includes(search)) &&
        (!agent || members.some((member) => member.agent === agent)),
    );
    const lines = found.slice(0, limit).map(({ line, members }) => {
      if (!agent) return line;
      const own = members.filter((member) => member.agent === agent);
      const ids = own.slice(0, idsMax).map((member) => member.id);
      return { ...line, ids, ...sparse({ holds: own.filter((one) => one.held_since).length }) };
    });
    const unknown = sparse({ unknown_leases: agent && Number(flags['unknown-leases']) });
    return { count: lines.length, total: found.length, ...unknown, groups: lines, ...freshness };
  }

  function answer({ pathname, searchParams }) {
    const refuse = (status, code, message) => [status, { error: { code, message } }];
    if (flags['refuse-groups']) return refuse(503, 'no-quorum', 'no majority can be reached');
    const limit = Number(searchParams.get('limit') ?? Infinity);
    const [name, part] = pathname.split('/').slice(3).map(decodeURIComponent);
    if (!name) return [200, list(searchParams, limit)];
    const group = groups.find((one) => one.name === name);
    if (!group) return refuse(404, 'unknown-group', `there is no group '${name}'`);
    const { members, shards, odd = {} } = group;
    if (part === 'shards') return [200, { ...shardMap(members, shards, odd), ...freshness }];
    const shown = { count: members.length, members: members.slice(0, limit) };
    return [
      200,
      { group: name, ...sparse({ limit: group.limit, shards }), ...shown, ...freshness },
    ];
  }

  const status = { ...makeStatus(flags, agents, named, groups), stale_ms: freshness.stale_ms };
  return { answer, status };
}
