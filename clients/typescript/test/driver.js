// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Lets the conformance suite of docs/conformance.md test the TypeScript client.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as rollcall from 'rollcall-cluster';

const OUTCOMES = {
  WorkFailed: 'failed',
  AbortError: 'cancelled',
  ClosedError: 'cancelled',
  LostError: 'lost',
  HeldError: 'held',
  UnavailableError: 'unavailable',
  InvalidError: 'invalid',
  DeniedError: 'denied',
  ConflictError: 'conflict',
  TooOldError: 'too-old',
};

const client = new rollcall.Client();
const cancels = new Map();
const works = new Map();
const say = (...words) => process.stdout.write(words.join(' ') + '\n');

let endsWithProcess;
let wallShift = 0;
const realNow = Date.now;
Date.now = () => realNow() + wallShift;

async function work(job, lease) {
  const key = `${job} ${lease.shard} ${lease.token}`;
  const outcome = new Promise((finish) => works.set(key, { lease, finish }));
  const reportStop = () => say('stopping', key);
  say('started', key);
  lease.signal.addEventListener('abort', reportStop);
  if (lease.signal.aborted) reportStop();
  const hasFailed = (await outcome) === 'error';
  lease.signal.removeEventListener('abort', reportStop);
  if (hasFailed) throw Object.assign(new Error('the suite wants this'), { name: 'WorkFailed' });
}

async function report(job, states, wordsOf) {
  for await (const state of states) say('state', job, ...wordsOf(state));
}

async function runJob(words, signal) {
  const [kind, job, name, ttl, count] = words;
  const options = { signal, ttlMs: Number(ttl), endsWithProcess };
  const run = (lease) => work(job, lease);
  const hostPorts = (instances) => instances.map((instance) => instance.hostPort);
  const address = (member) => member?.address ?? '-';
  switch (kind) {
    case 'close':
      await client.close();
      return cancels.forEach((cancel, other) => other !== job && cancel.abort());
    case 'lock':
      return client.lock(name, { ...options, limit: Number(count) }, run);
    case 'try':
      return client.tryLock(name, { ...options, limit: Number(count) }, run);
    case 'lead':
      return client.lead(name, options, run);
    case 'shards':
      return client.shards(name, Number(count), { ...options, balanceAfterMs: 0 }, run);
    case 'set-meta':
      return works.get(words.slice(2, 5).join(' ')).lease.setMeta({ step: words[5] });
    case 'serve': {
      const serving = await client.serve({ name, ttlMs: Number(ttl), port: +count }, { signal });
      say('state', job, serving.id);
      if (!signal.aborted) await once(signal, 'abort');
      return serving.close();
    }
    case 'lookup':
      return report(job, [await client.lookup(name, { signal })], hostPorts);
    case 'watch-service':
      return report(job, client.watchService(name, { signal }), hostPorts);
    case 'watch-leader':
      return report(job, client.watchLeader(name, { signal }), (leader) => [address(leader)]);
    case 'watch-shards':
      return report(job, client.watchShards(name, { signal }), (map) => map.owners.map(address));
  }
}

function check(lease, busyMs) {
  for (const end = performance.now() + busyMs; performance.now() < end;);
  try {
    lease.check();
    return lease.watched ? 'watched' : 'held';
  } catch {
    return 'lost';
  }
}

function obey(words) {
  const [command, first, second, , last] = words;
  const found = works.get(words.slice(1, 4).join(' '));
  if (command === 'cancel') return cancels.get(first).abort();
  if (command === 'return') return found.finish(last);
  if (command === 'check') return say('answer', check(found.lease, Number(last)));
  if (command === 'shard-of') return say('answer', rollcall.shardOf(first, Number(second)));
  if (command === 'child') return say('answer', spawn('sleep', ['600'], { stdio: 'ignore' }).pid);
  if (command === 'witness') {
    endsWithProcess = true;
    return say('answer ok');
  }
  if (command === 'collect') {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    return say('answer ok');
  }
  if (command === 'sleep' || command === 'set-clock') {
    wallShift += Number(first);
    return say('answer ok');
  }
  const cancel = new AbortController();
  cancels.set(first, cancel);
  runJob(words, cancel.signal).then(
    () => say('done', first, cancel.signal.aborted ? 'cancelled' : 'ok'),
    (error) => say('done', first, OUTCOMES[error.name], error.message.replaceAll('\n', ' ')),
  );
}

let isClosed = false;
say('ready hold bell batches tls shard-of clock discovery witness set-meta');
for await (const line of createInterface({ input: process.stdin })) {
  isClosed ||= line.startsWith('close ');
  obey(line.split(' '));
}
if (!isClosed) process.exit();
