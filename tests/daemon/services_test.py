# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A healthy service stays in lookups and a drained one stays out, on both APIs and in files."""
import json
import signal
import socket
import unittest

from agent_process import Api
from rig import PATIENCE, Rig, eventually


class ServicesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.machine, = cls.enterClassContext(Rig()).cluster(1)
        cls.files = cls.machine.directory / "consul.d"
        cls.files.mkdir()
        cls.consul_api = f"{cls.machine.host}:19500"
        with (cls.machine.directory / "rollcall.yaml").open("a") as config:
            print(f"consul-api: {cls.consul_api}\nservice-files: {cls.files}", file=config)
        cls.crash()

    @classmethod
    def crash(cls):
        cls.machine.stop(signal.SIGKILL)
        cls.machine.start()
        cls.machine.client()

    def consul(self, path, body=None, status=200):
        with Api(self.consul_api).open("PUT", f"/v1/agent/{path}", body,
                                       headers={"X-Consul-Token": self.machine.token}) as response:
            text = response.read().decode()
        self.assertEqual(response.status, status, text)
        return text

    def register(self, name, **fields):
        status, answer = self.machine.ask("PUT", f"/v1/self/services/{name}", fields)
        self.assertEqual(status, 200, answer)

    def configure(self, name, **fields):
        (self.files / f"{name}.json").write_text(json.dumps({"service": {"name": name, **fields}}))
        self.machine.agent.send_signal(signal.SIGHUP)

    def shown(self, name, field="health"):
        found = self.machine.ask("GET", f"/v1/services/{name}?critical=true")[1]["instances"]
        return found[0][field] if found else None

    def test_only_the_check_with_a_time_to_removal_removes_and_the_log_says_so(self):
        live = {"id": "live", "ttl": "1h", "health": "passing", "remove_after": "1s"}
        self.register("orders", checks=[live, {"id": "ready", "ttl": "1h"}])
        self.register("billing", port=1, checks=[
            {"id": "port", "type": "tcp", "interval": "2h", "remove_after": "1s"}])

        self.machine.agent.says("'billing' was critical for 1s.*check 'port': .*refused")
        self.assertIsNone(self.shown("billing"))
        self.assertEqual(self.shown("orders"), "critical")

        self.crash()
        self.consul("check/fail/live?note=deadlock")
        self.machine.agent.says("'orders' was critical for 1s.*check 'live': deadlock")

    def test_an_edited_check_keeps_its_result_and_tolerates_a_miss(self):
        server = self.enterContext(socket.create_server((self.machine.host, 0)))
        server.settimeout(PATIENCE)
        url = "http://{}:{}/up".format(*server.getsockname())

        def probe():
            connection = self.enterContext(server.accept()[0])
            connection.recv(4096)
            return connection

        def answer(status):
            probe().sendall(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % status)

        check = {"http": url, "interval": "1h", "timeout": "1h", "failures_before_critical": 2}
        self.configure("shop", check=check)
        answer(200)
        eventually(lambda: self.shown("shop") == "passing")

        self.configure("shop", check=check | {"interval": "2h"})
        probe()
        self.assertEqual(self.shown("shop"), "passing")
        self.register("shop", check={"type": "http", "target": url, "timeout": "1h"})
        probe()
        self.assertEqual(self.shown("shop"), "passing")
        self.consul("service/register", {"Name": "shop", "Check": check | {"interval": "100ms"}})
        answer(503)
        second = probe()
        self.assertEqual(self.shown("shop"), "passing")
        second.close()
        eventually(lambda: self.shown("shop") == "critical")

    def test_a_drain_waits_for_its_service_and_can_be_listed_and_ended(self):
        self.register("search", port=9200)
        self.machine.command("service", "drain", "search", "--reason", "deploy 4711")
        self.machine.command("service", "deregister", "search")
        self.crash()
        self.assertRegex(self.machine.command("service", "drains"), r"search no \S+Z deploy 4711")

        self.consul("service/register", {"Name": "search", "Port": 9200})
        self.assertEqual(self.shown("search", "note"), "drained: deploy 4711")
        self.assertIn("search yes never deploy 4711", self.machine.command("service", "drains"))

        self.consul("service/deregister/search")
        self.consul("service/maintenance/search?enable=false")
        self.assertEqual(self.machine.ask("GET", "/v1/self/drains"), (200, {"drains": []}))
        self.register("search", port=9200)
        self.assertEqual(self.shown("search"), "passing")

    def test_a_check_id_moves_only_with_a_registration_that_succeeds(self):
        check = {"CheckID": "heartbeat", "TTL": "1h"}
        self.consul("service/register", {"Name": "export", "Check": check})
        self.consul("service/register", {"Name": "import:v2", "Check": check}, status=400)
        self.assertEqual(self.shown("export"), "critical")

        self.consul("service/register", {"Name": "import", "Check": check})
        self.consul("check/warn/heartbeat")

        self.assertEqual((self.shown("export"), self.shown("import")), ("passing", "warning"))
        self.machine.agent.says("'heartbeat' has moved from the service 'export' to the service")

    def test_no_request_replaces_a_check_that_runs_a_command(self):
        self.configure("db", check={"id": "replica", "args": ["sh", "-c", "exit 2"],
                                    "shell": "/bin/sh", "interval": "1h"})
        eventually(lambda: self.shown("db", "note") == "exit code 2")
        check = {"CheckID": "replica", "TTL": "1h", "Status": "passing"}

        for refusal in (str(self.machine.ask("PUT", "/v1/self/services/db")),
                        self.consul("check/register", check | {"ServiceID": "db"}, 400),
                        self.consul("service/register", {"Name": "cache", "Check": check}, 400)):
            self.assertIn("with a command that checks it", refusal)
        self.assertEqual(self.shown("db"), "critical")
