# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import sys

import rollcall

with rollcall.Client() as cluster, cluster.member_of("crawlers", address=sys.argv[1]):
    for group in cluster.watch_group("crawlers"):
        print("crawlers:", *(member.address for member in group.members), flush=True)
