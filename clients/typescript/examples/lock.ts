// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { Client, HeldError } from 'rollcall-cluster';

const client = new Client();
try {
  await client.tryLock('invoices', (lease) => {
    for (const customer of ['ada', 'bob']) {
      lease.check();
      console.log(`billing ${customer} with token ${lease.token}`);
    }
  });
} catch (error) {
  if (!(error instanceof HeldError)) throw error;
  console.log(`skipped: ${error.message}`);
} finally {
  await client.close();
}
