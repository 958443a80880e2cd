# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A client whose list has agents of two clusters, or whose cluster is restored or founded anew."""
import json
import shutil
import signal
import sys
import time
import unittest
from typing import Any

from rig import PROGRAM, Machine, Program, Rig, eventually

import rollcall

HEADER = "X-Rollcall-Cluster"
LEADER = """
import rollcall, time
client = rollcall.Client()
while True:
    try:
        with client.lock("job", ttl=2) as lease:
            print("token", lease.token)
            while lease.held:
                time.sleep(0.01)
    except rollcall.Error as error:
        print(repr(error))
    print("ended")
    time.sleep(0.1)
"""
SERVER = """
import rollcall, time
with rollcall.Client().serving("web", 80, check_port=False, ttl=2):
    print("serving")
    time.sleep(600)
"""


def ask(machine: Machine, method: str, path: str, cluster: str = "") -> tuple[int, str | None, Any]:
    """The status, the cluster that the answer names, and the body."""
    with machine.open(method, path, headers={HEADER: cluster} if cluster else {}) as answer:
        return answer.status, answer.getheader(HEADER), json.load(answer)


def id_of(machine: Machine) -> str:
    return str(machine.ask("GET", "/v1/status")[1]["agreement"]["log"])


class OwnCluster(unittest.TestCase):
    def setUp(self) -> None:
        self.rig = self.enterContext(Rig())
        self.own, = self.rig.cluster(1)
        self.other, = self.rig.cluster(1)

    def run_at(self, machines: list[Machine], *words: str) -> Program:
        return self.rig.run(*words, ROLLCALL_HTTP=",".join(one.http for one in machines),
                            ROLLCALL_TOKEN=self.rig.token)

    def operate(self, machine: Machine, *words: object) -> None:
        command = self.rig.run(PROGRAM, *words, ROLLCALL_HTTP=machine.http,
                               ROLLCALL_TOKEN=f"@{machine.directory}/operator.token")
        self.assertEqual(command.wait(), 0, command.said())

    def lose_disk(self, machine: Machine) -> None:
        machine.stop(signal.SIGKILL)
        shutil.rmtree(machine.directory / "data")

    def start_without_log(self, machine: Machine) -> None:
        self.lose_disk(machine)
        machine.start()
        eventually(lambda: machine.run(PROGRAM, "status").wait() == 0)

    def restore(self, originals: list[Machine], at: Machine) -> None:
        """Starts a copy of a cluster, without seeds. The other originals then run again."""
        backup = self.rig.directory / "backup"
        self.operate(originals[0], "backup", backup)
        others = [one for one in originals if one is not at]
        for machine in others:
            machine.stop(signal.SIGKILL)  # or `restore` would refuse
        self.lose_disk(at)
        at.key.write_bytes(originals[0].key.read_bytes())
        self.operate(at, "restore", backup, "--data-dir", at.directory / "data",
                     "--key-file", at.key)
        at.start()
        at.client()
        for machine in others:
            machine.start()
        for machine in others:
            machine.client()

    def test_an_agent_names_its_cluster_and_refuses_the_clients_of_another(self) -> None:
        own, other = id_of(self.own), id_of(self.other)
        self.assertEqual(ask(self.own, "GET", "/v1/members")[:2], (200, own))
        self.assertEqual(ask(self.own, "GET", "/v1/members", own)[:2], (200, own))

        for method, path in (("PUT", "/v1/groups/job/members/a"), ("GET", "/v1/watches"),
                             ("PUT", "/v1/self/services/web")):
            status, named, body = ask(self.other, method, path, own)
            self.assertEqual((status, named, body["error"]["code"]), (421, other, "other-cluster"))
        self.assertEqual(self.other.ids("job"), [])

    def test_an_agent_without_a_log_answers_only_for_itself(self) -> None:
        self.start_without_log(self.other)
        own = id_of(self.own)

        for method, path in (("PUT", "/v1/groups/job/members/a"), ("GET", "/v1/services/web")):
            status, named, body = ask(self.other, method, path, own)
            self.assertEqual((status, named, body["error"]["code"]), (503, None, "not-ready"))
        self.assertEqual(ask(self.other, "GET", "/v1/status", own)[:2], (200, None))

    def test_leaders_and_watchers_wait_for_their_own_cluster(self) -> None:
        both = [self.own, self.other]
        self.other.client().join_group("db", "stranger")
        self.own.client().join_group("db", "friend")
        library = self.run_at(both, sys.executable, "-uc", LEADER)
        command = self.run_at(both, PROGRAM, "group", "lead", "cron", "--ttl", "2s", "--",
                              "sh", "-c", "echo working; exec sleep 600")
        watcher = self.run_at(both, PROGRAM, "group", "watch", "db")
        library.token()
        command.says("working")
        watcher.says("friend")

        self.own.stop(signal.SIGKILL)

        for program in (library, command, watcher):
            program.says(f"the agent at {self.other.http} is in another cluster")
        library.says("ended")
        self.assertEqual((self.other.ids("job"), self.other.ids("cron")), ([], []))

        self.own.start()

        library.says(r"(?s)token \d+.*token \d+")
        self.own.client().join_group("db", "newcomer")
        watcher.says("newcomer")
        self.assertNotIn("stranger", watcher.said())
        self.assertEqual(self.other.ask("GET", "/v1/groups/job")[0], 404)
        self.assertEqual(library.said().count("is in another cluster"), 1, library.said())

    def test_a_read_fails_rather_than_ask_another_cluster(self) -> None:
        client = self.enterContext(rollcall.Client([self.own.http, self.other.http],
                                                   token=self.rig.token, timeout=1))
        self.assertEqual(eventually(lambda: client.lookup("web") == []), True)

        self.own.stop(signal.SIGKILL)
        self.addCleanup(self.own.start)

        with self.assertRaises(rollcall.Unreachable):
            client.lookup("web")

    def test_after_a_new_founding_a_client_begins_at_its_first_agent(self) -> None:
        leader = self.run_at([self.own, self.other], sys.executable, "-uc", LEADER)
        leader.token()

        self.start_without_log(self.own)
        self.operate(self.own, "bootstrap")

        leader.says(r"(?s)token \d+.*ended.*token \d+")
        self.assertEqual(len(self.own.ids("job")), 1)
        self.assertEqual(self.other.ask("GET", "/v1/groups/job")[0], 404)

    def test_after_a_new_founding_the_next_call_works(self) -> None:
        reader, locker = self.own.client(), self.own.client()

        self.start_without_log(self.own)
        self.operate(self.own, "bootstrap")

        self.assertEqual(reader.lookup("web"), [])
        with locker.lock("job", timeout=0):
            self.assertEqual(len(self.own.ids("job")), 1)

    def test_after_a_new_founding_a_service_returns(self) -> None:
        client = self.enterContext(rollcall.Client([self.own.http, self.other.http],
                                                   token=self.rig.token))
        self.enterContext(client.serving("web", 80, check_port=False, ttl=2))

        self.start_without_log(self.own)
        self.operate(self.own, "bootstrap")
        self.own.stop()  # so that the service cannot be one from before the bootstrap
        (self.own.directory / "data/rollcall.db").unlink()
        self.own.start()

        reader = self.own.client()
        eventually(lambda: reader.lookup("web"))
        self.assertEqual(self.other.client().lookup("web"), [])

    def test_a_client_goes_on_after_a_restore_although_an_agent_stays_down(self) -> None:
        leader = self.run_at([self.own, self.other], sys.executable, "-uc", LEADER)
        before = leader.token()
        self.other.stop()
        self.addCleanup(self.other.start)

        self.restore([self.own], at=self.own)

        self.assertGreater(int(leader.says(r"(?s)token \d+.*token (\d+)\n")[1]), before)
        self.assertEqual(leader.said().count("following the restored"), 1, leader.said())

    def test_services_and_commands_go_on_after_a_restore_although_an_agent_stays_down(self) -> None:
        both = [self.own, self.other]
        server = self.run_at(both, sys.executable, "-uc", SERVER)
        watcher = self.run_at(both, PROGRAM, "group", "watch", "db")
        self.own.client().join_group("db", "friend")
        server.says("serving")
        watcher.says("friend")
        self.other.stop()
        self.addCleanup(self.other.start)

        self.restore([self.own], at=self.own)

        reader = self.own.client()
        eventually(lambda: reader.lookup("web"), server.said)
        reader.join_group("db", "newcomer")
        watcher.says("newcomer")

    def test_a_copy_refuses_the_clients_of_the_original_and_offers_its_id(self) -> None:
        self.restore([self.own], at=self.other)

        status, named, body = ask(self.other, "GET", "/v1/members", id_of(self.own))

        self.assertEqual((status, named), (421, id_of(self.other)))
        self.assertEqual(body["error"]["code"], "related-cluster")

    def test_a_client_stays_out_of_a_rehearsed_restore_while_its_cluster_answers(self) -> None:
        first, second, third = self.rig.cluster(3)
        self.restore([first, second, third], at=self.other)
        agents = [first, self.other, third]
        with second.client().lock("job", ttl=60), second.client().lock("cron", ttl=60):
            library = self.run_at(agents, sys.executable, "-uc", LEADER)
            command = self.run_at(agents, PROGRAM, "group", "lead", "cron", "--ttl", "2s", "--",
                                  "sh", "-c", "echo working; exec sleep 600")
            eventually(lambda: len(second.ids("job")) == len(second.ids("cron")) == 2)

            first.agent.send_signal(signal.SIGSTOP)
            for program in (library, command):
                program.says(f"the agent at {self.other.http} is in another cluster")
            # Nothing may happen now, for twice as long as a client searches for its own cluster.
            time.sleep(6)
            first.agent.send_signal(signal.SIGCONT)

            self.assertEqual((self.other.ids("job"), self.other.ids("cron")), ([], []))
            self.assertNotRegex(library.said(), r"token \d")
        self.assertNotIn("following the restored", library.said() + command.said())
        library.token()
        command.says("working")


if __name__ == "__main__":
    unittest.main()
