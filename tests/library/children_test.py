# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What a leader starts does not work beside its successor."""
import asyncio
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import textwrap
import threading
import unittest

import rollcall
import rollcall.aio
from rig import PATIENCE, Rig, eventually

# These print the pids of their guard and of a grandchild.
JOB = "sleep 600 & echo pids $PPID $!; wait"
STUBBORN_JOB = "trap '' TERM; setsid " + JOB


def setUpModule():
    global machine, client
    machine, = unittest.enterModuleContext(Rig()).cluster(1)
    client = machine.client()


def is_running(pid):
    try:
        return ") Z " not in pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


class Children(unittest.TestCase):
    def setUp(self):
        self.group = self._testMethodName

    def start(self, code):
        return machine.run(sys.executable, "-u", "-c", "import os, subprocess, rollcall\n"
                           f"client, GROUP = rollcall.Client(), {self.group!r}\n"
                           + textwrap.dedent(code))

    def start_job(self, job, ttl):
        holder = self.start(f"""
            with client.lead(GROUP, "holder", ttl={ttl}) as lease:
                print("status", lease.run({job!r}, shell=True).returncode, lease.watched)
        """)
        return holder, *map(int, holder.says(r"pids (\d+) (\d+)\n").groups())

    def test_each_way_to_start_a_child_dismisses_the_witness(self):
        holder = self.start("""
            import asyncio, multiprocessing
            async def through_asyncio():
                await (await asyncio.create_subprocess_exec("true")).wait()
            for number, start in enumerate([
                    lambda: subprocess.run("true"), lambda: os.system("true"),
                    lambda: os.waitpid(os.posix_spawnp("true", ["true"], {}), 0),
                    lambda: os.waitpid(os.fork() or os._exit(0), 0),
                    lambda: asyncio.run(through_asyncio()),
                    lambda: multiprocessing.get_context("spawn").Process().start()]):
                with client.lead(GROUP, ttl=3600) as lease:
                    lease.run(["true"])
                    assert lease.watched, number
                    start()
                    assert not lease.watched, number
        """)
        self.assertEqual(holder.wait(PATIENCE), 0, holder.said())
        self.assertEqual(holder.said().count("its leases last until their TTL"), 1)

    def test_the_resource_tracker_of_multiprocessing_does_not_dismiss_the_witness(self):
        holder = self.start("""
            import multiprocessing
            with client.lead(GROUP, ttl=3600) as lease:
                bar = multiprocessing.get_context("forkserver").RLock()
                print("started within:", lease.watched)
            with client.lead(GROUP, ttl=3600) as lease:
                print("started before:", lease.watched)
                input()
        """)
        self.assertEqual(holder.says(r"within: (\w+)\n")[1], "True")
        self.assertEqual(holder.says(r"before: (\w+)\n")[1], "True")
        holder.kill()
        eventually(lambda: not machine.ids(self.group))

    def test_the_fork_server_dismisses_the_witness_and_the_warning_names_it(self):
        holder = self.start("""
            import multiprocessing
            with multiprocessing.get_context("forkserver").Pool(1) as pool:
                pool.map(abs, [1])
            with client.lead(GROUP, ttl=3600) as lease:
                assert not lease.watched
        """)
        self.assertEqual(holder.wait(PATIENCE), 0, holder.said())
        self.assertRegex(holder.said(), r"such as pid \d+ \(python.* multiprocessing.forkserver")

    def test_the_warning_names_a_child_that_starts_under_the_lease(self):
        holder = self.start("""
            with client.lead(GROUP, ttl=3600) as lease:
                child = subprocess.Popen(["/bin/sh", "-c", "echo; read x"], stdin=-1, stdout=-1)
                child.stdout.readline()
                print("child", child.pid)
        """)
        self.assertEqual(holder.wait(PATIENCE), 0, holder.said())  # it warns when the block ends
        pid = holder.says(r"child (\d+)\n")[1]
        self.assertIn(f"such as pid {pid} (sh -c echo; read x)", holder.said())

    def test_the_lease_of_a_killed_parent_stays(self):
        holder = self.start("""
            with client.lead(GROUP, "holder", ttl=3600):
                subprocess.run("kill -KILL $PPID; sleep 600", shell=True)
        """)
        eventually(lambda: not is_running(holder.pid))
        self.assertRaises(rollcall.Timeout, client.lead(self.group, timeout=0.2).__enter__)

    def test_run_takes_the_keywords_of_subprocess(self):
        with client.lead(self.group, ttl=3600) as lease:
            done = lease.run("cat; echo $ROLLCALL_GROUP $ROLLCALL_ID $ROLLCALL_VIEW $A $PWD >&2",
                             shell=True, input="größe", capture_output=True, encoding="utf-8",
                             cwd="/usr", env={"A": "b"}, start_new_session=True)
            self.assertEqual((done.returncode, done.stdout, done.stderr),
                             (0, "größe", f"{self.group} {lease.id} {lease.token} b /usr\n"))
            self.assertEqual(lease.run(["sh", "-c", "kill $$"]).returncode, -signal.SIGTERM)
            left = lease.run("setsid sleep 600 & echo $!", shell=True, stdout=subprocess.PIPE)
            self.assertFalse(is_running(int(left.stdout)))
            self.assertRaises(subprocess.CalledProcessError, lease.run, ["false"], check=True)
            self.assertRaises(subprocess.TimeoutExpired, lease.run, ["sleep", "600"], timeout="9ms")
            self.assertRaises(FileNotFoundError, lease.run, ["/nowhere/backup"])
        self.assertRaises(rollcall.LeadershipLost, lease.run, ["true"])

    def test_a_killed_holder_hands_over_once_its_job_is_gone(self):
        slow_to_end = 'trap "sleep .2; exit" TERM; echo pids 0 $$; while :; do sleep .1; done'
        holder, _, worker = self.start_job(f"sh -c '{slow_to_end}' & wait", 3600)
        os.killpg(holder.pid, signal.SIGKILL)
        with client.lead(self.group, timeout=PATIENCE):
            self.assertFalse(is_running(worker))

    def test_the_job_of_a_paused_holder_is_killed_in_time(self):
        holder, _, worker = self.start_job(f"sleep 1.3; {STUBBORN_JOB}", 2)  # needs a renewal
        holder.send_signal(signal.SIGSTOP)
        with client.lead(self.group, timeout=PATIENCE):
            self.assertFalse(is_running(worker))
        holder.send_signal(signal.SIGCONT)
        holder.says("LeadershipLost")

    def test_a_removed_holder_stops_its_job(self):
        holder, _, worker = self.start_job(JOB, 3600)
        client.leave_group(self.group, "holder")
        holder.says("LeadershipLost")
        self.assertFalse(is_running(worker))

    def test_a_killed_guard_takes_the_job_along_and_dismisses_the_witness(self):
        holder, guard, worker = self.start_job(JOB, 3600)
        os.kill(guard, signal.SIGKILL)
        holder.says("status -9 False")
        eventually(lambda: not is_running(worker))

    def test_the_guard_does_not_keep_the_command_line_of_its_holder(self):
        holder, guard, _ = self.start_job(JOB, 3600)
        line = pathlib.Path(f"/proc/{guard}/cmdline")
        eventually(lambda: line.read_text().rstrip("\0") == "lease-guard")
        holder.kill()

    def test_under_gvisor_a_job_runs_and_its_detached_child_is_stopped(self):
        sandbox = ["unshare", "--net", "--mount", "runsc", f"--root={machine.directory}/runsc",
                   "--network=none", "--ignore-cgroups", "do"]
        if not shutil.which("runsc") or machine.rig.run(*sandbox, "true").wait(PATIENCE) != 0:
            self.skipTest("gVisor does not run here")
        code = textwrap.dedent("""
            import os, subprocess, rollcall
            job = "setsid sh -c 'echo runs; exec sleep 600' & wait"
            with rollcall.Agent(bind="127.0.0.1:7420", is_introducer=True) as agent:
                with agent.lock("job") as lease:
                    print("code", lease.run(["true"]).returncode, flush=True)
                    reading, writing = os.pipe()
                    try:
                        lease.run(job, shell=True, stdout=writing, timeout=1)
                    except subprocess.TimeoutExpired:
                        os.close(writing)
                        print("ended after", open(reading).read(), flush=True)
        """)
        holder = machine.rig.run(*sandbox, sys.executable, "-c", code)
        self.assertEqual(holder.says(r"code (\S+)\n")[1], "0")
        holder.says("ended after")

    def test_a_cancelled_run_stops_its_job(self):
        async def run():
            async with rollcall.aio.Client(machine.http, token=machine.token) as it, \
                    it.lead(self.group, ttl=3600) as lease:
                self.assertEqual((await lease.run(["false"])).returncode, 1)
                with open(machine.directory / "pids", "w") as out:
                    task = asyncio.create_task(lease.run(JOB, shell=True, stdout=out))
                    await asyncio.sleep(0)
                worker = eventually(pathlib.Path(out.name).read_text).split()[2]
                task.cancel()
                await asyncio.wait([task])
                self.assertFalse(is_running(worker))
        asyncio.run(run())

    def test_a_drained_body_keeps_its_lease_for_its_thread(self):
        may_end = threading.Event()

        def work():
            machine.command("group", "drain", self.group, "holder")
            may_end.wait(PATIENCE)

        async def run():
            async with rollcall.aio.Client(machine.http, token=machine.token) as it:
                with self.assertRaises(rollcall.LeadershipLost):
                    async with it.lead(self.group, "holder", ttl=3600):
                        await asyncio.to_thread(work)
                held = machine.ids(self.group)
                may_end.set()
                self.assertEqual(held, ["holder"])
        asyncio.run(run())
        eventually(lambda: not machine.ids(self.group))

    def test_a_cancelled_body_keeps_its_lease_for_its_thread(self):
        may_end = threading.Event()

        def work(task):
            task.get_loop().call_soon_threadsafe(task.cancel)
            may_end.wait(PATIENCE)

        async def body(it):
            async with it.lead(self.group, "holder", ttl=3600), it.lead("nested"):
                await asyncio.to_thread(work, asyncio.current_task())

        async def run():
            async with rollcall.aio.Client(machine.http, token=machine.token) as it:
                await asyncio.wait([asyncio.create_task(body(it))])
                self.assertEqual(machine.ids(self.group), ["holder"])
                may_end.set()
        asyncio.run(run())
        eventually(lambda: not machine.ids(self.group))
