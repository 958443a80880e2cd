# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The conditions of leases, at an agent whose copy lags, in a cluster that has seen many ids."""
import asyncio
import threading
import unittest

from hold_test import Hold, send
from plain_http_test import ClusterTest
from rig import PATIENCE, eventually

import rollcall
import rollcall.aio

RECIPE = {"ttl": "10m", "meta": {"auto": "off"}}


def claim(group, name, word, ttl):
    return {"action": "join", "group": group, "id": name, "claim": word,
            "member": RECIPE | {"ttl": ttl}}


class Conditions(ClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        voters = cls.here.ask("GET", "/v1/status")[1]["agreement"]["voters"]
        cls.home = next(one for one in cls.machines if one.name in voters)
        cls.here = next(one for one in cls.machines if one.name not in voters)
        cls.age()
        stop = threading.Event()
        writer = threading.Thread(target=cls.keep_behind, args=[stop])
        writer.start()
        cls.addClassCleanup(writer.join)
        cls.addClassCleanup(stop.set)

    @classmethod
    def age(cls):
        """More ids come and go than the registry has sessions."""
        for batch in range(17):
            names = [f"job-{batch}-{number}" for number in range(250)]
            joined = send(cls.home, [claim("jobs", name, "c", "10m") for name in names])["answers"]
            send(cls.home, [{"action": "release", "group": "jobs", "id": name,
                             "incarnation": one["position"]["incarnation"]}
                            for name, one in zip(names, joined)])

    @classmethod
    def keep_behind(cls, stop):
        """An agent without a vote takes writes that do not concern it in batches."""
        step = 0
        while not stop.wait(0.05):
            step += 1
            cls.home.ask("PUT", "/v1/groups/unrelated/members/w", {"address": str(step)})

    def entries(self):
        path = f"/v1/groups/{self.group}?consistency=linearizable"
        return {one["id"]: one for one in self.home.ask("GET", path)[1]["members"]}

    def test_a_losing_candidate_changes_nothing(self):
        send(self.home, [claim(self.group, "primary", "first", "10m")])

        lost, = send(self.here, [claim(self.group, "primary", "second", "1s")])["answers"]

        self.assertEqual(lost["error"]["code"], "name-in-use")
        self.assertEqual(self.entries()["primary"]["ttl"], "10m")

    def test_a_join_changes_only_the_meta_of_a_holder(self):
        hold = Hold(self.group)
        hold.ask(self.home)

        for terms in ({}, {"ttl": "1s"}):
            self.here.ask("PUT", self.path(hold.id), {"meta": {"state": "warm"}} | terms)
            entry = self.entries()[hold.id]
            self.assertEqual((entry["ttl"], entry["meta"], entry["agent"]),
                             ("10m", {"auto": "off", "state": "warm"}, self.home.name))

    def test_a_late_join_of_a_former_leader_creates_nothing(self):
        joined = self.home.ask("PUT", self.path("a"), RECIPE)[1]
        self.home.ask("DELETE", f"{self.path('a')}?incarnation={joined['incarnation']}")

        status, refusal = self.here.ask("PUT", self.path("a"), {"meta": {"offset": "7"}})

        self.assertEqual((status, self.entries()), (409, {}))
        self.assertIn("set_meta", refusal["error"]["message"])

    def test_the_second_kind_of_member_is_refused(self):
        with self.home.client().member_of(self.group):
            with self.assertRaisesRegex(rollcall.NotAllowed, "plain members"):
                self.here.client().lock(self.group, timeout=PATIENCE).acquire()
            self.assertEqual(Hold(self.group).ask(self.here)["status"], 409)
        self.assertEqual(self.home.ask("PUT", self.path("a"), RECIPE)[0], 200)

        with self.assertRaisesRegex(rollcall.NotAllowed, "an election or a lock"):
            self.enterContext(self.here.client().member_of(self.group))

    def test_a_leader_sets_its_meta_until_it_has_lost_its_lease(self):
        with self.here.client().lead(self.group, "a", meta={"old": "1"}) as lease:
            lease.set_meta({"offset": "7"})
            self.assertEqual(self.entries()["a"]["meta"], {"auto": "off", "offset": "7"})
            with self.assertRaisesRegex(rollcall.InvalidOption, "meta"):
                lease.set_meta({"offset": "7" * 2000})

            self.home.ask("DELETE", f"{self.path('a')}?cause=removed&now=true")
            self.home.ask("PUT", self.path("a"), RECIPE)
            with self.assertRaises(rollcall.LeadershipLost):
                lease.set_meta({"offset": "8"})

        self.assertEqual(self.entries()["a"]["meta"], {"auto": "off"})

    def test_a_task_sets_the_meta_of_its_lock(self):
        async def work():
            async with rollcall.aio.Client(self.here.http, token=self.here.token) as cluster:
                async with cluster.lock(self.group) as lease:
                    await lease.set_meta({"offset": "7"})
                    return self.entries()[lease.id]["meta"]["offset"]

        self.assertEqual(asyncio.run(work()), "7")

    def test_a_member_joins_again_with_its_latest_meta(self):
        with self.here.client().member_of(self.group, "a", meta={"state": "cold"}) as member:
            member.set_meta({"state": "warm"})
            first = self.entries()["a"]["since"]

            self.home.ask("DELETE", f"{self.path('a')}?cause=removed")

            again = eventually(lambda: self.entries().get("a"))
            self.assertEqual((again["since"] > first, again["meta"]), (True, {"state": "warm"}))

    def test_a_hold_sets_its_meta_with_its_ticket_until_it_is_drained(self):
        hold = Hold(self.group)
        call = {"action": "set_meta", "group": self.group, "id": hold.id,
                "ticket": hold.ask(self.home)["ticket"], "meta": {"offset": "7"}}
        self.assertIn("position", send(self.here, [call])["answers"][0])

        self.home.ask("POST", f"{self.path(hold.id)}/drain")

        self.assertEqual(send(self.here, [call | {"meta": {}}])["answers"][0]["status"], 404)
        self.assertEqual(self.entries()[hold.id]["meta"]["offset"], "7")

    def test_an_operator_chooses_the_successor(self):
        first, second, third = holds = [Hold(self.group) for _ in range(3)]
        tokens = [hold.tokens(self.home) for hold in holds]
        refusal = self.here.command("group", "drain", self.group, first.id, "--to", "x", status=1)
        self.assertIn("nothing was drained", refusal)
        self.assertEqual(first.tokens(self.here), tokens[0])

        self.here.command("group", "drain", self.group, first.id, "--to", third.id)

        self.assertEqual(third.tokens(self.home), [], "the leader may still work")
        self.assertEqual(first.ask(self.home)["ended"]["reason"], "drained")
        first.ask(self.home, end=True)
        self.assertGreater(eventually(lambda: third.tokens(self.here)), tokens[0])
        self.assertEqual(second.tokens(self.here), [])

    def test_a_watch_of_a_long_queue_follows_the_chosen_successor(self):
        names = [f"w{number}" for number in range(300)]
        for name in names:
            self.home.ask("PUT", self.path(name), RECIPE)
        watch = self.enterContext(self.here.client().watch_group(self.group))
        eventually(lambda: [one for one in watch.take(1) if len(one.members) == len(names)])

        self.home.ask("POST", f"{self.path('w0')}/drain?to=w200")
        self.home.ask("DELETE", f"{self.path('w0')}?cause=removed&now=true")

        seen, = eventually(lambda: [one for one in watch.take(1) if one.leader == "w200"])
        self.assertEqual([one.id for one in seen.members], list(self.entries()))


if __name__ == "__main__":
    unittest.main()
