# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import rollcall

with rollcall.Client() as cluster:
    for group in cluster.watch_group("scheduler"):
        print(f"view {group.view}: {group.leader or 'nobody'} leads", flush=True)
