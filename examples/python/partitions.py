# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import signal
import sys

import rollcall

signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with rollcall.Client() as cluster, cluster.shards("clicks", count=6, address=sys.argv[1]) as worker:
    while True:
        for event in worker.take(timeout=1):
            print(event.type, event.shard, "with token", event.token, flush=True)
            if event.type == "asked":  # save the partition's offset, and then:
                worker.release(event.shard)
        for shard, token in worker.held().items():
            pass  # consume a batch of this partition, and pass the token to your storage
