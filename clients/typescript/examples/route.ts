// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { Client } from 'rollcall-cluster';

const key = process.argv[2] ?? 'user:7';
for await (const shards of new Client().watchShards('clicks')) {
  const owner = shards.ownerOf(key);
  if (owner) console.log(`${key} goes to ${owner.address}`);
}
