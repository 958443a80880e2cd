# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import rollcall

with rollcall.Client() as cluster:
    for member in cluster.members():
        print(member.name, "is", member.state)
    with cluster.lock("reports/daily") as lease:
        print("writing the report with fencing token", lease.token)
