# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The examples, as their comments say to run them."""
import contextlib
import sqlite3
import subprocess
import sys
import unittest

from rig import BUILD, PATIENCE, ROOT, Rig, eventually, new_host

PYTHON = ROOT / "examples/python"


class Examples(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machines = cls.rig.cluster(3)

    def stand(self, group, words_of):
        programs = []
        for number, machine in enumerate(self.machines):
            programs.append(machine.run(*words_of(f"worker-7c9d8f6b5d-{number}")))
            self.addCleanup(programs[-1].end)
            eventually(lambda: len(machine.ids(group)) == number + 1, programs[-1].said)
        return programs

    def expect_succession(self, words_of):
        programs, token = self.stand("scheduler", words_of), 0
        for number, program in enumerate(programs):
            self.assertGreater(program.token(), token)
            token = program.token()
            for later in programs[number + 1:]:
                self.assertNotIn("token", later.said())
            program.kill()
        eventually(lambda: not self.machines[0].ids("scheduler"))
        return programs

    def test_ten_lines_in_three_terminals(self):
        self.expect_succession(lambda _: [sys.executable, PYTHON / "leader.py"])

    def test_plain_http(self):
        self.expect_succession(lambda _: [sys.executable, PYTHON / "plain_http.py"])

    def test_cxx_client(self):
        self.expect_succession(lambda name: [BUILD / "rollcall_example_standby", name])

    def test_c_also_as_cxx17(self):
        program = self.rig.directory / "leader"
        for compiler in (["gcc", "-std=c99"], ["g++", "-std=c++17"]):
            subprocess.run([*compiler, "-Wall", "-Wextra", "-Wpedantic", "-Wshadow", "-Werror",
                            f"-I{ROOT}/include", ROOT / "examples/leader.c", f"-L{BUILD}",
                            f"-Wl,-rpath,{BUILD}", "-lrollcall", "-o", program], check=True)
            first = self.expect_succession(lambda name: [program, name])[0]
            self.assertIn(f"{self.machines[0].name} is alive", first.said())

    def test_pool_fails_over_and_is_fenced(self):
        path = self.rig.directory / "pool.db"
        pool = self.stand("pool", lambda name: [sys.executable, PYTHON / "pool.py", name, path])
        for worker in pool:
            worker.says("did job")
        pool[0].kill()
        database = self.enterContext(contextlib.closing(
            sqlite3.connect(path, timeout=PATIENCE, isolation_level=None)))

        def tokens(where):
            return [token for (token,) in database.execute(f"SELECT token FROM jobs {where}")]

        eventually(lambda: pool[1].token() in tokens("WHERE done"))
        eventually(lambda: pool[0].token() not in tokens("WHERE NOT done"))
        database.execute("UPDATE fence SET token = token + 1")
        pool[1].says("has seen a higher token")
        eventually(lambda: pool[2].token() in tokens(""))
        written = tokens("ORDER BY id")
        self.assertEqual(written, sorted(written))

    def test_balance_finds_the_servers(self):
        machine = self.machines[1]
        machine.client().register_service("checkout-api", 8443)
        balance = machine.run(BUILD / "rollcall_example_balance", "checkout-api")
        self.assertEqual(balance.wait(), 0)
        self.assertIn(f"request 9 goes to {machine.host}:8443", balance.said())

    def test_cache_moves_only_the_keys_of_a_dead_shard(self):
        seed, names = self.machines[0], [f"session-cache-eu-central-{n}" for n in range(3)]
        shards = [self.rig.run(BUILD / "rollcall_example_cache", name, f"{new_host()}:0", seed.key,
                               seed.bind) for name in names]
        before = [set(shard.says("of 3 shards.* has(.*)\n")[1].split()) for shard in shards]
        self.assertEqual(sum(map(len, before)), 24)
        client = seed.client()
        eventually(lambda: len(client.lookup("cache")) == 3)
        for name, keys in zip(names, before):
            self.assertEqual({client.owner_of(key, service="cache").member for key in keys}, {name})
        shards.pop().kill()
        after = [set(one.says("of 3 .*\nof 2 shards.* has(.*)\n")[1].split()) for one in shards]
        self.assertEqual(sorted([*after[0] - before[0], *after[1] - before[1]]), sorted(before[2]))
        self.assertTrue(after[0] >= before[0] and after[1] >= before[1])
