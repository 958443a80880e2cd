# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Any text names a lock, and stays text wherever the name goes."""
import contextlib
import json
import re
import socket
import sys
import unittest
import urllib.parse

import rollcall
from agent_process import Api
from dns_query import NO_ERROR, NXDOMAIN, SERVFAIL, ask_dns
from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

NAMES = ["ann@example.com", "Ann@example.com", "a b", " x ", "x", "東京", "a/../b", "b", ".", "..",
         "/", "%2F", "a%b", "a?b#c", "a+b", "-x", "--", "--help", "++", "%%", "{}", "[a,b]", "[]",
         "members", '"q"\\', "'q'", "<img src=x>", "$(x)", "a,b", "a=b", "a;b", "a\u202eb",
         "a\u2028b", "zo\u00eb", "zoe\u0308", "g/members/a/heartbeat", "é" * 128, '"' * 256]


def path_of(name):
    return "/v1/groups/" + urllib.parse.quote(name, safe="")


class LockNamesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machine, = cls.rig.cluster(1)
        cls.machine.stop()
        cls.machine.start("--dns", f"{cls.machine.host}:19453")
        cls.client = cls.machine.client()

    def join(self, name, id, **fields):
        status, answer = self.machine.ask("PUT", f"{path_of(name)}/members/{id}", fields)
        self.assertEqual(status, 200, answer)
        self.addCleanup(self.machine.ask, "DELETE", f"{path_of(name)}/members/{id}")

    def add_token(self, *words):
        token, line = self.machine.command("token", "create", *words).splitlines()[-2:]
        with (self.machine.directory / "tokens").open("a") as tokens:
            print(line, file=tokens)
        eventually(lambda: self.status(token, "GET", "/v1/status") == 200)
        return token

    def status(self, token, method, path):
        with Api(self.machine.http, token).open(method, path) as response:
            return response.status

    def resolve(self, name):
        """The code of the answer, and the leader's address."""
        code, count, answer = ask_dns(self.machine.host, f"leader.{name}.group")
        return code, socket.inet_ntoa(answer[-4:]) if count else None

    def test_each_name_is_a_lock_of_its_own(self):
        with contextlib.ExitStack() as held:
            for name in NAMES:
                held.enter_context(self.client.lock(name, timeout=0))
            for name in NAMES:
                self.assertEqual(len(self.client.group(name).members), 1, name)
                self.assertEqual(self.machine.ask("GET", path_of(name))[1]["group"], name)
                query = urllib.parse.urlencode({"prefix": name, "search": name, "limit": 1})
                listed, = self.machine.ask("GET", f"/v1/groups?{query}")[1]["groups"]
                self.assertEqual(listed["group"], name)

    def test_other_names_are_refused(self):
        for name in ("", "x" * 257, "é" * 128 + "x", "a\nb", "a\x7f", "a\x9b", "a\0", "\ud800"):
            with self.assertRaises(rollcall.InvalidOption, msg=ascii(name)):
                self.client.lock(name).acquire()
        for encoded in ("x" * 257, "a%0Ab", "%00", "%FF", "%C0%AF"):
            status, answer = self.machine.ask("PUT", f"/v1/groups/{encoded}/members/a")
            self.assertEqual((status, answer["error"]["field"]), (400, "group"))

    def test_many_watches_of_long_names_fit_into_requests(self):
        names = [f"{number:03}" + '"' * 253 for number in range(150)]
        self.machine.stop()  # so that the client adds them all at once
        watches = [self.enterContext(self.client.watch_group(name)) for name in names]
        self.machine.start("--dns", f"{self.machine.host}:19453")
        self.client.wait_until_ready(PATIENCE)
        self.join(names[-1], "a")

        eventually(lambda: any(group.members for group in watches[-1].take(0)))

    def test_a_command_gets_the_name_as_it_is(self):
        for name in NAMES:
            word = f"--group={name}" if name.startswith("-") or name == "++" else name
            command = self.machine.run(PROGRAM, "group", "lead", word, "a", "--",
                                       "printenv", "ROLLCALL_GROUP")
            self.assertEqual((command.wait(), command.said()), (0, name + "\n"))

    def test_a_suggested_command_can_be_pasted(self):
        for name in ("-s $(x)", "it's"):
            self.join(name, "a", shards=2, ttl="1h", hand_over_time="1h")
            said = self.machine.command("group", "drain", f"--group={name}", "a", "--wait", "1ms",
                                        status=1)
            words = re.search("run: rollcall (.*)", said)[1]
            pasted = self.machine.run("sh", "-c", f'"$0" {words} --json', PROGRAM)
            self.assertEqual(pasted.wait(), 0, pasted.said())
            self.assertEqual(json.loads(pasted.said())["group"], name)

    def test_a_table_shows_where_a_name_ends(self):
        for name in ("t:東京", "t: x ", "t:\u202e"):
            self.join(name, "a")

        table = self.machine.run(PROGRAM, "groups", "--prefix", "t:")

        self.assertEqual(table.wait(), 0)
        self.assertEqual([re.split(r" +\d+  a", row)[0] for row in table.said().splitlines()[1:]],
                         ["'t: x '", "t:\\u202e", "t:東京"])
        self.assertEqual({len(row.replace("東京", "wide").partition("  a")[0])
                          for row in table.said().splitlines()[1:]}, {len("t:\\u202e  VIEW")})

    def test_a_log_record_gives_the_name_back(self):
        name = 'log" id=forged \\\u2028\u202e'
        self.join(name, "a")

        self.machine.ask("DELETE", f"{path_of(name)}/members/a?cause=removed")

        text = self.machine.agent.says(r'audit .* request=("DELETE /v1/groups/log.*") cause=')[1]
        self.assertTrue(text.isascii())
        self.assertEqual(json.loads(text), f"DELETE /v1/groups/{name}/members/a")

    def test_no_name_slips_past_a_prefix(self):
        token = self.add_token("write", "--prefix", "team/", "--prefix", "p,q+read:r ")
        for encoded, status in [
                ("team%2Fa", 200), ("%74eam%2fb", 200), ("team%2F..%2Fother", 200),
                ("p,q+read:r%20s", 200), ("other", 403), ("other%2F..%2Fteam%2Fa", 403),
                ("team%252Fa", 403), ("Team%2Fa", 403), ("%20team%2Fa", 403), ("p", 403),
                ("team%EF%BC%8Fa", 403), ("p,q+read:r+s", 403), ("team/../other", 404)]:
            self.assertEqual(self.status(token, "PUT", f"/v1/groups/{encoded}/members/a"), status,
                             encoded)
        self.assertEqual(self.status(token, "GET", path_of("r s")), 403)
        self.assertEqual(self.machine.ask("GET", "/v1/groups/other")[0], 404)

    def test_a_denial_is_logged_with_the_whole_name(self):
        token = self.add_token("write", "--prefix", "team/")
        with rollcall.Client(self.machine.http, token=token, timeout=PATIENCE) as client:
            self.assertRaises(rollcall.Denied, client.lock("denied;too").acquire)
        self.machine.agent.says("may not change the group 'denied;too'\"")

    def test_an_odd_prefix_limits_its_token(self):
        for prefix, written in (("[]", "%5B%5D"), ("{}", "%7B%7D"), ("%%", "%25%25"),
                                ("[a,b]", "%5Ba%2Cb%5D"), ("*", "%2A"), ("é", "%C3%A9")):
            said = self.machine.command("token", "create", "write", "--prefix", prefix)
            self.assertEqual(said.splitlines()[-1].split()[0], f"write:{written}")

    def test_dns_answers_for_no_other_group(self):
        for number, name in enumerate(["d b.東京", "Mixed", "twin", "dé"]):
            self.join(name, "a", address=f"127.0.0.{number + 1}:80")
        self.assertEqual(self.resolve("D B.東京"), (NO_ERROR, "127.0.0.1"))
        self.assertEqual(self.resolve("mIXED"), (NO_ERROR, "127.0.0.2"))
        self.assertEqual(self.resolve("TWIN"), (NO_ERROR, "127.0.0.3"))
        for name in ("東京", "dÉ", "a\nb"):
            self.assertEqual(self.resolve(name), (NXDOMAIN, None))

        self.join("Twin", "a", address="127.0.0.9:80")
        eventually(lambda: self.resolve("twin") == (SERVFAIL, None))
        for name in ("Twin", "TWIN"):
            self.assertEqual(self.resolve(name), (SERVFAIL, None))

        self.machine.ask("DELETE", "/v1/groups/Twin/members/a")
        eventually(lambda: self.resolve("twin") == (NO_ERROR, "127.0.0.3"))
        self.assertEqual(self.resolve("Twin"), (SERVFAIL, None))

    def test_a_restarted_member_ends_its_lease_on_a_name_with_spaces(self):
        machine, directory = self.machine, self.rig.directory / "member"
        code = (f"import rollcall; cluster = rollcall.Agent(name='m', bind='{new_host()}:19420', "
                f"data_dir='{directory}', key_file='{machine.key}', join='{machine.bind}', "
                "vote='never'); lock = cluster.lock(' a b 7 ', ttl=3600); lock.acquire(); "
                "print('held', flush=True); input()")
        for _ in range(2):
            holder = self.rig.run(sys.executable, "-c", code)
            holder.says("held")
            note = directory / "own-leases"
            eventually(lambda: note.exists() and " a b 7 " in note.read_text())
            holder.end()
