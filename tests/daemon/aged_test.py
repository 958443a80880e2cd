# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Real agents with large groups, many locks and a long history."""
import json
import pathlib
import re
import signal
import unittest

import writers
from rig import Rig, eventually


def peak_megabytes(machine):
    status = pathlib.Path(f"/proc/{machine.agent.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) / 1000


def agreement(machine):
    return machine.ask("GET", "/v1/status")[1]["agreement"]


class AgedTest(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())

    def write(self, machine, requests):
        with writers.Pool(machine.http, machine.token, 128) as pool:
            pool.run(requests)

    def watch(self, machine, query):
        """The data of each event."""
        stream = self.enterContext(machine.open("GET", f"/v1/groups/web/watch{query}"))
        self.assertEqual(stream.status, 200)
        return (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))

    def test_a_watch_resumes_from_far_back_at_any_member_after_a_crash_of_all(self):
        machines = self.rig.cluster(4)
        self.write(machines[0], (writers.change(number, 10) for number in range(3000)))
        eventually(lambda: len({agreement(one)["applied"] for one in machines}) == 1)
        for machine in machines:
            machine.stop(signal.SIGKILL)
        for machine in machines:
            machine.start()

        for machine in machines:
            machine.client()
            events = self.watch(machine, "?since=1")
            self.assertEqual([next(events)["view"] for _ in range(2999)], list(range(2, 3001)))

    def test_watchers_of_a_large_group_share_one_copy(self):
        machine, = self.rig.cluster(1)
        self.write(machine, (writers.change(number, 3000) for number in range(3000)))
        before = peak_megabytes(machine)

        resumed = [self.watch(machine, "?since=3000") for _ in range(100)]
        fresh = [self.watch(machine, "") for _ in range(100)]
        self.assertEqual({len(next(events)["joined"]) for events in fresh}, {3000})

        self.assertLess(peak_megabytes(machine) - before, 30)
        # The library's watches share a stream, on which long frames must not mix.
        client = machine.client()
        watches = [self.enterContext(client.watch_group("web")) for _ in range(3)]
        self.assertEqual([len(next(one).members) for one in watches], [3000] * 3)
        self.write(machine, [writers.change(3000, 3000)])
        self.assertEqual({len(next(events)["updated"]) for events in resumed + fresh}, {1})

    def test_more_than_ten_thousand_locks_are_held_at_once(self):
        machine, = self.rig.cluster(1)

        self.write(machine, (("PUT", f"/v1/groups/export-{number}/members/worker-1", "")
                             for number in range(10_200)))

        used = {"name": "groups", "used": 10_201, "limit": 250_000}
        eventually(lambda: used in agreement(machine)["limits"], lambda: agreement(machine))
