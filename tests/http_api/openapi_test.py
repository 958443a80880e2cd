# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Checks real requests, answers and stream events against /openapi.json.

A field that the document does not describe counts as wrong, and so does an operation or a kind of
event that this test has not seen.
"""
import contextlib
import http.client
import json
import signal
import socket
import subprocess
import unittest
import urllib.parse

import jsonschema
from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

JSON, STREAM = "application/json", "text/event-stream"
#: JavaScript rounds larger numbers.
EXACT_MAX = 2**53 - 1
LIMIT_OF_FORMAT = {"int32": 2**31 - 1, "int64": EXACT_MAX}


def strict(schema):
    """OpenAPI's schemas in the words of JSON Schema, and with the width of each integer."""
    if isinstance(schema, list):
        return [strict(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    changed = {key: strict(value) for key, value in schema.items() if key != "nullable"}
    if schema.get("nullable"):
        changed["type"] = [schema["type"], "null"]
    if schema.get("type") == "object":
        assert "properties" in schema or "additionalProperties" in schema, "a bare object"
        changed.setdefault("additionalProperties", False)
    if schema.get("type") == "integer":
        assert schema.get("format") in LIMIT_OF_FORMAT, f"an integer without a width: {schema}"
        changed.setdefault("maximum", LIMIT_OF_FORMAT[schema["format"]])
    return changed


def forms_of(schema):
    return schema.get("anyOf", [schema])


class Document:
    """Checks what it is shown, and knows which of its parts it has not been shown yet."""

    def __init__(self, document):
        self.document = strict(document)
        self.unseen = set()
        for methods in self.document["paths"].values():
            for operation in methods.values():
                for kind, content in operation["responses"]["200"]["content"].items():
                    self.unseen.add((operation["operationId"], kind))
                    self.unseen |= {(operation["operationId"], form["$ref"])
                                    for event in content.get("x-events", {}).values()
                                    for form in forms_of(event)}
        # These streams end by themselves, before the test stops their agent.
        self.unseen -= {(operation, "#/components/schemas/StreamClosed")
                        for operation in ("sendQuery", "searchLogs", "generateLogs")}

    def operation(self, method, path):
        words = path.partition("?")[0].split("/")

        def fits(pattern):
            parts = pattern.split("/")
            return len(parts) == len(words) and all(
                part.startswith("{") or part == word for part, word in zip(parts, words))

        pattern = min(filter(fits, self.document["paths"]), key=lambda one: one.count("{"))
        return self.document["paths"][pattern][method.lower()]

    def validator(self, schema):
        return jsonschema.Draft7Validator(schema | {"components": self.document["components"]})

    def check_request(self, method, path, body):
        operation = self.operation(method, path)
        for name, _ in urllib.parse.parse_qsl(path.partition("?")[2]):
            assert name in [one["name"] for one in operation["parameters"]], name
        if body is not None:
            self.validator(operation["requestBody"]["content"][JSON]["schema"]).validate(body)

    def check_answer(self, method, path, answer):
        """Returns the parsed body, if it is JSON."""
        operation = self.operation(method, path)
        kind = answer.getheader("Content-Type").partition(";")[0]
        content = operation["responses"]["200" if answer.status == 200 else "default"]["content"]
        assert kind in content, (path, kind)
        if answer.status == 200:
            self.unseen.discard((operation["operationId"], kind))
        if kind != JSON:
            return None
        body, schema = json.load(answer), content[kind]["schema"]
        for parameter in operation["parameters"]:
            if "x-answer" in parameter and f"{parameter['name']}=" in path:
                schema = parameter["x-answer"]
        self.validator(schema).validate(body)
        return body

    def check_event(self, method, path, name, data):
        operation = self.operation(method, path)
        content = operation["responses"]["200"]["content"][STREAM]
        self.validator(content["x-data"]).validate(data)
        self.validator(content["x-events"][name]).validate(data)
        self.unseen -= {(operation["operationId"], form["$ref"])
                        for form in forms_of(content["x-events"][name])
                        if self.validator(form).is_valid(data)}


class Stream:
    def __init__(self, document, method, path, answer):
        self.document, self.method, self.path, self.answer = document, method, path, answer

    def events(self):
        name = None
        while line := self.answer.readline():
            key, _, value = line.decode().rstrip("\n").partition(": ")
            if key == "event":
                name = value
            elif key == "data":
                self.document.check_event(self.method, self.path, name, json.loads(value))
                yield name, json.loads(value)

    def until(self, wanted):
        return next(data for name, data in self.events() if name == wanted)


class OpenApi(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.here, self.second, self.third = self.rig.cluster(3)
        self.here.stop()
        with (self.here.directory / "rollcall.yaml").open("a") as config:
            print(f"allow-faults: true\ngenerated-logs: {self.rig.directory}", file=config)
        self.restart()
        self.token = (self.here.directory / "operator.token").read_text().split()[0]
        self.document = Document(self.here.ask("GET", "/openapi.json")[1])
        self.streams = []

    def restart(self):
        self.here.start()
        self.here.client()

    def send(self, method, path, body=None, headers=(), address=None):
        self.document.check_request(method, path, body)
        agent = http.client.HTTPConnection(address or self.here.http, timeout=PATIENCE)
        self.enterContext(contextlib.closing(agent))
        agent.request(method, path, None if body is None else json.dumps(body),
                      dict(headers, Authorization=f"Bearer {self.token}"))
        answer = self.enterContext(agent.getresponse())
        return answer, self.document.check_answer(method, path, answer)

    def ask(self, method, path, body=None, status=200, address=None):
        """Repeats the request while the agent says that it should."""
        def decided():
            sent = self.send(method, path, body, address=address)
            return (sent[0].status == status or sent[0].status not in (503, 504)) and sent

        answer, parsed = eventually(decided, lambda: path)
        self.assertEqual(answer.status, status, f"{method} {path}: {parsed}")
        return parsed

    def follow(self, path, method="GET", body=None, headers=()):
        answer, refusal = self.send(method, path, body, headers)
        self.assertEqual(answer.status, 200, refusal)
        self.streams.append(Stream(self.document, method, path, answer))
        return self.streams[-1]

    def test_every_operation_and_event_is_as_described(self):
        self.follow("/v1/events?since=0")
        self.use_members()
        self.use_settings()
        self.use_groups()
        self.use_leases()
        self.use_shards()
        self.use_services()
        self.use_queries_and_logs()
        shared = self.use_shared_stream()
        self.use_an_outage(shared)
        self.use_a_recovered_cluster()
        self.use_a_new_cluster()

        self.assertEqual(self.document.unseen, set())

    def use_members(self):
        for path in ("/v1/members", f"/v1/members/{self.second.name}", "/v1/self", "/v1/suspects",
                     f"/v1/members/{self.second.name}/rtt", "/v1/status", "/v1/leader", "/v1/views",
                     "/v1/views/current", "/v1/backup", "/v1/events?follow=false", "/healthz",
                     "/readyz", "/metrics", "/openapi.json"):
            self.ask("GET", path)
        self.ask("GET", "/v1/members/nobody", status=404)
        self.ask("PATCH", "/v1/self", {"tags": {"role": "db", "zone": None}})
        self.ask("POST", "/v1/join", {"addresses": [self.second.bind]})
        self.ask("DELETE", "/v1/join")
        self.ask("PUT", "/v1/voters", {"voters": 3})
        self.ask("PUT", "/v1/leader", {"name": self.second.name})
        self.ask("POST", "/v1/user-events/deploy")
        self.follow("/v1/events?since=1000000").until("gap")
        self.follow("/v1/views?follow=true").until("view")
        self.follow("/v1/views?follow=true&since=1000000").until("reset")

    def use_settings(self):
        for path in ("/v1/protocol", "/v1/config", "/v1/config?details=true"):
            self.ask("GET", path)
        self.ask("PUT", "/v1/protocol", {"suspicion_time": "3s"})
        self.ask("PUT", "/v1/protocol", {"suspicion_time": "21s", "version": 9}, status=412)
        self.ask("PATCH", "/v1/config", {"indirect-probes": "4"})
        self.ask("PATCH", "/v1/config", {"nothing": "4"}, status=400)
        self.ask("POST", "/v1/faults", {"faults": [{"peer": "*", "duplicate": 0.1, "for": "1m"}]})
        self.ask("GET", "/v1/faults")
        self.ask("DELETE", "/v1/faults")
        used = self.ask("GET", "/v1/keys")["keys"]
        spare, = set(self.ask("POST", "/v1/keys", {"step": "add"})["keys"]) - set(used)
        eventually(lambda: self.send("DELETE", f"/v1/keys?id={spare}")[0].status == 200)

    def use_groups(self):
        self.follow("/v1/groups/jobs/watch?wait=true").until("view")
        self.ask("PUT", "/v1/groups/jobs/members/a", {"ttl": "10m", "meta": {"zone": "eu-1"}})
        self.ask("POST", "/v1/groups/jobs/members/b", {"ttl": "10m"})
        self.ask("PUT", "/v1/groups/jobs/members/c",
                 {"check": {"type": "tcp", "target": self.second.http}})
        self.ask("POST", "/v1/groups/jobs/members/a/heartbeat")
        self.ask("POST", "/v1/groups/jobs/members/a/heartbeat?incarnation=1")
        self.ask("POST", "/v1/groups/jobs/members/b/drain")
        for path in ("/v1/groups", f"/v1/groups?agent={self.here.name}", "/v1/groups/cluster",
                     "/v1/groups/jobs?consistency=linearizable"):
            self.ask("GET", path)
        self.ask("GET", "/v1/groups/none", status=404)
        self.ask("DELETE", "/v1/groups/jobs/members/b")
        self.follow("/v1/groups/jobs/watch?member=a").until("position")
        self.follow("/v1/groups/jobs/watch?since=9223372036854775807").until("reset")

    def use_leases(self):
        answer = self.ask("POST", "/v1/leases", {"calls": [
            {"action": "join", "group": "backup", "id": "a", "member": {"ttl": "10m"},
             "claim": "k3v9x0q2", "watch": True},
            {"action": "read", "group": "jobs", "id": "a"},
            {"action": "renew", "group": "jobs", "id": "b", "incarnation": 2}]})
        path = f"/v1/witnesses/{answer['offer']['id']}"
        name = self.ask_socket("POST", f"{path}/pipe")["name"]
        with self.here.socket.with_name(name).open("r+b", buffering=0) as pipe:
            pipe.write(b"1")
            self.ask_socket("PUT", path)

    def ask_socket(self, method, path):
        with socket.socket(socket.AF_UNIX) as agent, http.client.HTTPResponse(agent) as reply:
            agent.connect(str(self.here.socket))
            agent.sendall(f"{method} {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: "
                          f"Bearer {self.token}\r\n\r\n".encode())
            reply.begin()
            return self.document.check_answer(method, path, reply)

    def use_shards(self):
        worker = "/v1/groups/clicks/members/w1"
        self.ask("PUT", worker, {"ttl": "10m", "shards": 4, "balance_after": "0s"})
        self.follow("/v1/groups/clicks/shards/watch").until("shards")
        self.follow("/v1/groups/clicks/watch?member=w1").until("position")
        self.ask("PUT", "/v1/groups/clicks/members/w2", {"ttl": "10m", "shards": 4})
        self.ask("POST", f"{worker}/drain")
        shard = self.ask("POST", f"{worker}/heartbeat")["shards"][0]
        self.ask("POST", "/v1/groups/clicks/shards/release", {"id": "w1", "shards": [shard]})
        self.ask("GET", "/v1/groups/clicks/shards")
        self.ask("GET", "/v1/shards")
        self.ask("DELETE", f"{worker}/drain")

    def use_services(self):
        self.ask("PUT", "/v1/self/services/db", {"port": 5432, "tags": ["eu"]})
        self.follow("/v1/services/db/watch").until("service")
        self.ask("PUT", "/v1/self/services/db/health", {"health": "warning"})
        for path in ("/v1/services", "/v1/services?format=prometheus", "/v1/services/db?near=self"):
            self.ask("GET", path)
        for path in ("/v1/self/services/db/drain", "/v1/self/drain"):
            self.ask("PUT", path)
            self.ask("GET", "/v1/self/drains")
            self.ask("DELETE", path)
        self.ask("DELETE", "/v1/self/services/db")
        shop = {"name": "shop", "port": 8081, "check_port": False}
        holder = self.follow("/v1/self/serving", "POST", shop).until("serving")["holder"]
        self.ask("PUT", f"/v1/self/serving/{holder}/1", shop | {"name": "cart"})
        self.ask("DELETE", f"/v1/self/serving/{holder}/1")

    def use_queries_and_logs(self):
        self.ask("POST", "/v1/queries/uptime")
        self.follow("/v1/queries/uptime?follow=true", "POST").until("end")
        order = {"bytes": 100_000, "texts": [{"text": "disk full", "count": 3}]}
        self.follow("/v1/logs/generate", "POST", order).until("end")
        for options in ("", "&count=true", "&numbers=true"):
            self.follow(f"/v1/logs/search?pattern=disk+full{options}").until("end")

    def use_holds(self, shared, bell):
        def hold(name, bell=bell, **fields):
            call = {"action": "hold", "group": "report", "id": name, "member": {"ttl": "10m"}}

            def decided():
                body = {"bell": bell, "calls": [call | fields]}
                answer, = self.ask("POST", "/v1/leases", body)["answers"]
                return answer.get("status", 200) < 500 and answer

            return eventually(decided)

        first = hold("a7f3", bell="of-another-agent")
        self.assertEqual(hold("c91e")["leader"], "a7f3")
        self.assertIn("ended", hold("a7f3", ticket=first["ticket"], released=first["grants"]))
        shared.until("bell")

    def use_shared_stream(self):
        shared = self.follow("/v1/watches", headers={"X-Rollcall-Heartbeat": "1s"})
        stream = shared.until("stream")["id"]
        self.use_holds(shared, stream)
        path = f"/v1/watches/{stream}"
        for key, (event, watch) in enumerate([
                ("view", {"type": "group", "name": "jobs"}),
                ("reset", {"type": "group", "name": "jobs", "since": EXACT_MAX}),
                ("position", {"type": "group", "name": "jobs", "member": "a"}),
                ("shards", {"type": "shards", "name": "clicks"}),
                ("service", {"type": "service", "name": "shop"}),
                ("gap", {"type": "events", "since": 1_000_000}),
                ("watch", {"type": "group", "name": "not\ta name"})]):
            self.ask("PATCH", path, {"add": [{"key": key, **watch}]})
            shared.until(event)
        return shared

    def use_an_outage(self, shared):
        for other in (self.second, self.third):
            other.stop(signal.SIGKILL)
            self.addCleanup(other.start)
        shared.until("stale")
        self.assertIn(self.send("PUT", "/v1/groups/jobs/members/d?timeout=100ms")[0].status,
                      (503, 504))
        self.ask("GET", "/readyz?for=restart", status=503)
        for path in ("/v1/status", "/v1/suspects", "/v1/members", "/v1/groups/jobs"):
            self.ask("GET", path)
        eventually(lambda: self.send("POST", f"/v1/members/{self.third.name}/force-leave")[0].status
                   == 200)
        self.here.stop()
        for stream in self.streams:
            list(stream.events())

    def use_a_recovered_cluster(self):
        """Views and incarnations need more than 32 bits from now on."""
        subprocess.run([PROGRAM, "recover", "--data-dir", self.here.directory / "data",
                        "--key-file", self.here.key, "--yes"], check=True, capture_output=True)
        self.restart()
        joined = self.ask("PUT", "/v1/groups/clicks/members/w3", {"ttl": "10m", "shards": 4})
        self.assertGreater(joined["incarnation"], 2**32)
        self.ask("POST", "/v1/groups/clicks/members/w3/heartbeat")
        for path in ("/v1/groups", "/v1/groups/jobs", "/v1/groups/clicks/shards", "/v1/shards",
                     "/v1/views", "/v1/leader", "/v1/status"):
            self.ask("GET", path)
        self.follow("/v1/groups/clicks/watch?member=w3").until("position")
        self.follow("/v1/groups/jobs/watch?since=1").until("reset")

    def use_a_new_cluster(self):
        host = new_host()
        agent = self.rig.agent("--bind", f"{host}:19420", "--http", f"{host}:19480",
                               "--data-dir", self.rig.directory / "new", "--begin-after", "0s")
        agent.says("19480")
        self.ask("POST", "/v1/bootstrap", address=f"{host}:19480")
        self.ask("POST", "/v1/leave", address=f"{host}:19480")
