# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A member without a key stays on loopback, and an API without tokens checks Host.

The tests run in a network namespace, where LAN is an address of this host beyond loopback.
"""
import itertools
import json
import os
import pathlib
import shlex
import socket
import subprocess
import sys
import unittest

import rollcall
from agent_process import AgentProcess, Api
from rig import PATIENCE, PROGRAM, Rig, eventually

LAN = "10.77.0.1"
ADVICE = "beyond loopback.*'rollcall init'.*--insecure"
INSIDE = "KEYLESS_TEST_HAS_NAMESPACE"
_ports = itertools.count(20000)


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.rig = self.enterContext(Rig())
        self.key = subprocess.check_output([PROGRAM, "keygen"], text=True)

    def file(self, text: str) -> pathlib.Path:
        path = self.rig.directory / f"file{next(_ports)}"
        path.write_text(text)
        path.chmod(0o600)
        return path

    def command(self, *words: object, status: int = 0, **variables: str) -> str:
        program = self.rig.run(PROGRAM, *words, **variables)
        self.assertEqual(program.wait(PATIENCE), status, program.said())
        return program.said()

    def agent(self, *flags: object, host: str = "127.0.0.1", name: str = "") -> "Agent":
        port, api = next(_ports), next(_ports)
        program = self.rig.agent("--name", name or f"db{port}",
                                 "--bind", f":{port}", "--http", f"{host}:{api}", *flags)
        return Agent(self, program, port, api)


class Agent:
    def __init__(self, case: Case, program: AgentProcess, port: int, api: int) -> None:
        self.case, self.program, self.port, self.api = case, program, port, api
        eventually(lambda: "agent started" in program.said() or program.poll() is not None)
        case.assertIsNone(program.poll(), program.said())

    def command(self, *words: object, status: int = 0) -> str:
        return self.case.command(*words, "--http", f"127.0.0.1:{self.api}", status=status)

    def await_members(self, count: int) -> None:
        eventually(lambda: self.command("members").count(" alive ") == count, self.program.said)

    def keys(self) -> list[str]:
        return list(json.loads(self.command("keys", "list", "--json"))["keys"])


def is_reached(host: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


class WithoutAKey(Case):
    def test_bare_agents_form_a_cluster_on_loopback(self) -> None:
        first = self.rig.agent()
        first.says("agent started")
        self.agent("--join", "localhost").await_members(2)

        self.assertFalse(is_reached(LAN, 7420))
        self.assertRegex(first.said().splitlines()[0], "loopback.*: rollcall agent --insecure$")

    def test_a_key_or_insecure_opens_the_port(self) -> None:
        for flags in (["--insecure"], ["--key-file", self.file(self.key)]):
            self.assertTrue(is_reached(LAN, self.agent(*flags).port), flags)

    def test_a_member_listens_on_the_loopback_address_that_it_advertises(self) -> None:
        self.assertTrue(is_reached("127.0.0.5", self.agent("--advertise", "127.0.0.5").port))

    def test_settings_beyond_loopback_are_refused_by_all_that_read_them(self) -> None:
        for key, value in (("bind", "0.0.0.0:7420"), ("bind", "[::]:7420"), ("bind", LAN),
                           ("advertise", LAN), ("join", f"127.0.0.1:1,{LAN}:1"),
                           ("join", "db2.invalid"), ("hosts", self.file(f"127.0.0.1\n{LAN}\n")),
                           ("broadcast", "true"), ("key-file", self.file("open\n")),
                           ("key-file", self.file(self.key + "open\n"))):
            with self.subTest(key=key, value=value):
                config = self.file(f"{key}: '{value}'\n")
                self.assertRegex(self.command("config", "check", config, status=2), ADVICE)
                self.command("config", "check", config, ROLLCALL_INSECURE="true")
                self.assertRegex(self.command("agent", f"--{key}={value}", status=2), ADVICE)
                with self.assertRaisesRegex(rollcall.InvalidOption, ADVICE):
                    rollcall.Agent(**{key: str(value)})

    def test_config_check_takes_the_key_and_the_seeds_from_variables(self) -> None:
        config = self.file("{}")
        self.command("config", "check", config, status=2, ROLLCALL_JOIN=LAN)
        self.command("config", "check", config, ROLLCALL_JOIN=LAN, ROLLCALL_KEY=self.key)
        self.command("config", "check", config, ROLLCALL_JOIN=LAN,
                     ROLLCALL_KEY_FILE=str(self.file(self.key)))

    def test_config_check_says_what_needs_a_data_directory_or_tokens(self) -> None:
        settings = "join: 127.0.0.1\nhttp: 0.0.0.0:7480\n"
        said = self.command("config", "check", self.file(settings))
        self.assertIn("gets no vote", said)
        self.assertIn("answers only to IP addresses", said)

        said = self.command("config", "check", self.file("join: 127.0.0.1\nvote: never\n"))
        self.assertNotIn("without", said)

    def test_an_embedded_member_follows_the_same_rule(self) -> None:
        with rollcall.Agent(name="alone") as alone:
            self.assertEqual(alone.address, "127.0.0.1:7420")
            self.assertFalse(is_reached(LAN, 7420))
        with rollcall.Agent(name="open", insecure=True):
            self.assertTrue(is_reached(LAN, 7420))

    def test_join_does_not_leave_loopback(self) -> None:
        other = self.agent("--insecure")

        self.assertRegex(self.agent().command("join", f"{LAN}:{other.port}", status=1), ADVICE)

        other.await_members(1)

    def test_the_refusal_of_a_quick_start_gives_a_line_that_starts(self) -> None:
        for words in ([f"-introducer={LAN}:6000"], ["-h", self.file(LAN), "--http=off"]):
            line = self.command("agent", *words, status=2).split(": rollcall ")[-1]
            agent = self.rig.run(PROGRAM, *shlex.split(line))
            agent.says("agent started")
            agent.end()

    def test_the_refusal_does_not_repeat_a_handler(self) -> None:
        said = self.command("agent", "--join", LAN, "--handler", "view=page sesame", status=2)
        self.assertNotIn("sesame", said)

    def test_a_member_of_an_open_cluster_does_not_retreat_to_loopback_unasked(self) -> None:
        data = self.rig.directory / "data"
        first = self.agent("--insecure", "--data-dir", data, name="first")
        self.agent("--insecure", "--join", f"{LAN}:{first.port}")
        first.await_members(2)
        config = self.file(f"name: first\ndata-dir: {data}\nhttp: 'off'\n")

        check = [PROGRAM, "config", "check", str(config)]
        eventually(lambda: subprocess.run(check, capture_output=True, check=False).returncode == 2)
        first.program.end()

        self.assertRegex(self.command("config", "check", config, status=2), ADVICE)
        self.assertRegex(self.command("agent", "--config", config, status=2), ADVICE)
        self.rig.agent("--config", config, "--bind", "127.0.0.1").says("started")

    def test_keys_cannot_be_given_up_without_insecure(self) -> None:
        strict = self.agent("--key-file", self.file(self.key))
        lax = self.agent("--key-file", self.file(self.key), "--insecure",
                         "--join", f"{LAN}:{strict.port}")
        for agent in (strict, lax):
            eventually(lambda: all(one["keys"] for one in json.loads(
                agent.command("keys", "list", "--json"))["members"]))
            agent.await_members(2)
        before = strict.keys()

        self.assertIn("--insecure", strict.command("keys", "add", "open", status=1))
        self.assertIn("--insecure", lax.command("keys", "add", "open", status=1))

        self.assertEqual(strict.keys(), before)


class WithoutTokens(Case):
    def statuses(self, host: str, *flags: object) -> list[int]:
        """Of a request with this Host to each API."""
        consul = next(_ports)
        agent = self.agent("--consul-api", f"0.0.0.0:{consul}", *flags, host="0.0.0.0",
                           name="member-1")
        found = []
        for port, path in ((agent.api, "/v1/members"), (consul, "/v1/agent/members")):
            api = Api(f"{LAN}:{port}", self.rig.token)
            with api.open("GET", path, headers={"Host": host}) as response:
                found.append(response.status)
        return found

    def test_foreign_names_are_refused(self) -> None:
        for host in ("page.example:7480", "db1.page.example", "member-1.page.example",
                     f"{LAN}.page.example", "localhost.page.example"):
            self.assertEqual(self.statuses(host), [403, 403], host)

    def test_addresses_and_own_names_are_answered(self) -> None:
        for host in (f"{LAN}:7480", "[fd77::1]:80", "localhost", "DB1:7480", "db1.corp.test.",
                     "member-1:7480"):
            self.assertEqual(self.statuses(host), [200, 200], host)

    def test_an_api_with_tokens_answers_to_any_name(self) -> None:
        tokens = self.file(self.rig.token_line)
        self.assertEqual(self.statuses("rollcall.svc", "--token-file", tokens), [200, 200])


def load_tests(_loader: unittest.TestLoader, tests: unittest.TestSuite,
               _pattern: str | None) -> unittest.TestSuite:
    if INSIDE in os.environ:
        return tests
    return unittest.TestSuite([unittest.FunctionTestCase(isolate)])


def isolate() -> None:
    unshare = ["unshare", "--map-root-user", "--net", "--uts"]
    if subprocess.run([*unshare, "true"], check=False).returncode != 0:
        raise unittest.SkipTest("the kernel refuses namespaces")
    setup = ("hostname db1.corp.test; ip link set lo up; ip link add eth0 up type veth peer eth1; "
             f'ip link set eth1 up; ip address add {LAN}/24 dev eth0; exec "$@"')
    subprocess.run([*unshare, "sh", "-ec", setup, "sh", sys.executable, "-m", "unittest", __name__],
                   env=os.environ | {INSIDE: "1"}, check=True)
