// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Client } from 'rollcall-cluster';

const server = createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
await once(server, 'listening');
const { address, port } = server.address() as AddressInfo;

const client = new Client();
await client.serve({ name: 'hello', address, port });
for await (const instances of client.watchService('hello')) {
  for (const instance of instances) console.log(`hello is at ${instance.hostPort}`);
}
