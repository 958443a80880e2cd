# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What a cluster from `rollcall init` keeps safe with no setting."""
import stat
import time
import unittest

from rig import Rig, eventually

STEP = 1 << 20


class LastingClusterTest(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig(is_lasting=True))
        self.began = int(time.time())
        self.machine, = self.rig.cluster(1)
        self.data = self.machine.directory / "data"

    def test_fencing_tokens_start_from_the_clock_and_the_views_of_the_cluster_do_not(self):
        with self.machine.client().lock("backup") as lease:
            self.assertGreater(lease.token, self.began * STEP)
            self.assertLess(lease.token, (time.time() + 1) * STEP)
        view = eventually(lambda: self.machine.ask("GET", "/v1/leader")[1].get("view"))
        self.assertLess(view, 10)

    def test_other_users_cannot_read_the_raft_log_even_if_an_older_release_made_it(self):
        self.machine.stop()
        (self.data / "raft.db").chmod(0o644)
        self.machine.start()
        self.machine.client()

        for name in "raft.db", "raft.db-wal":
            self.assertEqual((self.data / name).stat().st_mode & stat.S_IRWXO, 0, name)


if __name__ == "__main__":
    unittest.main()
