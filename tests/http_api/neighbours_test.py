# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One client that uses a lot, beside another's work. The bounds are on counts and bytes."""
import contextlib
import http.client
import json
import pathlib
import re
import socket
import unittest

from rig import PATIENCE, Rig, eventually

WORKERS = [f"ip-10-77-0-{host}-4711-0k3v9x0q2m1zd" for host in (1, 2)]


class Neighbours(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.machine, = self.rig.cluster(1)

    def get(self, path):
        agent = http.client.HTTPConnection(self.machine.http, timeout=PATIENCE)
        self.enterContext(contextlib.closing(agent))
        agent.connect()
        agent.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)
        agent.request("GET", path, None, {"Authorization": f"Bearer {self.rig.token}"})
        return agent.getresponse()

    def peak_megabytes(self):
        status = pathlib.Path(f"/proc/{self.machine.agent.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10

    def test_a_full_agent_keeps_holders_answers_probes_and_warns(self):
        self.machine.stop()
        self.machine.start(prefix=["prlimit", "--nofile=256"])
        agent = self.machine.agent
        self.machine.client()
        member = "/v1/groups/backup/members/db1"
        self.assertEqual(self.machine.ask("PUT", member, {"ttl": "1h"})[0], 200)

        def add_holder_and_read():
            holder = http.client.HTTPConnection(self.machine.http, timeout=PATIENCE)
            self.enterContext(contextlib.closing(holder))
            holder.request("POST", f"{member}/heartbeat", None,
                           {"Authorization": f"Bearer {self.rig.token}"})
            self.assertEqual(json.load(holder.getresponse())["id"], "db1")
            return self.machine.ask("GET", "/v1/groups/backup")[1].get("error")

        for _ in range(90):
            self.get("/v1/groups/backup/watch")
        self.assertEqual(eventually(add_holder_and_read)["code"], "too-many-connections")

        self.assertEqual(self.machine.ask("GET", "/healthz")[0], 200)
        self.assertEqual(self.machine.ask("POST", f"{member}/heartbeat")[0], 200)
        self.assertEqual(self.machine.ask("DELETE", member)[0], 200)
        agent.says(r"warn +overloaded .*all 128 connections are in use")

    def add_large_worker(self):
        self.machine.ask("PUT", f"/v1/groups/orders/members/{WORKERS[0]}",
                         {"ttl": "1h", "shards": 4096})

    def test_a_batch_lists_the_shards_of_one_worker_only_a_few_times(self):
        self.add_large_worker()
        call = {"action": "renew", "group": "orders", "id": WORKERS[0], "incarnation": 1}

        answers = self.machine.ask("POST", "/v1/leases", {"calls": [call] * 256})[1]["answers"]

        self.assertEqual(sum("position" in answer for answer in answers), 3)

    def test_a_large_worker_that_is_known_has_only_a_few_calls_open(self):
        self.add_large_worker()
        call = {"action": "renew", "group": "orders", "id": WORKERS[0], "incarnation": 1}
        self.machine.ask("POST", "/v1/leases", {"calls": [call]})

        for _ in range(2):
            answers = self.machine.ask("POST", "/v1/leases", {"calls": [call] * 5})[1]["answers"]
            self.assertEqual([one.get("status") for one in answers], [None, None, None, 503, 503])

    def test_the_watchers_of_a_worker_share_its_position(self):
        self.add_large_worker()
        before, stream = self.peak_megabytes(), self.get("/v1/watches")
        stream_id = json.loads(next(one for one in stream if one.startswith(b"data:"))[5:])["id"]

        self.machine.ask("PATCH", f"/v1/watches/{stream_id}", {"add": [
            {"key": key, "type": "group", "name": "orders", "member": WORKERS[0]}
            for key in range(500)]})
        for _ in range(500):
            next(line for line in stream if line == b"event: position\n")

        self.assertLess(self.peak_megabytes() - before, 20)

    def test_slow_routers_share_their_maps_and_skip_to_the_latest(self):
        for worker in WORKERS:
            self.machine.ask("PUT", f"/v1/groups/orders/members/{worker}",
                             {"ttl": "1h", "shards": 4096, "balance_after": "1h"})
        before = self.peak_megabytes()
        quick, *slow = [self.get("/v1/groups/orders/shards/watch") for _ in range(200)]

        def views_until(router, last):
            views = []
            while last not in views:
                if (line := next(router)).startswith(b"data:"):
                    views.append(json.loads(line[5:])["view"])
            return views

        for shard in range(12):
            view = self.machine.ask("POST", "/v1/groups/orders/shards/release", {
                "id": WORKERS[0], "shards": [{"shard": shard, "token": 1}]})[1]["view"]
            views_until(quick, view)

        self.assertLess(self.peak_megabytes() - before, 50)
        self.assertLessEqual(len(views_until(slow[0], view)), 5)
