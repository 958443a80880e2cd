# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A join without a ttl keeps the lease of a lock's holder, whatever its agent knows of the lock."""
import contextlib
import http.client
import json
import signal
import unittest

from rig import PATIENCE, Rig, eventually

META = {"state": "warm"}


def agreement(machine):
    return machine.ask("GET", "/v1/status")[1]["agreement"]


class MetaChanges(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())

    def start(self, size):
        machines = self.rig.cluster(size)
        leader = eventually(lambda: [one for one in machines if agreement(one)["role"] == "leader"])
        return leader[0], [one for one in machines if one is not leader[0]]

    def lock(self, machine, name, **member):
        call = {"action": "hold", "group": name, "id": "holder", "member": {"ttl": "1h"} | member}
        eventually(
            lambda: machine.ask("POST", "/v1/leases", {"calls": [call]})[1]["answers"][0].get(
                "grants"))

    def change_meta(self, machine, name):
        path = f"/v1/groups/{name}/members/holder?timeout=50s"
        status, answer = machine.ask("PUT", path, {"meta": META})
        self.assertEqual(status, 200, answer)

    def assert_lease_is_kept(self, machine, name):
        _, group = machine.ask("GET", f"/v1/groups/{name}?consistency=linearizable&timeout=50s")
        holder, = group["members"]
        self.assertEqual((holder.get("ttl"), holder["meta"].get("state")), ("1h", "warm"), holder)

    def test_through_a_member_that_takes_writes_in_batches(self):
        leader, others = self.start(4)
        member = next(one for one in others if one.name not in str(agreement(leader)["voters"]))

        for name in ("billing", "exports", "reports"):
            for number in range(30):
                leader.ask("PUT", "/v1/groups/web/members/w1", {"meta": {"build": str(number)}})
            self.lock(leader, name)
            self.change_meta(member, name)

            self.assert_lease_is_kept(leader, name)

    def test_through_a_raft_leader_that_was_replaced_while_it_was_paused(self):
        paused, others = self.start(3)
        connection = http.client.HTTPConnection(paused.http, timeout=PATIENCE)
        self.enterContext(contextlib.closing(connection))
        headers = {"Authorization": f"Bearer {self.rig.token}"}
        connection.request("PUT", "/v1/groups/web/members/w1", None, headers)
        connection.getresponse().read()
        paused.agent.send_signal(signal.SIGSTOP)
        eventually(lambda: any(agreement(one)["role"] == "leader" for one in others))
        self.lock(others[0], "billing")

        connection.request("PUT", "/v1/groups/billing/members/holder?timeout=50s",
                           json.dumps({"meta": META}), headers)
        paused.agent.send_signal(signal.SIGCONT)

        self.assertEqual(connection.getresponse().status, 200)
        self.assert_lease_is_kept(others[0], "billing")

    def test_of_a_holder_whose_meta_is_full(self):
        leader, _ = self.start(1)
        self.lock(leader, "billing", meta={f"key-{number}": "" for number in range(63)})

        for _ in range(2):
            self.change_meta(leader, "billing")

            self.assert_lease_is_kept(leader, "billing")
