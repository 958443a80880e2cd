# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""When a lease ends early, and when it must not. The leases are too long to run out here."""
import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import unittest

import rollcall
from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

HOLDER = """
import os, sys, time, rollcall
cluster = rollcall.{access}
with cluster.lead({group!r}, {id!r}, ttl=3600, **{options!r}) as lease:
    print("token", lease.token, flush=True)
    {then}
    sys.stdin.read()
"""
# It has the agent watch it as a program in Java would, and hands the pipe to a child if told to.
PIPE_HOLDER = """
import json, os, socket, subprocess, sys
path, offer = sys.argv[1:]
def ask(request):
    with socket.socket(socket.AF_UNIX) as agent:
        agent.connect(path)
        agent.sendall(f"{request} HTTP/1.0\\r\\nAuthorization: Bearer "
                      f"{os.environ['ROLLCALL_TOKEN']}\\r\\n\\r\\n".encode())
        return json.loads(agent.makefile().read().partition("\\n\\n")[2])
name = ask(f"POST /v1/witnesses/{offer}/pipe")["name"]
pipe = os.open(os.path.join(os.path.dirname(path), name), os.O_RDWR)
os.write(pipe, b"1")
print("watched", ask(f"PUT /v1/witnesses/{offer}")["id"] == offer, flush=True)
for line in sys.stdin:
    exec(line)
    print("done", flush=True)
"""
FIRST, NEXT = "scheduler-7c9d8f6b5d-x2k4p", "scheduler-7c9d8f6b5d-q8w7n"
LAST = "scheduler-7c9d8f6b5d-z5r9t"


def process_name(pid):
    return [pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip(),
            os.stat("/proc/self/ns/pid").st_ino, pid,
            int(pathlib.Path(f"/proc/{pid}/stat").read_text().split()[21])]


class Witnesses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.other, cls.here, _ = cls.rig.cluster(3)

    def setUp(self):
        self.group = self._testMethodName
        self.path = f"/v1/groups/{self.group}/members/{FIRST}"
        self.here.client()

    def hold(self, id=FIRST, access="Client()", then="", wrapper=(), **options):
        code = HOLDER.format(access=access, group=self.group, id=id, options=options, then=then)
        holder = self.here.run(*wrapper, sys.executable, "-c", code)
        self.addCleanup(holder.end)
        eventually(lambda: id in self.other.ids(self.group), holder.said)
        return holder

    def lead(self, id, script, *flags):
        holder = self.here.run(PROGRAM, "group", "lead", self.group, id, "--ttl", "1h", *flags,
                               "--", "sh", "-c", script)
        eventually(lambda: id in self.other.ids(self.group), holder.said)
        return holder

    def expect_kept(self):
        """A lease that was ended before this write would be gone after it."""
        client = self.here.client()
        # The meta makes NEXT the same kind of member as FIRST.
        meta = client.group(self.group, linearizable=True).members[0].meta
        client.join_group(self.group, NEXT, ttl=3600, meta=meta)
        self.assertEqual(self.other.ids(self.group), [FIRST, NEXT])

    def expect_gone(self, cause="expired"):
        client = self.other.client()
        eventually(lambda: client.group(self.group).members == [])
        self.assertEqual(client.group(self.group).cause, cause)

    def watched_pids(self):
        pids = []
        for info in pathlib.Path(f"/proc/{self.here.agent.pid}/fdinfo").iterdir():
            with contextlib.suppress(OSError):
                pids += info.read_text().partition("\nPid:")[2].split()[:1]
        return [int(pid) for pid in pids]

    def call(self, action, id=FIRST, **fields):
        member = {"member": {"ttl": "1h"}} if action == "join" else {}
        return {"action": action, "group": self.group, "id": id, "watch": True} | member | fields

    def offer_for(self, *calls):
        status, answer = self.here.ask("POST", "/v1/leases", {"calls": calls})
        self.assertEqual(status, 200, answer)
        self.assertEqual([one for one in answer["answers"] if "error" in one], [])
        return answer["offer"]

    def renewal(self, id=FIRST):
        joined = self.here.ask("PUT", f"/v1/groups/{self.group}/members/{id}", {"ttl": "1h"})[1]
        return self.call("renew", id, incarnation=joined["incarnation"])

    def descriptors_of(self, process):
        """The tether and the pidfd of a process that has no children."""
        tether, writing_end = os.pipe()
        os.close(writing_end)
        descriptors = [tether, os.pidfd_open(process.pid)]
        for descriptor in descriptors:
            self.addCleanup(os.close, descriptor)
        return descriptors

    def send_descriptors(self, offer, descriptors, request):
        with socket.socket(socket.AF_UNIX) as agent:
            agent.connect("\0" + offer["socket"][1:])
            head = f"{request} HTTP/1.0\r\nAuthorization: Bearer {self.here.token}\r\n\r\n"
            socket.send_fds(agent, [head.encode()], descriptors)
            return int(agent.recv(4096).split()[1])

    def accept(self, offer, descriptors):
        request = f"PUT /v1/witnesses/{offer['id']}"
        self.assertEqual(self.send_descriptors(offer, descriptors, request), 200)

    def member(self, directory, bind):
        return (f"Agent(name={self.group!r}, bind={bind!r}, data_dir={str(directory)!r}, "
                f"key_file={str(self.other.key)!r}, join={self.other.bind!r}, vote='never')")

    def test_killed_clients_end_whether_they_lead_or_wait(self):
        first, waiting = self.hold(), self.hold(NEXT)
        eventually(lambda: {first.pid, waiting.pid} <= set(self.watched_pids()))
        waiting.kill()
        eventually(lambda: self.other.ids(self.group) == [FIRST])
        first.kill()
        self.expect_gone()

    def test_leases_end_with_a_process_that_dies_before_its_next_renewal(self):
        process = self.rig.run("cat")
        offer = self.offer_for(self.renewal(), self.call("join", NEXT))
        self.accept(offer, self.descriptors_of(process))
        self.expect_kept()
        process.end()
        self.expect_gone()

    def test_leases_end_with_a_process_that_dies_while_its_descriptors_are_under_way(self):
        process = self.rig.run("cat")
        offer, descriptors = self.offer_for(self.call("join")), self.descriptors_of(process)
        process.end()
        self.accept(offer, descriptors)
        self.expect_gone()

    def test_an_offer_covers_only_the_leases_that_its_request_wanted_watched(self):
        process = self.rig.run("cat")
        self.offer_for(self.call("join"))
        offer = self.offer_for(self.call("read"), self.call("join", NEXT, watch=False),
                               self.call("join", LAST))
        self.accept(offer, self.descriptors_of(process))
        process.end()
        eventually(lambda: LAST not in self.other.ids(self.group))
        self.expect_kept()

    def test_a_process_that_takes_one_offer_after_another_is_watched_once(self):
        process, renewal = self.rig.run("cat"), self.renewal()
        for _ in range(3):
            self.accept(self.offer_for(renewal), self.descriptors_of(process))
        eventually(lambda: self.watched_pids().count(process.pid) == 1)
        process.end()
        self.expect_gone()

    def test_a_client_that_leaves_is_watched_no_more(self):
        with self.here.client().lead(self.group, FIRST, timeout=PATIENCE):
            self.assertIn(os.getpid(), self.watched_pids())
        self.assertEqual(self.other.ids(self.group), [])
        self.expect_gone("left")
        eventually(lambda: os.getpid() not in self.watched_pids())

    def test_the_guard_waits_for_all_work(self):
        busy = self.rig.directory / "busy"
        busy.touch()
        first = self.lead(FIRST, f"(trap 'echo ending' TERM; echo token 1; "
                                 f"while [ -e {busy} ]; do sleep 0.02; done) & wait")
        first.token()
        first.kill()
        first.says("ending")
        self.expect_kept()
        busy.unlink()
        eventually(lambda: self.other.ids(self.group) == [NEXT])

    def test_a_restarted_agent_ends_no_lease_and_watches_again(self):
        first = self.hold()
        first.token()
        # Some of the kills come after the client's renewal, but before its watch is open again.
        for how in [signal.SIGTERM] + 4 * [signal.SIGKILL]:
            self.here.stop(how)
            self.here.start()
            eventually(lambda: first.pid in self.watched_pids())
            self.expect_kept()
        first.kill()
        eventually(lambda: self.other.ids(self.group) == [NEXT])

    def test_the_option_ends_a_lease_with_its_member(self):
        self.hold(ends_with_member=True).token()
        self.lead(NEXT, "exec cat", "--ends-with-member")
        eventually(lambda: self.here.name in self.other.ids("cluster"))
        self.here.stop(signal.SIGKILL)
        self.addCleanup(self.here.start)
        self.expect_gone()

    def test_a_client_can_keep_its_full_lease(self):
        first = self.hold(ends_with_process=False)
        first.token()
        first.end()
        self.expect_kept()

    def container(self, *flags):
        wrapper = ["unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", *flags]
        if subprocess.run([*wrapper, "true"]).returncode != 0:
            self.skipTest("namespaces are not allowed here")
        return wrapper

    def test_a_client_in_another_pid_namespace_is_watched(self):
        first = self.hold(wrapper=self.container(), then="print(lease.watched, flush=True)")
        first.says("True")
        first.end()
        self.expect_gone()

    def test_a_client_in_another_network_is_watched_through_the_socket(self):
        first = self.hold(access=f"Client('unix:{self.here.socket}')",
                          wrapper=self.container("--net"))
        first.token()
        first.end()
        self.expect_gone()

    def test_the_end_of_a_container_ends_the_lease_of_group_lead(self):
        for init in [], ["sh", "-c", '"$@"; true', "sh"]:
            first = self.here.run(*self.container(), *init, PROGRAM, "group", "lead", self.group,
                                  FIRST, "--ttl", "1h", "--", "sh", "-c", "echo token 1; exec cat")
            first.token()
            first.end()
            self.expect_gone()

    def test_the_abstract_socket_takes_only_an_offer_and_only_once(self):
        offer = self.offer_for(self.call("join"))
        descriptors = self.descriptors_of(self.rig.run("cat"))

        def status(request):
            return self.send_descriptors(offer, descriptors, request)

        self.assertEqual(status("GET /v1/members"), 404)
        self.assertEqual(status("PUT /v1/witnesses/guessed"), 400)
        self.assertEqual([status(f"PUT /v1/witnesses/{offer['id']}") for _ in range(2)], [200, 400])

    def pipe_holder(self, *wrapper, then="pass"):
        offer = self.offer_for(self.call("join"))["id"]
        holder = self.here.run(*wrapper, sys.executable, "-c", PIPE_HOLDER, self.here.socket, offer)
        self.addCleanup(holder.end)
        os.write(holder.stdin.fileno(), f"{then}\n".encode())
        holder.says("watched True\ndone")
        return holder

    def test_a_pipe_serves_a_process_that_cannot_send_descriptors(self):
        holder = self.pipe_holder(*self.container("--net"))
        self.assertEqual(list(self.rig.directory.glob("*.pipe-*")), [])
        self.expect_kept()
        self.assertNotRegex(self.here.agent.said(), r"/v1/witnesses/\w")  # an offer's id is secret
        holder.end()
        eventually(lambda: self.other.ids(self.group) == [NEXT])

    def test_a_closed_pipe_ends_no_lease_of_a_live_process(self):
        holder = self.pipe_holder(then="os.close(pipe)")
        self.expect_kept()
        holder.end()
        eventually(lambda: self.other.ids(self.group) == [NEXT])

    def test_an_open_pipe_keeps_the_lease_after_the_peer_has_ended(self):
        holder = self.pipe_holder(then="subprocess.Popen(['sleep', '600'], pass_fds=[pipe])")
        holder.kill()
        holder.wait()
        self.expect_kept()
        os.killpg(holder.pid, signal.SIGKILL)
        eventually(lambda: self.other.ids(self.group) == [NEXT])

    def test_a_pipe_needs_the_socket_a_token_and_an_offer(self):
        path = f"/v1/witnesses/{self.offer_for(self.call('join'))['id']}"

        def status(request, token=self.here.token):
            with socket.socket(socket.AF_UNIX) as agent:
                agent.connect(str(self.here.socket))
                head = f"{request} HTTP/1.0\r\nAuthorization: Bearer {token}\r\n\r\n"
                agent.sendall(head.encode())
                return int(agent.recv(4096).split()[1])

        self.assertIn("http-socket", self.here.ask("POST", f"{path}/pipe")[1]["error"]["message"])
        self.assertEqual(self.here.ask("PUT", path)[1]["error"]["field"], "descriptors")
        self.assertEqual(status(f"POST {path}/pipe", "guessed"), 401)
        self.assertEqual(status("POST /v1/witnesses/guessed/pipe"), 400)
        self.assertEqual(status(f"PUT {path}"), 400)
        self.assertEqual(list(self.rig.directory.glob("*.pipe-*")), [])

    def test_only_the_very_process_is_watched(self):
        bystander = self.rig.run("cat")
        joined = self.here.ask("PUT", self.path, {"ttl": "1h"})[1]
        renew = f"{self.path}/heartbeat?incarnation={joined['incarnation']}&process="
        for place, wrong in [(None, None), (0, "another-boot"), (1, 7), (2, 2**22 + 1), (3, 7)]:
            name = [wrong if n == place else x for n, x in enumerate(process_name(bystander.pid))]
            answer = self.here.ask("POST", renew + ":".join(map(str, name)))[1]
            self.assertEqual((answer["leads"], answer["watched"]), (True, place is None))
        for bad in ("4711", "a:1:-1:1", "a:1:0:1", "a:1:2:3:4", "a:1:99999999999:1"):
            status, answer = self.here.ask("POST", renew + bad)
            self.assertEqual((status, answer["error"]["field"]), (400, "process"))
        bystander.end()
        self.expect_kept()

    def test_late_requests_do_not_touch_a_successor(self):
        old = self.here.ask("PUT", self.path, {"ttl": "1h"})[1]["incarnation"]
        self.assertNotIn("incarnation", self.other.ask("PUT", self.path, {"ttl": "2h"})[1])
        self.assertEqual(self.here.ask("DELETE", f"{self.path}?incarnation={old}")[0], 200)
        self.assertGreater(self.other.ask("PUT", self.path, {"ttl": "1h"})[1]["incarnation"], old)
        for method, rest in ("POST", "/heartbeat?"), ("DELETE", "?"), ("DELETE", "?cause=expired&"):
            self.assertEqual(self.here.ask(method, f"{self.path}{rest}incarnation={old}")[0], 404)
            self.assertEqual(self.here.ask(method, f"{self.path}{rest}incarnation=0")[0], 400)
        self.expect_kept()

    def hold_as_member(self, **keywords):
        directory = self.rig.directory / self.group
        access = self.member(directory, f"{new_host()}:19420")
        first = self.hold(access=access, **keywords)
        note = directory / "own-leases"
        eventually(lambda: note.exists() and FIRST in note.read_text())
        return first, access, directory

    def test_a_member_restarts_and_leads(self):
        first, access, _ = self.hold_as_member()
        token = first.token()
        first.end()
        self.assertGreater(self.hold(access=access).token(), token)

    def test_a_member_restarts_but_ends_no_lease_while_its_child_lives(self):
        first, access, _ = self.hold_as_member(
            then="input(); os.fork() or print('child leads:', lease.held, flush=True)")
        os.write(first.stdin.fileno(), b"\n")
        first.says("child leads: False")
        first.kill()
        first.wait()
        self.hold(NEXT, access)
        self.expect_kept()

    def test_a_member_has_no_list_of_own_leases_when_a_child_starts(self):
        note = self.rig.directory / self.group / "own-leases"
        check = f"test -e {note} || echo gone"
        first, _, _ = self.hold_as_member(then=(
            f"input(); lease.run('{check} 1', shell=True); input(); cluster.lock('more').acquire();"
            f"input(); os.system('{check} 2'); print('done', flush=True)"))
        os.write(first.stdin.fileno(), b"\n\n")
        first.says("gone 1")
        eventually(lambda: note.exists() and "more" in note.read_text())

        os.write(first.stdin.fileno(), b"\n")

        first.says("done")
        self.assertIn("gone 2", first.said())

    def test_a_member_lists_its_latest_leases_after_its_disk_has_hung(self):
        first, _, directory = self.hold_as_member(then=(
            "input(); [cluster.lock(f'tenant-{n}', ttl=3600).acquire() for n in range(80)]; "
            "print('locked', flush=True)"))
        note, hung = directory / "own-leases", directory / "hung"
        note.unlink()
        os.mkfifo(note)  # opening it blocks until it has a reader
        os.write(first.stdin.fileno(), b"\n")
        first.says("locked")

        self.addCleanup(os.close, os.open(note.rename(hung), os.O_RDONLY | os.O_NONBLOCK))

        eventually(lambda: note.exists() and note.read_text().count("\ntenant-") == 80)

    def test_a_member_says_when_it_cannot_remove_its_list_of_own_leases(self):
        first, _, directory = self.hold_as_member(then="input(); os.system('true')")
        (directory / "own-leases").unlink()
        (directory / "own-leases" / "obstacle").mkdir(parents=True)
        os.write(first.stdin.fileno(), b"\n")
        first.says("cannot remove .*own-leases: ")

    def test_a_copy_of_the_data_directory_ends_no_lease(self):
        first, access, directory = self.hold_as_member()
        first.end()
        shutil.copytree(directory.rename(f"{directory}.original"), directory)
        self.hold(NEXT, access)
        self.expect_kept()

    def test_a_damaged_list_of_own_leases_ends_no_lease(self):
        first, access, directory = self.hold_as_member()
        first.end()
        note = directory / "own-leases"
        note.write_bytes(note.read_bytes()[:-1])
        self.hold(NEXT, access)
        self.expect_kept()

    def test_a_closed_member_ends_no_lease_of_its_live_process(self):
        first, access, _ = self.hold_as_member(
            then="input(); cluster.close(); print('closed', flush=True)")
        os.write(first.stdin.fileno(), b"\n")
        first.says("closed")
        self.hold(NEXT, access)
        self.expect_kept()

    def test_an_index_from_before_a_restart_skips_no_event(self):
        before = self.here.ask("GET", "/v1/status")[1]["event_index"]
        self.here.stop()
        self.here.start()
        client = self.here.client()
        for number in range(50):
            client.send_event(f"deploy-{number}")

        after, whole = (self.here.ask("GET", f"/v1/events?follow=false&since={since}")[1]
                        for since in (before, 0))

        self.assertEqual((after["gap"], whole["gap"]), (True, False))
        self.assertEqual(after["events"][0], whole["events"][0])
        self.assertLess(after["events"][-1]["index"], 2**53)

    def test_watches_and_calls_outlast_a_restart(self):
        client, elsewhere = self.here.client(), self.other.client()
        events, groups, web = client.events(), client.watch_group(self.group), client.watch("web")
        self.assertEqual((next(groups).view, next(web)), (0, []))
        self.here.stop()
        with self.assertRaises(rollcall.Unreachable):
            rollcall.Client(self.here.http).members()
        elsewhere.join_group(self.group, FIRST)
        elsewhere.register_service("web", 443)
        self.here.start()
        client.send_event("deployed")
        self.assertEqual(next(groups).leader, FIRST)
        self.assertEqual(next(web)[0].port, 443)
        next(event for event in events if "was restarted" in event.message)
        oldest = next(events)
        self.assertEqual(oldest.index, next(client.events(0)).index)
        client.send_event("verified")
        # An agent takes a user event while it still joins, so "deployed" may be the oldest.
        seen = [oldest]
        while not (seen[-1].user and seen[-1].user.name == "verified"):
            seen.append(next(events))
        self.assertEqual([one.index - oldest.index for one in seen], list(range(len(seen))))
        self.assertEqual([one.user.name for one in seen if one.user], ["deployed", "verified"])
