# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Founding a cluster with the command, with a client, and in programs that embed their members."""
import shutil
import subprocess
import sys
import unittest
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

import rollcall
from rig import PATIENCE, PROGRAM, ROOT, Rig, eventually, new_host

WITHOUT_DISKS = """
import rollcall
first, second = (rollcall.Agent(name=name, bind="127.0.0.1:0", begin_after=0,
                                is_introducer=name == "a") for name in "ab")
second.join([first.address])
with first.lead("scheduler"), second.lead("scheduler"):
    pass
"""


class Founding(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())

    def agent(self, *flags):
        host = new_host()
        self.rig.agent("--name", f"db-{host}", "--bind", f"{host}:19420",
                       "--http", f"{host}:19480", "--data-dir", self.rig.directory / host,
                       *flags).says("19480")
        return f"{host}:19480"

    def test_the_command_founds_once(self):
        http = self.agent("--begin-after", "0s")
        for code, text in ((0, "with 1 voter: db-127"), (1, "founded already")):
            command = self.rig.run(PROGRAM, "bootstrap", "--http", http)
            self.assertEqual(command.wait(), code, command.said())
            self.assertIn(text, command.said())

    def test_a_backup_has_a_checksum_whatever_asks_for_it(self):
        http = self.agent("--begin-after", "0s")
        self.assertEqual(self.rig.run(PROGRAM, "bootstrap", "--http", http).wait(), 0)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        file = self.rig.directory / "cluster.backup"
        self.assertEqual(self.rig.run(PROGRAM, "backup", file, "--http", http).wait(), 0)

        def download(program):
            direct.addheaders = [("User-Agent", program)]
            with direct.open(f"http://{http}/v1/backup") as answer:
                return answer.read()

        def add_checksum(contents):
            """An agent of 0.4.0 leaves that to the command."""
            class Agent(BaseHTTPRequestHandler):
                def do_GET(self):
                    self.send_response_only(200)
                    self.send_header("Content-Length", str(len(contents)))
                    self.end_headers()
                    self.wfile.write(contents)

            with HTTPServer((new_host(), 0), Agent) as agent:
                command = self.rig.run(PROGRAM, "backup", file, "--http",
                                       ":".join(map(str, agent.server_address)))
                agent.timeout = PATIENCE
                agent.handle_request()
            self.assertEqual(command.wait(), 0, command.said())
            return file.read_bytes()

        for contents in (file.read_bytes(), download("curl/7.88.1"), download("rollcall"),
                         add_checksum(download("curl/7.88.1")[:-8])):
            file.write_bytes(contents)
            self.assertEqual(self.rig.run(PROGRAM, "backup", "--show", file).wait(), 0)
            damaged = bytearray(contents)
            damaged[35] ^= 1  # in the id of the Raft log
            file.write_bytes(damaged)
            self.assertEqual(self.rig.run(PROGRAM, "backup", "--show", file).wait(), 1)

    def test_a_client_waits_for_an_agent_that_is_starting(self):
        host = new_host()
        client = self.enterContext(rollcall.Client(f"{host}:19480", timeout=PATIENCE))
        self.rig.agent("--name", "db1", "--bind", f"{host}:19420",
                       "--http", f"{host}:19480", "--begin-after", "0s",
                       "--data-dir", self.rig.directory / host)
        client.bootstrap()
        self.assertRaises(rollcall.NotAllowed, client.bootstrap)

    def test_a_client_is_told_why_nothing_was_founded(self):
        for flags, error, text in ((["--vote", "never"], rollcall.NotAllowed, "vote: never"),
                                   (["--begin-after", "10m"], rollcall.NotReady, "no Raft log")):
            client = self.enterContext(rollcall.Client(self.agent(*flags), timeout=PATIENCE))
            self.assertRaisesRegex(error, text, client.bootstrap, 1)
            self.assertRaises(rollcall.InvalidOption, client.bootstrap, 61)

    def test_an_embedded_leader_may_crash_and_lose_its_disk(self):
        key = self.rig.directory / "cluster.key"
        key.touch(0o600)
        key.write_bytes(subprocess.check_output([PROGRAM, "keygen"]))
        binds = [f"{new_host()}:19420" for _ in range(3)]

        def start(number, **variables):
            return self.rig.run("env", "-C", self.rig.directory, sys.executable,
                                ROOT / "examples/python/embedded.py", f"scheduler-{number}",
                                binds[number], *binds, **variables)

        programs = [start(0, NEW_CLUSTER="1"), start(1), start(2)]
        [leader] = eventually(lambda: [one for one in programs if "with token" in one.said()])
        token, number = leader.token(), programs.index(leader)
        others = [one for one in programs if one is not leader]
        http = self.agent("--vote", "never", "--key-file", key, "--join", binds[0])
        client = self.enterContext(rollcall.Client(http, timeout=PATIENCE))
        client.wait_until_ready(PATIENCE)
        eventually(lambda: len(client.group("scheduler").members) == 3)
        eventually(lambda: "3 voters are wanted" not in
                   subprocess.check_output([PROGRAM, "voters", "--http", http], text=True))
        leader.kill()
        leader.wait()
        shutil.rmtree(self.rig.directory / f"data/scheduler-{number}")
        start(number, NEW_CLUSTER="1").says("NotAllowed")
        [successor] = eventually(lambda: [one for one in others if "with token" in one.said()])
        self.assertGreater(successor.token(), token)

    def test_a_program_is_warned_of_an_only_voter_without_a_disk(self):
        program = self.rig.run(sys.executable, "-c", WITHOUT_DISKS)
        program.says("the only voter, a, has no data directory")
