# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The library's waits do not depend on the wall clock."""
import pathlib
import subprocess
import sys
import unittest

from rig import Rig

LEADER = """
import rollcall
with rollcall.Client() as cluster, cluster.lead("scheduler") as lease:
    print("lost:", lease.wait_lost(0.1), flush=True)
"""


class WallClock(unittest.TestCase):
    def test_a_wait_ends_in_time_although_the_clock_is_set_back(self):
        rig = self.enterContext(Rig())
        [machine] = rig.cluster(1)
        library = rig.directory / "wall_clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library,
                        pathlib.Path(__file__).with_name("wall_clock.c")], check=True)

        leader = machine.run("env", f"LD_PRELOAD={library}", sys.executable, "-c", LEADER)

        leader.says("lost: False")
        self.assertEqual(leader.wait(), 0, leader.said())
