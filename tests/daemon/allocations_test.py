# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Bounds the cost of a write by a count, which depends less on the machine than CPU time does."""
import unittest

import allocations
from rig import Rig, eventually

# Of three voters together. It is about 51, and more where the batches are smaller.
ALLOCATIONS_MAX = 60


class AllocationsTest(unittest.TestCase):
    def test_a_write_among_64_clients_takes_few_allocations(self) -> None:
        with allocations.counting(), Rig() as rig:
            voters = rig.cluster(3)
            leader = eventually(lambda: [
                one for one in voters
                if one.ask("GET", "/v1/status")[1]["agreement"]["role"] == "leader"])[0]

            counts = allocations.for_a_write([one.agent.pid for one in voters], leader.http,
                                             leader.token, writes=3200)

        print(f"allocations for a write: {' + '.join(f'{count:.1f}' for count in counts)}")
        self.assertGreater(min(counts), 0)
        self.assertLessEqual(sum(counts), ALLOCATIONS_MAX)
