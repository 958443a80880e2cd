# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import sys

import rollcall

with rollcall.Client() as cluster:
    for shards in cluster.watch_shards("clicks"):
        owner = shards.owner_of(sys.argv[1])
        print(sys.argv[1], "goes to", owner.address if owner else "nobody", flush=True)
