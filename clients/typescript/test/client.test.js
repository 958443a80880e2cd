// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// These tests need an agent in ROLLCALL_HTTP; scripts/languages starts one. They cover what is
// particular to Node, and the conformance suite covers the rest.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as rollcall from 'rollcall-cluster';

const nothing = () => undefined;
const stopped = (lease) => lease.signal.aborted || once(lease.signal, 'abort');

let wallShift = 0;
const realNow = Date.now;
Date.now = () => realNow() + wallShift;
/** Lets every lease run out, as if the host had slept. */
const oversleep = () => (wallShift += 3_600_000);

function connect(t, warnings = []) {
  const client = new rollcall.Client({ logger: { warn: (line) => warnings.push(line) } });
  t.after(() => client.close());
  return client;
}

test('a lock gives the result or the error of its work, and is then free', async (t) => {
  const client = connect(t);
  assert.equal(await client.lock('result', () => 42), 42);
  const failure = new Error('out of stock');
  await assert.rejects(
    client.tryLock('result', () => Promise.reject(failure)),
    failure,
  );
  await client.tryLock('result', nothing);
});

test('a text from the environment does not turn the witness on', async (t) => {
  const locking = connect(t).lock('text', { endsWithProcess: 'false' }, nothing);
  await assert.rejects(locking, {
    name: 'InvalidError',
    message: /endsWithProcess.*true or false/,
  });
});

test('a wait ends with HeldError, or with the reason of its signal', async (t) => {
  const client = connect(t);
  await client.lock('wait', async () => {
    const began = performance.now();
    await assert.rejects(client.tryLock('wait', { waitMs: 300 }, nothing), rollcall.HeldError);
    assert.ok(performance.now() - began >= 300);
    const signal = AbortSignal.timeout(50);
    await assert.rejects(client.lock('wait', { signal }, nothing), { name: 'TimeoutError' });
  });
});

test('the signal reads the clock, and a lost lock has the failure as its cause', async (t) => {
  const failure = new Error('out of stock');
  let reason;
  const locked = connect(t).lock('lost', (lease) => {
    oversleep();
    reason = lease.signal.reason;
    throw failure;
  });
  await assert.rejects(locked, { name: 'LostError', cause: failure });
  assert.ok(reason instanceof rollcall.LostError);
});

test('a leader goes on after work that fails for its loss', async (t) => {
  const [warnings, tokens] = [[], []];
  await connect(t, warnings).lead('turns', (lease) => {
    if (tokens.push(lease.token) === 1) oversleep();
    lease.check();
  });
  assert.ok(tokens.length === 2 && tokens[1] > tokens[0]);
  assert.match(warnings.join(), /no longer leads/);
});

test('a shard that is asked for stays valid', async (t) => {
  const [client, options, reasons] = [connect(t), { balanceAfterMs: 0 }, []];
  let second;
  await client.shards('asked', 2, options, async (lease) => {
    second ??= client.shards('asked', 2, options, () => void client.close());
    await stopped(lease);
    lease.check();
    reasons.push(lease.signal.reason.name);
  });
  await second;
  assert.deepEqual(reasons, ['AskedError', 'ClosedError']);
});

test('a shard that throws is logged, and runs again after growing pauses', async (t) => {
  const [warnings, stop, began] = [[], new AbortController(), performance.now()];
  await connect(t, warnings).shards('poison', 1, { signal: stop.signal }, () => {
    if (warnings.length === 3) stop.abort();
    throw new Error('bad record');
  });
  assert.match(warnings[0], /shard 0 of poison has failed: Error: bad record/);
  assert.ok(performance.now() - began > 690);
});

test('each work runs in the context of its caller', async (t) => {
  const [client, user, names] = [connect(t), new AsyncLocalStorage(), ['ada', 'bob', 'eve']];
  const lock = (name) => user.run(name, () => client.lock(`user/${name}`, () => user.getStore()));
  assert.deepEqual(await Promise.all(names.map(lock)), names);
});

test('a save that fails is logged, even with an error that looks like a stop', async (t) => {
  const saves = {
    ClosedError: (client) => client.lookup('db'),
    TimeoutError: () => sleep(10_000, undefined, { signal: AbortSignal.timeout(1) }),
  };
  for (const [name, save] of Object.entries(saves)) {
    const warnings = [];
    const client = connect(t, warnings);
    await client.shards(`save/${name}`, 1, () => {
      void client.close();
      return save(client);
    });
    assert.match(warnings.join(), new RegExp(name));
  }
});

test('many calls share a signal without a warning of Node', async (t) => {
  const [client, { signal }, warnings] = [connect(t), new AbortController(), []];
  process.on('warning', (warning) => warnings.push(warning));
  const names = Array.from({ length: 50 }, (_, i) => `shared/${i}`);
  await Promise.all(names.map((name) => client.lock(name, { signal }, nothing)));
  await Promise.all(names.map(() => client.lookup('web', { signal })));
  assert.deepEqual(warnings, []);
});

test("a watcher sees the leader's address and meta", async (t) => {
  const client = connect(t);
  await client.lead('watched', { address: '10.0.0.1:80', meta: { zone: 'eu-1' } }, async () => {
    const watch = client.watchLeader('watched');
    const { value } = await watch.next();
    await watch.return();
    assert.deepEqual([value.address, value.meta.zone], ['10.0.0.1:80', 'eu-1']);
  });
});

async function firstLeader(client, group) {
  for await (const leader of client.watchLeader(group)) return leader;
}

test('setMeta replaces the meta until the lease is lost', async (t) => {
  const client = connect(t);
  const locked = client.lock('meta', { meta: { zone: 'eu-1' } }, async (lease) => {
    await lease.setMeta({ step: '<é>' });
    const values = ['\ud83d', 80, 'x'.repeat(1025), 'x'.repeat(1 << 16)];
    for (const meta of [undefined, null, [], new Map(), ...values.map((step) => ({ step }))]) {
      await assert.rejects(lease.setMeta(meta), rollcall.InvalidError);
    }
    const { meta } = await firstLeader(client, 'meta');
    assert.deepEqual([meta.step, meta.zone], ['<é>', undefined]);
    await lease.setMeta({});
    assert.equal((await firstLeader(client, 'meta')).meta.step, undefined);
    oversleep();
    await assert.rejects(lease.setMeta({}), rollcall.LostError);
  });
  await assert.rejects(locked, (error) => error instanceof rollcall.LostError && !error.cause);
});

test('any text names a lock', async (t) => {
  const client = connect(t);
  for (const name of ['..', 'a b', '100%s', '\ufffd', '🔒'.repeat(64)]) {
    await client.tryLock(name, async () => {
      assert.ok(await firstLeader(client, name));
      const isHeld = (error) => error.message.startsWith(`${name} is held`);
      await assert.rejects(client.tryLock(name, nothing), isHeld);
    });
  }
  const tooLong = '🔒'.repeat(64) + 'x';
  for (const name of ['', 'a\n', 'a\x7f', 'a\x9f', 'a\ud83d', 'auto', 'cluster', tooLong, 7]) {
    await assert.rejects(client.tryLock(name, nothing), rollcall.InvalidError);
  }
  await assert.rejects(firstLeader(client, 'a\ud83d'), rollcall.InvalidError);
});

test('many watches with long names fit into their requests', async (t) => {
  const client = connect(t);
  const names = Array.from({ length: 300 }, (_, i) => `${i}`.padEnd(256, '"'));
  await Promise.all(names.map((name) => firstLeader(client, name)));
});

test('a lookup shows every field of a service', async (t) => {
  const client = connect(t);
  const fields = { id: 'syslog-a', address: 'fd00::7', port: 514, tags: ['eu'], weight: 3 };
  const meta = { zone: 'eu-1' };
  const { id } = await client.serve({ name: 'syslog', checkPort: false, meta, ...fields });
  await assert.rejects(client.serve({ name: 'syslog', port: 515, id }), rollcall.ConflictError);
  for await (const instances of client.watchService('syslog')) if (instances.length > 0) break;
  const [found] = await client.lookup('syslog');
  assert.deepEqual(found, { ...found, ...fields, meta, hostPort: '[fd00::7]:514' });
});

test('a client keeps the process alive only while a call runs', () => {
  const program = `
    import { Client } from 'rollcall-cluster';
    const client = new Client();
    await client.serve({ name: 'cron' });
    for await (const leader of client.watchLeader('idle')) break;
    console.log(await client.lock('idle', () => 'done'));`;
  const options = { cwd: import.meta.dirname, encoding: 'utf8', timeout: 25_000 };
  const words = ['--input-type=module', '--eval', program];
  assert.equal(execFileSync(process.execPath, words, options), 'done\n');
});

test('bad values are refused', async (t) => {
  for (const options of [
    { agents: ['db1:http'] },
    { agents: ['db1:70000'] },
    { agents: 'db1:7480' },
    { token: 'two words' },
    { token: '@/dev/zero' },
    { token: '@/dev/null' },
    { caFile: '/dev/null' },
    { certFile: 'missing.crt' },
    { http: 'db1' },
  ]) {
    assert.throws(() => new rollcall.Client(options), rollcall.InvalidError);
  }
  const client = connect(t);
  for (const options of [
    { ttlMs: 10 },
    { ttlMs: NaN },
    { ttl: 10_000 },
    { limit: 0 },
    { waitMs: 1000 },
    { address: 'x'.repeat(1 << 16) },
    { meta: { half: '\ud83d' } },
    { meta: { port: 80 } },
  ]) {
    await assert.rejects(client.lock('invalid', options, nothing), rollcall.InvalidError);
  }
  await assert.rejects(client.lock('invalid', nothing, {}), rollcall.InvalidError);
  await assert.rejects(client.shards('invalid', 0, nothing), rollcall.InvalidError);
  await assert.rejects(client.lookup('../members'), rollcall.InvalidError);
  await client.close();
  await assert.rejects(client.lock('invalid', nothing), rollcall.ClosedError);
});
