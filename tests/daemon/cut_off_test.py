# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An agent that may be cut off gives what it has, but never says that there is nothing."""
import contextlib
import signal
import unittest

from agent_process import AgentProcess, Api
from dns_query import A, AAAA, NO_ERROR, NXDOMAIN, SERVFAIL, ask_dns
from rig import PATIENCE, Machine, Rig, eventually, new_host

import rollcall


def dns(host: str, name: str, kind: int = A) -> tuple[int, int]:
    """The answer's code, and its number of records."""
    return ask_dns(host, name, kind)[:2]


def status_of(address: str, path: str) -> int:
    """0 if nobody listens."""
    with contextlib.suppress(ConnectionError), Api(address).open("GET", path) as response:
        return response.status
    return 0


class WithLog(unittest.TestCase):
    def setUp(self) -> None:
        self.rig = self.enterContext(Rig())
        self.first, *self.others = self.rig.cluster(3)

    def restart_with_dns_and_consul(self, machine: Machine) -> None:
        machine.stop()
        machine.start("--dns", f"{machine.host}:19453", "--consul-api", f"{machine.host}:19485")

    def consul(self, path: str) -> int:
        return status_of(f"{self.first.host}:19485", f"/v1/{path}?token={self.rig.token}")

    def test_a_cut_off_agent_gives_what_it_has_and_never_none(self) -> None:
        self.restart_with_dns_and_consul(self.first)
        client, host = self.first.client(), self.first.host
        member = self.enterContext(rollcall.Agent(
            name="router", bind=f"{new_host()}:19420", join=[self.first.bind], vote="never",
            key_file=str(self.first.key)))
        member.wait_until_ready(PATIENCE)
        self.first.command("service", "register", "cache", "--port", "6379")
        self.others[0].command("service", "register", "web", "--port", "80")
        client.join_group("Db", "a", address="10.0.0.1:80")
        client.join_group("free", "a")
        client.leave_group("free", "a")
        watches = [one.watch("web") for one in (client, member)]
        for watch in watches:
            eventually(lambda: any(watch.take(0.1)))
        eventually(lambda: member.lookup("cache"))
        nothing = {"/v1/groups/fresh": 404, "/v1/groups/fresh/shards": 404, "/v1/groups/free": 200,
                   "/v1/groups/Db/shards": 409, "/v1/groups?prefix=x": 200, "/v1/shards": 200,
                   "/v1/members/fresh": 404, "/v1/services/fresh": 200, "/v1/views?since=999": 200}
        names = ("fresh.service", "fresh.node", "leader.fresh.group", "leader.free.group")
        self.assertEqual({path: self.first.ask("GET", path)[0] for path in nothing}, nothing)
        self.assertEqual({dns(host, name) for name in names}, {(NXDOMAIN, 0)})

        for one in self.others:
            one.agent.send_signal(signal.SIGSTOP)
        for one in (client, member):
            eventually(lambda: one.group("Db").stale_ms >= 3000)
            eventually(lambda: sum(other.state == "failed" for other in one.members()) == 2)

        for path in (*nothing, "/v1/services/web"):
            status, answer = self.first.ask("GET", path)
            self.assertEqual(status, 503, path)
            self.assertEqual(answer["error"]["code"], "no-quorum", path)
        self.assertEqual({dns(host, name) for name in (*names, "web.service")}, {(SERVFAIL, 0)})
        for path in ("health/service/web", "catalog/service/web", "catalog/node/fresh",
                     "catalog/node-services/fresh"):
            self.assertEqual(self.consul(path), 500, path)
        for one in (client, member):
            for read, name in ((one.group, "fresh"), (one.shard_map, "fresh"), (one.lookup, "web")):
                self.assertRaises(rollcall.NoQuorum, read, name)
            self.assertEqual((one.group("Db").leader, len(one.lookup("cache"))), ("a", 1))
        self.assertIn("cut off", self.first.command("service", "lookup", "web", status=1))
        self.assertIn("out of date", self.first.command("group", "members", "fresh", status=1))
        self.assertEqual([dns(host, "cache.service"), dns(host, "cache.service", AAAA),
                          dns(host, "leader.db.group")],
                         [(NO_ERROR, 1), (NO_ERROR, 0), (NO_ERROR, 1)])
        self.assertEqual(self.consul("health/service/cache"), 200)
        self.first.command("service", "drain", "cache")
        self.assertEqual(self.consul("health/service/cache"), 500)  # a client would drop it
        for watch in watches:
            self.assertNotIn([], watch.take(0.1))

        for one in self.others:
            one.agent.send_signal(signal.SIGCONT)
        self.others[0].command("service", "deregister", "web")

        for watch in watches:
            eventually(lambda: [] in watch.take(0.1))
        eventually(lambda: {path: self.first.ask("GET", path)[0] for path in nothing} == nothing)

    def test_the_survivor_of_clean_stops_says_that_a_service_has_no_instances(self) -> None:
        for one in self.others:
            one.stop()
            self.addCleanup(one.start)
        eventually(lambda: self.first.ask("GET", "/v1/status")[1]["agreement"]["stale_ms"] >= 3000)

        status, answer = self.first.ask("GET", "/v1/services/web")
        self.assertEqual((status, answer.get("instances")), (200, []), answer)


class WithoutLog(unittest.TestCase):
    def setUp(self) -> None:
        self.rig = self.enterContext(Rig())

    def start(self, host: str, *flags: str) -> AgentProcess:
        agent = self.rig.agent("--name", host, "--bind", f"{host}:19420", "--http", f"{host}:19480",
                               "--dns", f"{host}:19453", *flags)
        Api(f"{host}:19480").await_ready(agent, "/healthz")
        return agent

    def test_an_agent_doubts_only_once_it_has_lost_a_majority(self) -> None:
        first, *others = [new_host() for _ in range(3)]
        self.start(first)
        agents = [self.start(one, "--join", f"{first}:19420") for one in others]
        client = self.enterContext(rollcall.Client(f"{first}:19480"))

        def has(state: str, count: int) -> bool:
            return sum(member.state == state for member in client.members()) == count

        eventually(lambda: has("alive", 3))
        agents[0].kill()
        eventually(lambda: has("failed", 1))
        eventually(lambda: dns(first, "web.service") == (NXDOMAIN, 0))

        agents[1].kill()
        eventually(lambda: has("failed", 2))

        self.assertRaises(rollcall.NoQuorum, client.lookup, "web")
        self.assertEqual(dns(first, "web.service"), (SERVFAIL, 0))

    def test_an_agent_that_is_its_own_seed_answers_only_if_it_could_found_a_cluster(self) -> None:
        founder, newcomer = new_host(), new_host()
        self.start(newcomer, "--join", f"{newcomer}:19420", "--vote", "never")
        self.start(founder, "--join", f"{founder}:19420")

        eventually(lambda: dns(founder, "web.service") == (NXDOMAIN, 0))
        self.assertEqual(status_of(f"{newcomer}:19480", "/v1/services/web"), 503)
        self.assertEqual(status_of(f"{newcomer}:19480", "/v1/members/db1"), 503)
        self.assertEqual(dns(newcomer, "web.service"), (SERVFAIL, 0))


if __name__ == "__main__":
    unittest.main()
