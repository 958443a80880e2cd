# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import sys

import rollcall

with rollcall.Client() as cluster:
    for shards in cluster.watch_shards("clicks"):
        owner = shards.owner_of(sys.argv[1])
        address = owner.address if owner else "nobody"
        print(f"view {shards.view}: {sys.argv[1]} goes to {address}", flush=True)
