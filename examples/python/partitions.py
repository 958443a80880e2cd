# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import signal
import sys

import rollcall

signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with rollcall.Client() as cluster, cluster.shards("clicks", count=6, address=sys.argv[1]) as worker:
    loaded: dict[int, int] = {}
    while True:
        for event in worker.take(timeout=1):
            print(event.type, event.shard, "with token", event.token, flush=True)
            if event.type == "gained":  # load the partition's offset
                loaded[event.shard] = event.token
            else:
                loaded.pop(event.shard, None)
            if event.type == "asked":  # save the offset, and then:
                worker.release(event.shard)
        for shard, token in loaded.items():
            if worker.token(shard) == token:
                pass  # consume a batch of this partition, and pass the token to your storage
