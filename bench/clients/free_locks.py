# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Go callers that each take and release a lock of their own, beside etcd's concurrency.Mutex.

The systems take turns, round by round, and the client visits each server equally often.
"""
import collections

import etcd
from programs import ETCD_CLIENT, GO_CLIENT
from results import emit
from rig import Rig

CALLERS = (1, 256)


def measure(is_quick: bool) -> None:
    samples = collections.defaultdict(list)
    with Rig() as rig, etcd.Cluster() as peer:
        machines = rig.cluster(3)
        for number in range(1 if is_quick else 12):
            variables = {"ROLLCALL_HTTP": machines[number % 3].http, "ROLLCALL_TOKEN": rig.token,
                         "SERVER": f"127.0.0.1:{peer.client_ports[number % 3]}"}
            subjects = [("rollcall", GO_CLIENT), ("etcd", ETCD_CLIENT)]
            for name, program in subjects[::-1] if number % 2 else subjects:
                for callers in CALLERS:
                    client = rig.run(program, "locks", callers, "2s", **variables)
                    assert client.wait() == 0 and "WARN" not in client.said(), client.said()
                    samples[callers, name].append(float(client.says(r"rate (\S+)")[1]))
    for (callers, name), rates in sorted(samples.items()):
        emit(f"client-locks-{callers}", name, "1/s", rates)
