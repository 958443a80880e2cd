# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import os
import sys

import rollcall

name, bind, *seeds = sys.argv[1:]
with rollcall.Agent(name=name, bind=bind, join=seeds, data_dir=f"data/{name}",
                    key_file="cluster.key") as cluster:
    if os.environ.get("NEW_CLUSTER"):
        cluster.bootstrap()
    while True:
        with cluster.lead("scheduler") as lease:
            print("leading with token", lease.token, flush=True)
            lease.wait_lost()
