# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The library's waits do not depend on the wall clock."""
import subprocess
import sys
import unittest

from rig import ROOT, Rig

# It calls the C functions, because the Python package does not wait on a condition variable here.
# News from the agent ends a wait too, so one wait would prove nothing.
LEADER = """
import ctypes, os
library = ctypes.CDLL(os.environ["ROLLCALL_LIBRARY"])
client, candidate, token = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_uint64()
assert not library.rollcall_client_create(None, ctypes.byref(client))
assert not library.rollcall_lead(client, b"scheduler", None, None, ctypes.byref(candidate))
for timeout_ms in [-1] + [5] * 200:
    library.rollcall_candidate_wait(candidate, ctypes.c_int64(timeout_ms), ctypes.byref(token))
print("leads:", token.value != 0, flush=True)
library.rollcall_candidate_free(candidate)
library.rollcall_free(client)
"""


class WallClock(unittest.TestCase):
    def test_a_wait_ends_in_time_although_the_clock_is_set_back(self):
        rig = self.enterContext(Rig())
        [machine] = rig.cluster(1)
        library = rig.directory / "wall_clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-DAHEAD_SECONDS=3600", "-o", library,
                        ROOT / "tests/support/wall_clock.c"], check=True)

        leader = machine.run("env", f"LD_PRELOAD={library}", sys.executable, "-c", LEADER)

        leader.says("leads: True")
        self.assertEqual(leader.wait(), 0, leader.said())
