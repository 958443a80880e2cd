# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program that runs out of descriptors or threads gets errors, and goes on."""
import os
import signal
import subprocess
import sys
import tempfile
import textwrap
import unittest

from rig import PATIENCE, PROGRAM, Rig

FIRST = "scheduler-7c9d8f6b5d-x2k4p"
PRELUDE = """
import contextlib, os, tempfile, rollcall
from limits import *
from rig import PATIENCE, eventually
ID = "scheduler-7c9d8f6b5d-q8w7n"
FOUNDER = dict(name=ID, bind="127.0.0.1:0", is_introducer=True, begin_after="0s")
"""


def setUpModule():
    global machine
    machine, = unittest.enterModuleContext(Rig()).cluster(1)


class LimitsTest(unittest.TestCase):
    def start(self, code):
        return machine.run(sys.executable, "-u", "-c", PRELUDE + textwrap.dedent(code))

    def start_command(self, words, threads_max):
        # The other user cannot enter the build folder, where a fetched compiler's libstdc++ is too.
        libstdcxx = subprocess.check_output(["g++", "-print-file-name=libstdc++.so"], text=True)
        libraries = os.path.dirname(os.path.realpath(libstdcxx.strip()))
        return self.start(f"""
            program = os.open({PROGRAM!r}, os.O_RDONLY)
            libraries = os.open({libraries!r}, os.O_RDONLY)
            os.set_inheritable(libraries, True)
            os.environ["LD_LIBRARY_PATH"] = f"/proc/self/fd/{{libraries}}"
            os.chdir("/")
            become_only_process_of_user()
            with threads_at_most({threads_max}):
                os.execve(program, ["rollcall", *{words!r}], os.environ)
        """)

    def assert_passes(self, program):
        self.assertEqual(program.wait(2 * PATIENCE), 0, program.said())

    def test_a_request_names_the_limit_wherever_the_descriptors_end(self):
        self.assert_passes(self.start("""
            with tempfile.NamedTemporaryFile("w") as file:
                print(os.environ["ROLLCALL_TOKEN"], file=file, flush=True)
                client = rollcall.Client(token=f"@{file.name}", timeout=PATIENCE)
                with descriptors_left(0):
                    assert "limit 256" in refusal(lambda: client.send_event("deploy"))
                client.send_event("deploy")
                for count in range(2):
                    with descriptors_left(count):
                        assert "limit 256" in refusal(rollcall.Client), count
                        client.send_event("deploy")
        """))

    def test_a_limit_is_not_taken_for_a_bad_certificate_or_an_unknown_host(self):
        ca = machine.directory / "ca.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes",
                        "-subj", "/CN=ca", "-keyout", ca.with_suffix(".key"), "-out", ca],
                       check=True, capture_output=True)
        self.assert_passes(self.start(f"""
            secure = rollcall.Client("https://{machine.http}", ca_file="{ca}")
            with descriptors_left(0):
                assert "limit 256" in refusal(secure.members)
            secure.close()
            become_only_process_of_user()
            named = rollcall.Client("localhost:19480")
            with threads_at_most(1):
                assert "pids limit" in refusal(named.members)
            with descriptors_left(0):
                assert "limit 256" in refusal(named.members)
        """))

    def test_a_release_reaches_a_restarted_agent_without_a_free_descriptor(self):
        holder = self.start("""
            client = rollcall.Client(timeout=PATIENCE)
            with contextlib.ExitStack() as later, client.lead("burst", ttl=3600) as lease:
                later.enter_context(descriptors_left(0))
                print("token", lease.token)
                input()
        """)
        holder.token()
        machine.stop()
        machine.start()
        machine.client()
        holder.communicate(b"\n", PATIENCE)
        self.assert_passes(holder)
        self.assertEqual(machine.ids("burst"), [])

    def test_further_leases_and_their_renewals_need_no_descriptor_or_thread(self):
        self.assert_passes(self.start("""
            become_only_process_of_user()
            client = rollcall.Client(timeout=PATIENCE)
            with client.lead("order"), descriptors_left(0), threads_at_most(1), \\
                    contextlib.ExitStack() as held:
                leases = [held.enter_context(client.lead(f"order-{n}")) for n in range(300)]
                eventually(lambda: leases[-1].time_left < 8)
                eventually(lambda: all(lease.time_left > 8 for lease in leases))
        """))

    def test_a_client_without_threads_refuses_watches_and_leases(self):
        self.assert_passes(self.start("""
            become_only_process_of_user()
            client = rollcall.Client(timeout=PATIENCE)
            with threads_at_most(1):
                assert "pids limit" in refusal(rollcall.Client)
                assert "pids limit" in refusal(lambda: client.watch("web"))
                assert "pids limit" in refusal(client.lead("threads", ID).__enter__)
                assert client.members()
            with threads_at_most(3), client.lead("threads", ID) as lease:
                lease.check()
        """))

    def test_an_agent_is_refused_or_works_wherever_a_limit_lies(self):
        self.assert_passes(self.start("""
            become_only_process_of_user()
            def work():
                with rollcall.Agent(**FOUNDER, data_dir=directory) as agent:
                    agent.wait_until_ready(PATIENCE)
                    agent.register_service("web", 8080)
                    agent.join_group("jobs", ID)
            for limit, counts, text in [(threads_at_most, range(1, 20), "pids limit"),
                                        (descriptors_left, range(64), "limit 256")]:
                with tempfile.TemporaryDirectory(dir="/tmp") as directory:
                    for count in counts:
                        with limit(count):
                            why = refusal(work)
                        if text not in why:
                            break
                    assert count > 3 and not why, (count, why)
        """))

    def test_a_check_without_a_thread_fails_and_recovers(self):
        self.assert_passes(self.start("""
            become_only_process_of_user()
            with rollcall.Agent(**FOUNDER) as agent, agent.events() as events:
                agent.wait_until_ready(PATIENCE)
                check = {"type": "command", "target": "true", "interval": "1s"}
                with threads_at_most(1):
                    agent.register_service("web", 8080, check=check)
                    eventually(lambda: "pids limit" in repr(events.take(0)))
                eventually(lambda: agent.lookup("web"))
        """))

    def test_the_daemon_outlives_a_reload_with_more_handlers_than_threads(self):
        config = self.enterContext(tempfile.NamedTemporaryFile("w", suffix=".yaml", dir="/tmp"))
        os.chmod(config.name, 0o644)
        print(f"name: {FIRST}", file=config, flush=True)
        agent = self.start_command(["agent", "--config", config.name, "--bind", "127.0.0.1:0",
                                    "--http", "127.0.0.1:0"], threads_max=12)
        agent.says("commit")

        print("handler:", [f"service:web-{n}=true" for n in range(12)], file=config, flush=True)
        agent.send_signal(signal.SIGHUP)

        agent.says("until the next reload: .* pids limit")
        agent.terminate()
        self.assert_passes(agent)

    def test_group_lead_without_threads_names_the_limit_and_leaves(self):
        for count in 2, 3:
            lead = self.start_command(["group", "lead", "backup", FIRST, "--", "true"], count)
            self.assertEqual(lead.wait(PATIENCE), 1, lead.said())
            self.assertIn("pids limit", lead.said())
            self.assertEqual(machine.ids("backup"), [])

    def test_a_join_without_descriptors_does_not_blame_the_seed(self):
        self.assert_passes(self.start(f"""
            with rollcall.Agent(name=ID, bind="127.0.0.1:0") as agent, descriptors_left(0):
                assert "limit 256" in refusal(lambda: agent.join(["{machine.bind}"]))
        """))
