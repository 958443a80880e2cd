# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The action `hold` and its bell, at real agents. The simulation covers their timing."""
import contextlib
import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
import time
import unittest
import uuid

from plain_http_test import ClusterTest
from rig import PATIENCE, PROGRAM, Rig, eventually

#: No lease of these tests runs out.
LONG = {"ttl": "10m"}
EAGER = LONG | {"balance_after": "0s", "hand_over_time": "10m"}


def send(machine, calls, **beside):
    """Repeats the request until each call is decided, and returns the whole answer."""
    def decided():
        status, body = machine.ask("POST", "/v1/leases", {"calls": calls, **beside})
        assert status == 200 or status >= 500, body
        is_decided = status == 200 and all(one.get("status", 200) < 500 for one in body["answers"])
        return is_decided and body

    return eventually(decided)


class Hold:
    """Keeps the id and the ticket."""

    def __init__(self, group, **terms):
        self.id = f"worker-7c9d8f6b5d-{uuid.uuid4()}"
        self.call = {"action": "hold", "group": group, "id": self.id, "member": LONG | terms}

    def ask(self, machine, bell=None, **fields):
        return self.take(send(machine, [self.call | fields], bell=bell)["answers"][0])

    def take(self, answer):
        if "ticket" in answer:
            self.call["ticket"] = answer["ticket"]
        return answer

    def tokens(self, machine, **fields):
        return [grant["token"] for grant in self.ask(machine, **fields)["grants"]]


class Bell:
    def __init__(self, machine):
        self.agent = http.client.HTTPConnection(machine.http, timeout=PATIENCE)
        self.agent.request("GET", "/v1/watches",
                           headers={"Authorization": f"Bearer {machine.token}"})
        self.stream = self.agent.getresponse()
        self.id = self.next_data()["id"]

    def next_data(self):
        end = time.monotonic() + PATIENCE
        while not (line := self.stream.readline()).startswith(b"data: "):
            assert line and time.monotonic() < end, "the bell does not ring"
        return json.loads(line[6:])

    def rung(self):
        return self.next_data()["ids"]

    def close(self):
        self.stream.close()
        self.agent.close()


class HoldTest(ClusterTest):
    def bell(self):
        return self.enterContext(contextlib.closing(Bell(self.here)))

    def test_a_leader_keeps_its_token_at_every_agent_and_its_successor_gets_a_higher_one(self):
        first, second = Hold(self.group), Hold(self.group)
        token, = first.tokens(self.here)
        self.assertEqual(second.ask(self.here)["leader"], first.id)

        for machine in self.machines:
            self.assertEqual((first.tokens(machine), second.tokens(machine)), ([token], []))
        for reason in ("left", "lost"):
            self.assertEqual(first.ask(self.machines[3], end=True)["ended"]["reason"], reason)
        self.assertGreater(eventually(lambda: second.tokens(self.here))[0], token)
        self.assertEqual(first.ask(self.here)["ended"]["reason"], "lost")

    def test_a_first_call_that_is_repeated_finds_its_join_at_any_agent(self):
        for terms in ({}, {"limit": 2}, {"shards": 4}):
            hold = Hold(f"{self.group}-{'-'.join(terms)}", **terms)
            grants = [send(machine, [hold.call])["answers"][0]["grants"]
                      for machine in self.machines]

            self.assertEqual([len(one) for one in grants], [terms.get("shards", 1)] * 4)
            self.assertIn("ended", hold.ask(self.here, end=True))
            self.assertEqual(self.here.ids(hold.call["group"]), [])

    def test_the_default_lease_is_told_with_its_margin_and_lets_in_no_stranger(self):
        answer = Hold(self.group).ask(self.here, member=None)

        self.assertEqual((answer["valid_ms"], answer["again_ms"]), (9350, 2500))
        leader = self.here.ask("GET", f"/v1/groups/{self.group}")[1]["members"][0]
        self.assertEqual((leader["ttl"], leader["meta"]), ("10s", {"auto": "off"}))

    def test_it_shares_a_semaphore_with_the_library(self):
        holds = [Hold(self.group, limit=2) for _ in range(2)]
        with self.here.client().lock(self.group, limit=2, ends_with_process=False) as lease:
            tokens = [lease.token, *holds[0].tokens(self.here)]
            self.assertEqual(holds[1].tokens(self.here), [])
        tokens += eventually(lambda: holds[1].tokens(self.here))

        self.assertEqual(tokens, [1, 2, 3])

    def test_no_agent_lists_a_shard_again_whose_release_another_has_confirmed(self):
        """A member without a vote is behind for a moment after some of these releases."""
        voters = self.here.ask("GET", "/v1/status")[1]["agreement"]["voters"]
        follower = next(one for one in self.machines if one.name not in voters)
        worker = Hold(self.group, shards=1)
        grants = worker.ask(self.machines[0])["grants"]

        for _ in range(100):
            grants = worker.ask(self.machines[0], released=grants)["grants"]
            self.assertEqual(worker.ask(follower)["grants"], grants)

    def test_the_bell_rings_only_for_the_next_waiter(self):
        bell, holds = self.bell(), [Hold(self.group) for _ in range(4)]
        for hold in holds:
            hold.ask(self.here, bell.id)

        for hold, successor in zip(holds, holds[1:]):
            hold.ask(self.here, bell.id, end=True)
            self.assertEqual(bell.rung(), [successor.id])
            self.assertEqual(len(successor.tokens(self.here, bell=bell.id)), 1)

    def test_shards_move_by_the_bell_alone(self):
        bell, first, second = self.bell(), *(Hold(self.group, shards=2, **EAGER) for _ in "ab")
        first.ask(self.here, bell.id)
        self.assertEqual(second.tokens(self.here, bell=bell.id), [])

        self.assertEqual(bell.rung(), [first.id])
        kept, asked = first.ask(self.here, bell.id)["grants"]
        self.assertTrue(asked["asked"])
        self.assertEqual(first.ask(self.here, bell.id, released=[asked])["grants"], [kept])
        self.assertEqual(bell.rung(), [second.id])
        self.assertGreater(second.tokens(self.here)[0], asked["token"])

    def test_a_drained_holder_keeps_its_successor_waiting_until_its_end(self):
        bell, holder, waiter = self.bell(), Hold(self.group), Hold(self.group)
        holder.ask(self.here, bell.id)
        waiter.ask(self.here)

        drain = self.here.run(PROGRAM, "group", "drain", self.group, holder.id)

        self.assertEqual(bell.rung(), [holder.id])
        for machine in self.machines:
            self.assertEqual(holder.ask(machine)["ended"]["reason"], "drained")
        self.assertEqual(holder.ask(self.here, ticket=None)["ended"]["reason"], "drained")
        self.assertEqual(waiter.tokens(self.here), [])
        holder.ask(self.here, end=True)
        self.assertEqual(drain.wait(), 0, drain.said())
        self.assertEqual(len(waiter.tokens(self.here)), 1)

    def test_a_drained_worker_is_asked_for_its_shards_and_a_removed_one_is_ended(self):
        drained, removed = (Hold(self.group, shards=2) for _ in "ab")
        drained.ask(self.here)
        removed.ask(self.here)
        members = f"/v1/groups/{self.group}/members"

        self.here.ask("POST", f"{members}/{drained.id}/drain")
        grants = drained.ask(self.here)["grants"]
        self.assertEqual([one["asked"] for one in grants], [True, True])
        self.assertEqual(drained.ask(self.here, released=grants)["grants"], [])
        self.here.ask("DELETE", f"{members}/{removed.id}")
        self.assertIn("was removed", removed.ask(self.here)["ended"]["message"])
        removed.ask(self.here, end=True)

        self.assertEqual(self.here.ids(self.group), [drained.id])

    def test_a_worker_that_is_stopping_gets_no_shard_of_one_that_leaves(self):
        leaving, stopping, staying = (Hold(self.group, shards=4) for _ in "abc")
        for worker in (leaving, stopping, staying):
            worker.ask(self.here)

        stopping.ask(self.here, drain=True)
        kept, *released = leaving.ask(self.here, drain=True)["grants"]
        self.assertEqual(leaving.ask(self.here, drain=True, released=released)["grants"], [kept])
        self.assertTrue(kept["asked"])
        leaving.ask(self.here, end=True)

        self.assertEqual((stopping.tokens(self.here), len(staying.tokens(self.here))), ([], 4))

    def test_an_expired_hold_is_logged_as_a_lost_lease(self):
        hold = Hold(self.group)
        hold.ask(self.here)

        hold.ask(self.here, end=True, lapsed=True)

        self.here.agent.says(f"lease-lost group={self.group} ")

    def test_a_witness_ends_the_lease_with_the_process(self):
        job = self.rig.run("sleep", "infinity")
        boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
        start = pathlib.Path(f"/proc/{job.pid}/stat").read_text().rpartition(")")[2].split()[19]
        process = f"{boot}:{os.stat('/proc/self/ns/pid').st_ino}:{job.pid}:{start}"
        self.assertTrue(Hold(self.group).ask(self.here, process=process)["watched"])

        job.end()

        eventually(lambda: not self.here.ids(self.group))

    def test_a_witness_takes_the_descriptors_of_a_hold(self):
        hold, job, (tether, other_end) = Hold(self.group), self.rig.run("sleep", "inf"), os.pipe()
        offer = send(self.here, [hold.call | {"watch": True}])["offer"]
        descriptors = [tether, os.pidfd_open(job.pid)]
        with socket.socket(socket.AF_UNIX) as agent:
            agent.connect("\0" + offer["socket"].removeprefix("@"))
            request = f"PUT /v1/witnesses/{offer['id']} HTTP/1.1\r\nHost: localhost\r\n\r\n"
            socket.send_fds(agent, [request.encode()], descriptors)
            self.assertIn(b" 200 ", agent.recv(4096))
        answer = send(self.here, [hold.call | {"watch": True}], witness=offer["id"])
        self.assertTrue(answer["answers"][0]["watched"])

        for one in (*descriptors, other_end):
            os.close(one)
        job.end()

        eventually(lambda: not self.here.ids(self.group))

    def test_a_first_call_whose_client_has_gone_joins_nothing(self):
        body = json.dumps({"calls": [Hold(self.group).call]})
        with socket.socket(socket.AF_UNIX) as agent:
            self.here.agent.send_signal(signal.SIGSTOP)
            try:
                stat = pathlib.Path(f"/proc/{self.here.agent.pid}/stat")
                eventually(lambda: ") T " in stat.read_text())
                agent.connect(str(self.here.socket))
                agent.sendall(f"POST /v1/leases HTTP/1.1\r\nHost: localhost\r\n"
                              f"Authorization: Bearer {self.rig.token}\r\n"
                              f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
                agent.shutdown(socket.SHUT_WR)
            finally:
                self.here.agent.send_signal(signal.SIGCONT)
            agent.recv(4096)

        self.assertEqual(len(Hold(self.group).tokens(self.here)), 1)

    def test_a_mistake_fails_only_its_own_call(self):
        held, taken = Hold(self.group), Hold(f"{self.group}-shards", shards=4)
        held.ask(self.here)
        taken.ask(self.here)
        mistakes = [
            (400, "group", {"group": "orders\t42"}), (400, "group", {"group": "auto"}),
            (400, "group", {"group": "cluster"}),
            (400, "id", {"id": ""}),
            (400, "member.address", {"member": {"address": "a" * 257}}),
            (400, "ticket", {"ticket": held.call["ticket"]}), (400, "ticket", {"ticket": 7}),
            (400, "ticket", {"released": [{"shard": 0, "token": 1}]}),
            (400, "released[0].token", {"released": [{"shard": 0}]}),
            (400, "member.ttl", {"member": {"ttl": "10"}}),
            (400, "member.ttl", {"member": {"ttl": "999ms"}}),
            (400, "member.ttl", {"member": {"ttl": "25h"}}),
            (400, "member.shards", {"member": {"shards": 4097}}),
            (400, "member.check", {"member": {"check": {"type": "tcp"}}}),
            (400, "member.ends_with_member", {"member": {"ends_with_member": True}}),
            (400, "lapsed", {"lapsed": True}), (400, "ticket", {"drain": True}),
            (400, "process", {"process": "4711"}), (400, "incarnation", {"incarnation": 1}),
            (400, "shards", {"shards": [{"shard": 0, "token": 1}]}), (400, "ende", {"ende": True}),
            (409, "member.limit", {"member": {"limit": 2}}),
            (409, "member.shards", {"group": taken.call["group"], "member": {"shards": 8}})]
        read = {"action": "read", "group": self.group, "id": held.id}

        first, *wrong, last = send(self.here, [
            held.call, *(Hold(self.group).call | fields for _, _, fields in mistakes),
            read])["answers"]

        self.assertEqual([(one.get("status"), one.get("error", {}).get("field")) for one in wrong],
                         [(status, field) for status, field, _ in mistakes])
        self.assertEqual((len(first["grants"]), last["position"]["leads"]), (1, True))
        self.assertEqual(self.here.ids(self.group), [held.id])

    def test_a_hold_has_one_call_open_at_a_time(self):
        worker = Hold(self.group, shards=4096)
        worker.ask(self.here)

        _, *repeats = self.here.ask("POST", "/v1/leases", {"calls": [worker.call] * 256})[1][
            "answers"]

        self.assertEqual({(one["status"], one["error"]["field"]) for one in repeats}, {(503, "id")})
        self.assertEqual(len(worker.tokens(self.here)), 4096)

    def test_only_the_release_of_its_own_grant_ends_a_lock(self):
        hold = Hold(self.group)
        grant, = hold.ask(self.here)["grants"]

        for other in (grant | {"shard": 3}, grant | {"token": 9}):
            self.assertEqual(hold.ask(self.here, released=[other])["grants"], [grant])
        self.assertEqual(hold.ask(self.here, released=[grant])["ended"]["reason"], "left")

    def test_another_action_takes_no_field_of_a_hold(self):
        call = {"action": "release", "group": self.group, "id": "a7f3", "incarnation": 1}

        status, answer = self.here.ask("POST", "/v1/leases", {"calls": [call | {"end": True}]})

        self.assertEqual((status, answer["error"]["field"]), (400, "calls[0].end"))


class OneAgent(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.here, = self.rig.cluster(1)

    def restart(self):
        self.here.stop()
        self.here.start()
        self.here.client()

    def watches(self):
        limits = self.here.ask("GET", "/v1/status")[1]["limits"]
        return next(one["used"] for one in limits if one["name"] == "watches")

    def metrics(self):
        with self.here.open("GET", "/metrics") as response:
            return response.read().decode()

    def test_a_hold_outlasts_a_restart_and_is_told_that_its_bell_has_not(self):
        hold = Hold("scheduler")
        token, = hold.tokens(self.here)
        with contextlib.closing(Bell(self.here)) as bell:
            self.restart()

        answer = send(self.here, [hold.call], bell=bell.id)

        self.assertEqual(answer["answers"][0]["grants"][0]["token"], token)
        self.assertTrue(answer["unknown_bell"])

    def test_a_token_holds_only_within_its_prefix_and_rings_only_its_own_bell(self):
        token, line = subprocess.check_output(
            [PROGRAM, "token", "create", "write", "--prefix", "billing", "--name", "billing team"],
            text=True).splitlines()
        with (self.here.directory / "tokens").open("a") as tokens:
            print(line, file=tokens)
        self.restart()
        foreign, own = Hold("payments/42"), Hold("billing/42")
        foreign.ask(self.here)
        bell = self.enterContext(contextlib.closing(Bell(self.here)))
        self.here.token = token

        answer = send(self.here, [foreign.call | {"end": True}, own.call], bell=bell.id)

        denied, granted = answer["answers"]
        self.assertEqual((denied["status"], denied["error"]["code"]), (403, "outside-prefix"))
        self.assertEqual(len(granted["grants"]), 1)
        self.assertTrue(answer["unknown_bell"])
        self.here.token = self.rig.token
        self.assertEqual(self.here.ids("payments%2F42"), [foreign.id])

    def test_a_bell_forgets_each_hold_that_it_has_rung_for_or_that_has_ended(self):
        bell = self.enterContext(contextlib.closing(Bell(self.here)))
        holders, waiters = ([Hold(f"orders/{number}") for number in range(600)] for _ in "ab")

        def ask_all(holds, **fields):
            for at in range(0, len(holds), 200):
                batch = holds[at:at + 200]
                answer = send(self.here, [one.call | fields for one in batch], bell=bell.id)
                for hold, one in zip(batch, answer["answers"]):
                    hold.take(one)

        for holds in (holders, waiters, holders):
            ask_all(holds)
        eventually(lambda: self.watches() == 1200, self.watches)
        self.assertRegex(self.metrics(), r"rollcall_token_watches\S* 1200\n")
        ask_all(holders, end=True)
        rung = []
        while len(rung) < len(waiters):
            rung += bell.rung()

        self.assertCountEqual(rung, [one.id for one in waiters])
        eventually(lambda: self.watches() == 0, self.watches)
        ask_all(waiters)
        eventually(lambda: self.watches() == 600, self.watches)
        bell.close()
        eventually(lambda: self.watches() == 0, self.watches)


class Outage(unittest.TestCase):
    def test_a_hold_is_told_why_it_fails_and_ends_with_the_recovery(self):
        here, *others = self.enterContext(Rig()).cluster(3)
        hold, successor = Hold("scheduler"), Hold("scheduler")
        hold.ask(here)
        for other in others:
            other.stop(signal.SIGKILL)
            self.addCleanup(other.start)

        answers = here.ask("POST", "/v1/leases?timeout=1m", {"calls": [
            hold.call, Hold("report", ttl="1s").call]})[1]["answers"]
        for answer in answers:
            self.assertIn(answer["status"], (503, 504))
            self.assertRegex(answer["error"]["message"], "majority|outcome is unknown")
        here.stop()
        subprocess.run([PROGRAM, "recover", "--data-dir", here.directory / "data", "--key-file",
                        here.key, "--yes"], check=True, capture_output=True)
        here.start()
        here.client()

        self.assertEqual(successor.tokens(here), [])
        self.assertIn("was recovered", hold.ask(here)["ended"]["message"])
        hold.ask(here, end=True)
        self.assertGreater(successor.tokens(here)[0], 2**32)
