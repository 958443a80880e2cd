# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An operator sees who holds a lease, and moves it."""
import concurrent.futures
import datetime
import signal
import unittest
from urllib.parse import quote

import rollcall
from rig import PATIENCE, PROGRAM, Rig, eventually

# It needs a moment to stop, and notes when it begins and ends.
SLOW_TO_STOP = """
echo "$ROLLCALL_ID begins" >>"$0"
trap 'sleep 1; echo "$ROLLCALL_ID ends" >>"$0"; exit' TERM
echo runs
while :; do sleep 0.1; done
"""


def now():
    return datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(milliseconds=1)


class HoldersTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machines = cls.rig.cluster(3)
        cls.first, cls.second, cls.third = cls.machines

    def put(self, machine, group, name, **spec):
        status, answer = machine.ask("PUT", f"/v1/groups/{quote(group, safe='')}/members/{name}",
                                     {"ttl": "1h", "meta": {"auto": "off"}} | spec)
        self.assertEqual(status, 200, answer)
        return answer

    def members(self, machine, group):
        return machine.ask("GET", f"/v1/groups/{group}?consistency=linearizable&timeout=50s")[1][
            "members"]

    def listed(self, query):
        status, answer = self.third.ask("GET", f"/v1/groups?consistency=linearizable&{query}")
        self.assertEqual(status, 200, answer)
        return answer

    def test_the_host_token_and_times_outlast_a_restart_of_all_agents(self):
        self.put(self.first, "export", "old")
        self.put(self.second, "export", "next")
        self.put(self.third, "export", "last")
        released_at = now()
        self.first.command("group", "leave", "export", "old", "--incarnation", 1)
        holder, waiter = before = self.members(self.first, "export")

        for machine in self.machines:
            machine.stop(signal.SIGKILL)
        for machine in self.machines:
            machine.start()
        for machine in self.machines:
            machine.client()

        self.assertEqual(self.members(self.third, "export"), before)
        self.assertEqual((holder["agent"], waiter["agent"]), (self.second.name, self.third.name))
        self.assertEqual(holder["meta"], {"auto": "off"})
        self.assertLess(datetime.datetime.fromisoformat(holder["joined_at"]), released_at)
        self.assertGreaterEqual(datetime.datetime.fromisoformat(holder["held_since"]), released_at)
        self.assertNotIn("held_since", waiter)
        self.assertRegex(
            self.third.command("group", "members", "export"),
            "^ID ROLE ADDRESS SINCE TTL AGENT TOKEN HELD WAITED META\n"
            rf"next leader \d+ 1h {self.second.name} #\w+ [\d.ms]+ auto=off\n"
            rf"last member \d+ 1h {self.third.name} #\w+ [\d.ms]+ auto=off\n")
        self.assertNotIn("rollcall.", self.third.command("groups", "--all"))

    def test_a_join_that_is_repeated_at_another_agent_makes_no_view(self):
        for number in range(10):
            changes = [self.put(machine, "web", f"w{number}")["changed"]
                       for machine in self.machines]
            self.assertEqual(changes, [True, False, False])

    def test_the_list_is_filtered_by_team_and_host_with_problems_first(self):
        for name in ("shop/a", "shop/b", "shop/c", "shopping"):
            self.put(self.first, name, "holder")
        self.put(self.second, "shop/c", "waiter")
        self.put(self.second, "shop/shards", "gone", shards=4, ttl="100ms")
        eventually(lambda: not self.first.ids("shop%2Fshards"))

        team = self.listed("prefix=shop/&order=problems&limit=3")
        self.assertEqual([(one["group"], one.get("problem"), one.get("waiters"))
                          for one in team["groups"]],
                         [("shop/shards", "unowned", None), ("shop/c", None, 1),
                          ("shop/a", None, None)])
        self.assertEqual((team["count"], team["total"]), (3, 4))
        host, = self.listed(f"prefix=shop&agent={self.second.name}")["groups"]
        self.assertEqual((host["group"], host["ids"], host.get("holds")),
                         ("shop/c", ["waiter"], None))
        self.assertEqual(self.listed("search=ppin")["total"], 1)
        first = self.third.ask("GET", "/v1/groups/shop%2Fc?limit=1")[1]
        self.assertEqual((first["count"], len(first["members"])), (2, 1))
        shown = self.third.command("groups", "--prefix", "shop/", "--agent", self.first.name,
                                   "--limit", "2")
        self.assertRegex(shown, rf"shop/a 1 holder 1 {self.first.name} #\w+ [\d.ms]+ 1 holder\n")
        self.assertIn("the first 2 of 3 are shown", shown)
        self.assertIn("db9", self.third.command("groups", "--agent", "db9", status=1))
        for wrong in ("limit=0", "limit=many", "order=size", "agent=", "prefix=" + "x" * 257):
            self.assertEqual(self.third.ask("GET", f"/v1/groups?{wrong}")[0], 400, wrong)

    def test_the_list_finds_the_last_of_thousands_of_locks(self):
        for first in range(0, 2500, 250):
            self.first.ask("POST", "/v1/leases", {"calls": [
                {"action": "join", "group": f"orders/{number:04}", "id": "w",
                 "member": {"ttl": "1h"}} for number in range(first, first + 250)]})
        self.put(self.second, "orders/last", "w")

        self.assertEqual(self.listed("prefix=orders/&limit=1")["total"], 2501)
        found, = self.listed(f"prefix=orders/&agent={self.second.name}")["groups"]
        self.assertEqual(found["group"], "orders/last")

    def test_a_drained_leader_has_stopped_before_its_successor_starts(self):
        notes = self.rig.directory / "notes"

        def lead(machine, name):  # the successor must not have to wait for this ttl
            return machine.run(PROGRAM, "group", "lead", "backup", name, "--ttl", "1h", "--", "sh",
                               "-c", SLOW_TO_STOP, notes)

        old = lead(self.first, "old")
        old.says("runs")
        new = lead(self.second, "new")
        eventually(lambda: self.third.ids("backup") == ["old", "new"])

        self.assertEqual(self.third.command("group", "drain", "backup", "old", "--wait", "1m"),
                         "old has left backup\n")

        new.says("runs")
        self.assertEqual(notes.read_text(), "old begins\nold ends\nnew begins\n")
        old.wait(PATIENCE)
        self.assertIn("old was drained from backup, so the command was ended", old.said())
        self.third.agent.says("info +lease-lost group=backup id=old reason=drained")

    def test_a_leader_that_is_taken_out_has_stopped_before_its_successor_starts(self):
        for how in ("remove", "leave"):
            group, notes = f"job-{how}", self.rig.directory / how
            words = ("--ttl", "1h", "--", "sh", "-c", SLOW_TO_STOP, notes)
            self.first.run(PROGRAM, "group", "lead", group, "old", *words).says("runs")
            new = self.second.run(PROGRAM, "group", "lead", group, "new", *words)
            eventually(lambda: self.third.ids(group) == ["old", "new"])

            said = self.third.command("group", how, group, "old")

            new.says("runs")
            self.assertEqual(notes.read_text(), "old begins\nold ends\nnew begins\n")
            self.assertRegex(said, "^old (is told to stop; it stays in|has left|was removed)")

    def test_a_holder_stays_until_its_own_release(self):
        for number, (query, limit) in enumerate([("", 1), ("?cause=removed", 1), ("", 2)]):
            group = f"stays-{number}"
            path = f"/v1/groups/{group}/members/w1"
            incarnation = self.put(self.first, group, "w1", limit=limit)["incarnation"]

            for changed in (True, False):
                answer = self.second.ask("DELETE", path + query)[1]
                self.assertEqual((answer["changed"], answer["stays"], answer["incarnation"]),
                                 (changed, True, incarnation))

            self.assertEqual(self.third.ask("POST", f"{path}/heartbeat")[0], 404)
            self.assertIn(f"w1 is told to stop; it stays in {group}",
                          self.third.command("group", "remove", group, "w1"))
            answer = self.third.ask("DELETE", f"{path}?incarnation={incarnation}")[1]
            self.assertNotIn("stays", answer)
            self.assertEqual(self.members(self.first, group), [])

    def test_a_holder_goes_at_once_only_on_the_operators_word(self):
        self.put(self.first, "dead", "w1")
        for query in ("now=true", "now=true&incarnation=1", "cause=removed&now=yes"):
            answer = self.first.ask("DELETE", f"/v1/groups/dead/members/w1?{query}")
            self.assertEqual(answer[0], 400, answer)

        self.assertEqual(self.second.command("group", "remove", "dead", "w1", "--now"),
                         "w1 was removed from dead (view 2)\n")

    def test_a_waiter_goes_at_once_and_can_join_again(self):
        self.put(self.first, "line", "holder")
        for how in ("remove", "leave"):
            self.put(self.second, "line", "waiter")
            self.assertNotIn("draining", self.members(self.third, "line")[1])

            self.assertRegex(self.third.command("group", how, "line", "waiter"),
                             "^waiter (was removed from|has left) line")

            self.assertEqual([one["id"] for one in self.members(self.first, "line")], ["holder"])

    def test_a_waiter_that_was_told_of_its_turn_is_never_taken_out(self):
        """The release of the holder races with the removal of its successor."""
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        for number in range(40):
            path = f"/v1/groups/race-{number}/members"
            first = self.put(self.first, f"race-{number}", "a")["incarnation"]
            second = self.put(self.first, f"race-{number}", "b")["incarnation"]

            removal = pool.submit(self.second.ask, "DELETE", f"{path}/b?cause=removed")
            self.first.ask("DELETE", f"{path}/a?incarnation={first}")
            renewal = self.first.ask("POST", f"{path}/b/heartbeat?incarnation={second}")[1]

            if renewal.get("leads"):
                self.assertTrue(removal.result()[1].get("stays"), removal.result())
            self.assertEqual(removal.result()[0], 200)

    def test_members_that_take_no_turns_go_at_once(self):
        self.first.command("group", "join", "no-lease", "w1")
        self.assertIn("was removed", self.second.command("group", "remove", "no-lease", "w1"))
        with self.first.client().member_of("present", "w1", ttl="1h"):
            self.assertIn("was removed", self.second.command("group", "remove", "present", "w1"))
        self.first.command("group", "lead", "nightly", "--once-for", "1h", "--", "true")
        self.assertIn("has left", self.second.command("group", "leave", "nightly.done", "last"))

    def test_a_bare_lease_ends_on_its_own_word_but_not_on_the_operators(self):
        self.first.command("group", "join", "bare", "w1", "--ttl", "1h")
        self.assertIn("told to stop", self.second.command("group", "remove", "bare", "w1"))
        self.assertIn("w1 has left", self.first.command("group", "leave", "bare", "w1"))

    def test_a_command_that_keeps_a_turn_releases_it(self):
        keeper = self.first.run(PROGRAM, "group", "join", "kept", "w1", "--keep", "--ttl", "1h",
                                "--meta", "auto=off")
        keeper.says("leads it")

        keeper.terminate()

        self.assertEqual((keeper.wait(PATIENCE), self.members(self.first, "kept")), (0, []))

    def test_a_drained_lock_stays_taken_until_its_block_ends(self):
        with (self.assertRaisesRegex(rollcall.LeadershipLost, "hung was drained from ledger"),
              self.first.client().lock("ledger", id="hung", ttl=3600) as lease):
            self.second.command("group", "drain", "ledger", "hung")

            self.assertTrue(lease.wait_lost(PATIENCE))
            self.assertTrue(self.members(self.third, "ledger")[0]["draining"])
            with self.assertRaises(rollcall.Held), self.second.client().lock("ledger", timeout=0):
                pass
        self.assertEqual(self.third.ids("ledger"), [])

    def test_a_drained_http_client_can_neither_renew_nor_join_again(self):
        self.put(self.first, "cron", "w1")
        self.second.command("group", "drain", "cron", "w1")

        for method, path, status in (("POST", "/heartbeat", 404), ("PUT", "", 409)):
            answer = self.third.ask(method, f"/v1/groups/cron/members/w1{path}",
                                    None if path else {"ttl": "1h"})
            self.assertEqual(answer[0], status, answer)
        self.assertIn("cannot be undone",
                      self.second.command("group", "resume", "cron", "w1", status=1))
        self.second.command("group", "remove", "cron", "w1", "--now")
        self.put(self.first, "cron", "w1")
        self.assertEqual(self.first.ask("POST", "/v1/groups/cron/members/w1/heartbeat")[0], 200)

    def test_a_drain_says_if_the_holder_has_not_released(self):
        self.put(self.first, "silent", "w1", ttl="5s")

        self.assertIn("w1 did not release its lease",
                      self.first.command("group", "drain", "silent", "w1", "--wait", "1m",
                                         status=1))

    def test_a_drain_waits_for_a_waiter_at_the_end_of_a_long_queue(self):
        for number in range(20):
            self.put(self.first, "queue", f"w{number}")
        self.assertNotIn("draining", self.members(self.first, "queue")[-1])

        self.assertIn("w19 is still in queue",
                      self.first.command("group", "drain", "queue", "w19", "--wait", "100ms",
                                         status=1))
        self.assertTrue(self.members(self.first, "queue")[-1].get("draining"))

    def test_a_drain_says_why_it_cannot_be_done(self):
        self.first.command("group", "join", "plain", "w1")

        self.assertIn("has no lease", self.first.command("group", "drain", "plain", "w1", status=1))
        self.assertIn("has no member 'w2'",
                      self.first.command("group", "drain", "plain", "w2", status=1))
