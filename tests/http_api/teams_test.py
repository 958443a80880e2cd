# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Two teams share an agent: tokens with prefixes, and the log of who did what."""
import contextlib
import http.client
import json
import re
import subprocess
import unittest

import rollcall
from proxy import Proxy
from rig import PATIENCE, PROGRAM, Rig, eventually


class Team:
    def __init__(self, machine, name, *words):
        self.machine = machine
        self.token, self.line = subprocess.check_output(
            [PROGRAM, "token", "create", *words, "--name", name], text=True).splitlines()
        with (machine.directory / "tokens").open("a") as tokens:
            print(self.line, file=tokens)

    def send(self, request, body=None, port=19480):
        agent = http.client.HTTPConnection(self.machine.host, port, timeout=PATIENCE)
        self.machine.rig.callback(agent.close)
        agent.request(*request.split(), None if body is None else json.dumps(body),
                      {"Authorization": f"Bearer {self.token}"})
        return agent

    def ask(self, request, body=None, port=19480, status=200):
        with contextlib.closing(self.send(request, body, port)) as agent:
            response = agent.getresponse()
            text = response.read().decode()
        assert response.status == status, (request, body, response.status, text)
        return text

    def consul(self, request, body=None, status=200):
        return self.ask(request, body, 19500, status)

    def stream(self, request):
        return self.machine.rig.enter_context(self.send(request).getresponse())

    def client(self):
        return rollcall.Client(self.machine.http, token=self.token, timeout=PATIENCE)


def read_until(stream, word):
    text = ""
    while word not in text:
        line = stream.readline().decode()
        assert line, text
        text += line
    return text


class TeamsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.machine, = cls.enterClassContext(Rig()).cluster(1)
        machine = cls.machine
        machine.stop()
        cls.billing = Team(machine, "billing team", "write", "--prefix", "billing", "--prefix", "a",
                           "--read-prefix", "postgres")
        cls.payments = Team(machine, "payments team", "write", "--prefix", "payments")
        cls.shouting = Team(machine, "PAY team", "write", "--prefix", "PAY")
        cls.rotated = Team(machine, "payments team", "write", "--prefix", "payments")
        cls.narrow = Team(machine, "payments job", "write", "--prefix", "payments-job")
        cls.viewer = Team(machine, "viewer", "read")
        cls.operator = Team(machine, "on call", "operate")
        with (machine.directory / "rollcall.yaml").open("a") as config:
            print(f"consul-api: {machine.host}:19500", file=config)
        machine.start()
        machine.client()
        cls.payments.consul("PUT /v1/agent/service/register", {
            "Name": "payments", "Port": 443,
            "Check": {"CheckID": "heartbeat", "TTL": "1h", "Status": "passing"}})
        cls.payments.ask("PUT /v1/groups/payments/members/w1", {"shards": 4, "ttl": "1h"})
        cls.payments.ask("POST /v1/user-events/payments-deploy")
        cls.operator.ask("PUT /v1/self/services/billing-gateway", {"name": "payments-gateway"})
        cls.operator.ask("PUT /v1/self/services/billing-gateway/drain")
        cls.operator.ask("PUT /v1/self/services/postgres", {"port": 5432})
        cls.billing.ask("PUT /v1/self/services/billing-api", {"port": 8080})

    def logged(self, token, request, rest=""):
        self.machine.agent.says(
            f'audit token="{token}" token_hash=\\w+ request="{request}".*{rest}')

    def test_a_program_does_all_its_work_within_its_prefix(self):
        with self.billing.client() as client:
            client.wait_until_ready(PATIENCE)
            with (client.lead("billing-export") as lease, client.lock("billing/42", limit=2),
                  client.shards("billing-queue", 4) as worker, client.serving("billing-web", 80)):
                for refused in (client.lock("payments/42"), client.lead("Billing-export")):
                    with self.assertRaisesRegex(rollcall.Denied, "begin with 'billing'"), refused:
                        pass
                eventually(lambda: len(worker.held()) == 4)
                lease.check()
                with client.watch("postgres") as watch:
                    self.assertEqual(next(iter(watch))[0].port, 5432)
                self.assertEqual(len(client.lookup("BILLING-API")), 1)

    def test_no_read_shows_another_teams_names(self):
        self.payments.ask("PUT /v1/groups/payments-lost/members/w1", {"ttl": "100ms"})
        self.machine.agent.says("lease-lost group=payments-lost")
        reads = [(path, 19480) for path in ("groups", "shards", "services", "self/drains", "status",
                 "services?format=prometheus", "events?follow=false")]
        reads += [(path, 19500) for path in ("agent/services", "agent/checks", "catalog/services",
                  "health/state/any", f"catalog/node/{self.machine.name}")]
        for path, port in reads:
            self.assertIn("payments", self.payments.ask(f"GET /v1/{path}", port=port), path)
            self.assertNotIn("payments", self.billing.ask(f"GET /v1/{path}", port=port), path)
        for path in ("service/payments", "health/service/id/payments"):
            self.billing.consul(f"GET /v1/agent/{path}", status=404)
        self.billing.ask("GET /metrics", status=403)
        self.billing.ask("POST /v1/queries/billing?service=payments", status=403)

    def test_no_error_shows_another_teams_names(self):
        self.assertNotIn("payments", self.billing.ask("DELETE /v1/self/services/a1", status=400))
        self.assertNotIn("payments", self.billing.consul("PUT /v1/agent/check/register", {
            "Name": "a1", "ServiceID": "a1", "TTL": "1h"}, 400))

    def test_a_shared_stream_checks_each_watch(self):
        stream = self.billing.stream("GET /v1/watches")
        patch = "PATCH /v1/watches/" + re.search(r'"id":"(\w+)', read_until(stream, '"id"'))[1]
        self.payments.ask(patch, {"remove": [1]}, status=404)
        for kind in ("group", "shards", "service"):
            self.billing.ask(patch, {"add": [{"key": 1, "type": kind, "name": "payments"}]})
            self.assertIn('"status":403', read_until(stream, '"key":1'))

        self.billing.ask(patch, {"add": [{"key": 2, "type": "events", "since": 0}]})
        self.billing.ask("POST /v1/user-events/billing-deploy")
        self.assertNotIn("payments", read_until(stream, "billing-deploy"))

    def test_a_stream_belongs_to_every_token_that_covers_its_openers_names(self):
        watches = read_until(self.payments.stream("GET /v1/watches"), '"id"')
        holder = read_until(self.payments.stream("POST /v1/self/serving"), '"holder"')
        for team, status in ((self.rotated, 200), (self.narrow, 404), (self.billing, 404)):
            team.ask("PATCH /v1/watches/" + re.search(r'"id":"(\w+)', watches)[1],
                     {"remove": [1]}, status=status)
            team.ask("DELETE /v1/self/serving/" + re.search(r'"holder":"(\w+)', holder)[1] + "/1",
                     status=status)

    def test_a_stream_ends_when_its_token_is_narrowed(self):
        stream = self.viewer.stream("GET /v1/services/payments/watch")
        read_until(stream, "443")
        tokens, narrowed = self.machine.directory / "tokens", self.machine.directory / "narrowed"
        narrowed.write_text(tokens.read_text().replace(
            self.viewer.line, self.viewer.line.replace("read", "read:billing")))
        narrowed.replace(tokens)
        eventually(lambda: self.viewer.stream("GET /v1/services/payments").status == 403)

        self.payments.ask("POST /v1/user-events/payments-wake")
        self.assertIn("not-allowed", stream.read().decode())

    def test_no_id_or_spelling_leads_out_of_the_prefix(self):
        for name, id in (("payments", "billing-2"), ("billing", "payments"), ("postgres", "a"),
                         ("billing", "payments-2"), ("billing", "billing-gateway")):
            self.billing.ask(f"PUT /v1/self/services/{id}", {"name": name}, status=403)
            self.billing.ask("POST /v1/self/serving", {"name": name, "id": id}, status=403)
            self.billing.consul("PUT /v1/agent/service/register", {"Name": name, "ID": id}, 403)
        self.shouting.ask("PUT /v1/self/services/PAYments", status=403)
        self.billing.ask("DELETE /v1/self/services/billing-gateway", status=403)
        self.billing.ask("PUT /v1/self/services/billing-gateway:ttl/health", status=403)
        self.billing.ask("PUT /v1/groups/auto/members/billing", status=403)
        self.logged("PAY team", "PUT /v1/self/services/PAYments", "letter case.* status=403")

    def test_no_check_id_leads_out_of_the_prefix(self):
        for check in ("heartbeat", "service:payments", "payments"):
            self.billing.consul("PUT /v1/agent/check/register", {
                "Name": check, "ServiceID": "billing-api", "TTL": "1h"}, 403)
            self.billing.ask("PUT /v1/self/services/billing-3",
                             {"checks": [{"id": check, "ttl": "1h"}]}, status=403)
            self.billing.consul(f"PUT /v1/agent/check/fail/{check}", status=403)
        for check in ("heartbeat", "_node_maintenance", "_service_maintenance:payments"):
            self.billing.consul(f"PUT /v1/agent/check/deregister/{check}", status=403)
        self.billing.consul("PUT /v1/agent/check/register", {"Name": "billing", "TTL": "1h"}, 403)
        self.billing.consul("PUT /v1/agent/check/pass/forgotten", status=404)
        self.payments.consul("PUT /v1/agent/check/pass/heartbeat")

    def test_a_check_id_that_another_team_took_first_stays_usable(self):
        for team, name in ((self.billing, "billing-4"), (self.payments, "payments-4")):
            team.consul("PUT /v1/agent/service/register", {
                "Name": name, "Check": {"CheckID": "payments-ttl", "TTL": "1h"}})
        self.payments.consul("PUT /v1/agent/check/pass/payments-ttl")

        self.payments.consul("GET /v1/agent/health/service/id/payments-4")
        self.billing.consul("GET /v1/agent/health/service/id/billing-4", status=503)
        self.billing.ask("DELETE /v1/self/services/billing-4")

    def test_a_denied_lease_does_not_fail_its_batch(self):
        calls = [{"action": "read", "group": group, "id": "w1"}
                 for group in ("payments", "billing", "payments", "payments", "billing")]
        answers = json.loads(self.billing.ask("POST /v1/leases", {"calls": calls}))["answers"]
        self.assertEqual([one.get("status", 200) for one in answers], [403, 200, 403, 403, 200])

    def test_a_denied_lock_does_not_move_the_client(self):
        second = self.enterContext(Proxy(self.machine.http))
        with rollcall.Client(f"{self.machine.http},{second.http}", token=self.billing.token,
                             timeout=PATIENCE) as client:
            self.assertRaises(rollcall.Denied, client.lock("payments/43").acquire)
            client.lookup("billing-api")
        self.assertEqual(second.connections, 0)

    def test_an_odd_prefix_makes_no_unlimited_token(self):
        for prefix in ("", "a\tb", "x" * 257):
            self.machine.command("token", "create", "write", "--prefix", prefix, status=2)
        self.machine.command("token", "create", "write", "--read-prefix", "db", status=2)
        self.machine.command("token", "create", "operate", "--prefix", "db", status=2)

    def test_doctor_blames_a_limited_token_and_not_the_agent(self):
        self.assertIn("use a token without prefixes",
                      self.machine.command("doctor", "--token", self.billing.token, status=1))

    def test_the_log_names_the_token_of_each_change(self):
        self.operator.ask("PUT /v1/self/services/cache", {"port": 6379})
        for _ in range(3):
            self.operator.ask("PUT /v1/self/services/cache", {"port": 6379, "tags": ["off"]})
        self.operator.ask("PUT /v1/self/services/cache/drain", {"reason": "new kernel"})
        self.operator.consul("PUT /v1/agent/service/maintenance/cache?enable=false")
        self.operator.consul(f"PUT /v1/agent/service/deregister/cache?token={self.operator.token}")
        key = self.machine.command("keygen").strip()
        self.operator.ask("POST /v1/keys", {"step": "add", "key": key})

        self.logged("on call", "PUT /v1/self/services/cache", "port=6379")
        self.logged("on call", "PUT /v1/self/services/cache/drain", "new kernel.* status=200")
        self.logged("on call", "PUT /v1/agent/service/maintenance/cache", "enable=false")
        self.logged("on call", "PUT /v1/agent/service/deregister/cache")
        self.logged("on call", "POST /v1/keys")
        self.assertEqual(self.machine.agent.said().count("port=6379 tags=off"), 1)
        self.assertNotIn(key, self.machine.agent.said())
        self.assertNotIn(self.operator.token, self.machine.agent.said())

    def test_the_log_tells_who_ended_a_leader_but_not_every_lock(self):
        with self.billing.client() as client:
            for _ in range(50):
                with client.lock("billing-ledger"):
                    pass
        path = "/v1/groups/billing-report/members"
        joins = [json.loads(self.billing.ask(f"PUT {path}/w{n}")) for n in range(4)]
        self.operator.ask(f"DELETE {path}/w0")
        self.operator.ask("POST /v1/leases", {"calls": [
            {"action": "release", "group": "billing-report", "id": "w1",
             "incarnation": joins[1]["incarnation"]}]})
        self.operator.ask(f"PUT {path}/w2", {"ttl": "100ms"})

        self.logged("on call", f"DELETE {path}/w0")
        self.logged("on call", "POST /v1/leases", "action=release group=billing-report id=w1")
        self.logged("on call", f"PUT {path}/w2", "cause=updated")
        for change in ("left left=w0 leader=w1", "expired left=w2 leader=w3"):
            self.machine.agent.says(f"group-leader group=billing-report view=\\d+ cause={change}")
        self.assertEqual(self.machine.agent.said().count("billing-ledger"), 8)

    def test_no_release_of_thousands_of_own_locks_is_logged(self):
        def send(calls):
            for first in range(0, len(calls), 250):
                yield from json.loads(self.payments.ask(
                    "POST /v1/leases", {"calls": calls[first:first + 250]}))["answers"]

        locks = [{"group": f"payments/order-{n}", "id": f"w{n}"} for n in range(2000)]
        joins = list(send([lock | {"action": "join", "member": {"ttl": "1h"}} for lock in locks]))
        releases = [lock | {"action": "release", "incarnation": join["position"]["incarnation"]}
                    for lock, join in zip(locks, joins)]
        self.assertEqual([one.get("error") for one in send(releases[1:])], [None] * 1999)
        self.operator.ask("POST /v1/leases", {"calls": releases[:1]})

        self.logged("on call", "POST /v1/leases", 'order-0 id=w0 holder_token="payments team"')
        self.assertEqual(self.machine.agent.said().count("action=release group=payments/order"), 1)

    def test_consul_waits_for_another_hash_of_an_own_service(self):
        self.billing.ask("PUT /v1/self/services/billing-5", {"port": 8005})
        request = "GET /v1/agent/service/billing-5"
        seen = json.loads(self.billing.consul(request))["ContentHash"]
        waiting = self.billing.send(f"{request}?hash={seen}&wait=5m", port=19500)
        self.assertIn(seen, self.billing.consul(f"{request}?hash={seen}&wait=50ms"))

        self.billing.ask("PUT /v1/self/services/billing-5", {"port": 9005})
        self.assertEqual(json.load(waiting.getresponse())["Port"], 9005)

    def test_consul_refuses_a_namespace(self):
        self.billing.consul("GET /v1/health/service/billing-api?ns=default")
        self.billing.consul("GET /v1/health/service/billing-api?ns=staging", status=400)
