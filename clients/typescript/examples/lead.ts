// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { setTimeout } from 'node:timers/promises';
import { Client } from 'rollcall-cluster';

const client = new Client();
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());

await client.lead('scheduler', { signal: stop.signal }, async (lease) => {
  for (;;) {
    lease.check();
    console.log(`scheduling with token ${lease.token}`);
    await setTimeout(1000, undefined, { signal: lease.signal });
  }
});
await client.close();
