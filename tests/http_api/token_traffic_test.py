# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An operator finds the team that floods an agent."""
import contextlib
import json
import re
import shutil
import subprocess
import unittest

from rig import Rig, eventually
from teams_test import Team


class TokenCase(unittest.TestCase):
    def setUp(self):
        self.machine, = self.enterContext(Rig()).cluster(1)
        self.machine.stop()
        self.billing = Team(self.machine, "billing", "write", "--prefix", "billing")
        self.operator = Team(self.machine, "on call", "operate")
        with (self.machine.directory / "rollcall.yaml").open("a") as config:
            print(f"consul-api: {self.machine.host}:19500", file=config)
        self.machine.start()
        self.machine.client()


class NewTokens(TokenCase):
    def test_a_new_token_works_at_once_on_both_ports(self):
        for name in ("search", "reports", "export"):
            team = Team(self.machine, name, "read")

            self.assertEqual(json.loads(team.ask("GET /v1/session")).get("role"), "read")
            team.consul("GET /v1/catalog/services")


class Metrics(TokenCase):
    def value(self, series):
        found = re.search(rf"(?m)^rollcall_{re.escape(series)} (\d+)$",
                          self.operator.ask("GET /metrics"))
        return found and int(found[1])

    def expect(self, series, value):
        eventually(lambda: self.value(series) == value, lambda: self.value(series))

    def test_requests_count_by_name_on_both_ports_and_across_a_rotation(self):
        rotated = Team(self.machine, "billing", "write", "--prefix", "billing")

        for team in (self.billing, rotated):
            team.ask("GET /v1/members")
            team.ask("GET /v1/groups/payments", status=403)
            team.consul("GET /v1/catalog/services")
        rotated.token = "guessed"
        rotated.consul("GET /v1/catalog/services", status=403)

        self.expect('token_requests_total{token="billing",api="rollcall"}', 4)
        self.expect('token_requests_total{token="billing",api="consul"}', 2)
        self.expect('token_requests_total{token="(unknown)",api="consul"}', 1)

    def test_each_call_of_a_batch_counts(self):
        self.billing.ask("POST /v1/leases", {"calls": [
            {"action": "read", "group": f"billing/{number}", "id": "w1"} for number in range(200)]})

        self.expect('token_lease_calls_total{token="billing"}', 200)
        self.expect('token_requests_total{token="billing",api="rollcall"}', 1)

    def test_watches_count_while_their_stream_is_open(self):
        with self.billing.client() as client:
            watches = [client.watch(f"billing-{number}") for number in range(30)]
            for watch in watches:
                next(watch)

            self.expect('token_watches{token="billing"}', 30)
            self.expect('token_streams{token="billing",api="rollcall"}', 1)

        self.expect('token_watches{token="billing"}', 0)
        self.expect('token_streams{token="billing",api="rollcall"}', 0)
        self.expect('token_watches_added_total{token="billing"}', 30)

    def test_blocking_queries_count_as_streams_and_the_refused_ones_as_overload(self):
        self.machine.stop()
        self.machine.start(prefix=["prlimit", "--nofile=256"])  # room for 48 blocking queries
        self.machine.client()
        path = "GET /v1/health/service/billing"
        index = self.billing.send(path, port=19500).getresponse().headers["X-Consul-Index"]

        with contextlib.ExitStack() as queries:
            for _ in range(50):
                queries.callback(self.billing.send(f"{path}?index={index}", port=19500).close)

            self.expect('token_streams{token="billing",api="consul"}', 48)
            self.expect('http_overloaded_total{api="consul",code="too-many-streams"}', 2)

        self.expect('token_streams{token="billing",api="consul"}', 0)

    @unittest.skipUnless(shutil.which("promtool"), "needs promtool")
    def test_odd_names_leave_the_page_valid(self):
        Team(self.machine, 'a "b" \\ zoë}', "read").ask("GET /v1/members")

        page = self.operator.ask("GET /metrics")

        self.assertIn(r'rollcall_token_watches{token="a \"b\" \\ zoë}"} 0', page)
        subprocess.run(["promtool", "check", "metrics"], input=page.encode(), check=True)


class Names(TokenCase):
    def test_a_token_that_is_pasted_into_a_name_is_shown_nowhere(self):
        secret = self.operator.token
        careless = Team(self.machine, f"reports {secret}", "write")

        careless.ask("PUT /v1/groups/export/members/w1", {"ttl": "1h"})
        shown = careless.ask("GET /v1/groups/export")
        careless.ask("DELETE /v1/groups/export/members/w1?cause=removed")
        self.machine.agent.says("audit .*members/w1")

        self.assertIn('"token_name":"reports rollcall_..."', shown)
        self.assertNotIn(secret, self.operator.ask("GET /metrics") + self.machine.agent.said())


class Log(TokenCase):
    def refused(self, token, cause, request):
        self.machine.agent.says(rf'warn +token-refused token={token} cause={cause} '
                                rf'peer=127[\d.]+:\d+ request="{request}"\n')

    def test_a_removed_token_is_named_on_both_ports(self):
        file, digits = self.machine.directory / "tokens", self.billing.line.split()[1][:8]
        (new := file.with_suffix(".new")).write_text(
            file.read_text().replace(self.billing.line, "").replace("on call", "pager"))
        new.replace(file)
        eventually(lambda: self.billing.send("GET /v1/members").getresponse().status == 401)
        eventually(lambda: self.billing.send(f"GET /v1/agent/self?token={self.billing.token}",
                                             port=19500).getresponse().status == 403)

        for request in ("GET /v1/members", "GET /v1/agent/self"):
            self.refused(f"billing token_hash={digits}", "token-removed", request)
        said = self.machine.agent.said()
        change, = re.findall("tokens-changed (.*)", said)
        self.assertRegex(change, rf'^removed="billing \({digits}\)" changed="pager \(\w{{8}}\)" ')
        self.assertNotIn(self.billing.token, said)

    def test_an_added_token_is_named(self):
        Team(self.machine, "search", "read").ask("GET /v1/members")

        self.machine.agent.says(r'tokens-changed added="search \(\w{8}\)" tokens=\d+\n')

    def test_each_kind_of_refusal_has_its_cause_and_peer(self):
        self.billing.ask("POST /v1/leave", status=403)
        self.refused(r"billing token_hash=\w+", "role-too-low", "POST /v1/leave")

        self.billing.consul("GET /v1/health/service/payments", status=403)
        self.machine.agent.says(r"warn +audit token=billing .*/payments.* peer=127[\d.]+:\d+\n")

        self.billing.token = ""
        self.billing.ask("GET /v1/groups", status=401)
        self.refused(r'"?\(none\)"?', "token-missing", "GET /v1/groups")

        curl = self.machine.run("curl", "--unix-socket", self.machine.socket, "--json",
                                '{"token": "guessed"}', "http://localhost/v1/session")
        self.machine.agent.says(rf'\(unknown\)"? cause=token-unknown '
                                rf'peer="pid {curl.pid}, uid \d+" request="POST /v1/session"')
