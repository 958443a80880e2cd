// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Client } from 'rollcall-cluster';

const client = new Client();
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());

const options = { address: process.argv[2], signal: stop.signal };
await client.shards('clicks', 12, options, async (lease) => {
  console.log(`starting shard ${lease.shard} with token ${lease.token}`);
  if (!lease.signal.aborted) await once(lease.signal, 'abort');
  lease.check();
  console.log(`saving shard ${lease.shard}`);
});
await client.close();
