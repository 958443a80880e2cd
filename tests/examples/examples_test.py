# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The examples, as their comments say to run them."""
import contextlib
import os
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

    def run_example(self, number, *words):
        program = self.machines[number].run(*words)
        self.addCleanup(program.end)
        return program

    def python(self, number, name, *arguments):
        return self.run_example(number, sys.executable, PYTHON / name, *arguments)

    def test_the_first_program_lists_the_members_and_gets_rising_tokens(self):
        for token in (1, 3):
            hello = self.python(0, "hello.py")
            self.assertEqual(hello.wait(), 0, hello.said())
            self.assertEqual(hello.token(), token)
            for machine in self.machines:
                self.assertIn(f"{machine.name} is alive", hello.said())

    def test_others_find_the_leader(self):
        finder = self.python(0, "find_leader.py")
        finder.says("nobody leads")
        with self.machines[1].client().lead("scheduler", "db2"):
            finder.says("db2 leads")

    def test_a_lock_waits_for_its_holder_and_names_it(self):
        first = self.python(0, "order.py")
        first.token()
        self.assertEqual(self.python(1, "order.py").says(r"in time: (\S+) holds it")[1],
                         self.machines[0].ids("orders%2F42")[0])
        third = self.python(2, "order.py")
        first.communicate(b"\n")
        self.assertEqual(first.returncode, 0)
        self.assertGreater(third.token(), first.token())

    def test_members_see_each_other_come_and_go(self):
        first = self.python(0, "crawler.py", "db1:80")
        first.says("db1:80\n")
        second = self.python(1, "crawler.py", "db2:80")
        first.says("db1:80 db2:80\n")
        second.kill()
        first.says("db2:80\ncrawlers: db1:80\n")

    def test_python_cxx_and_c_split_partitions_and_a_router_follows(self):
        program = self.rig.directory / "partitions"
        subprocess.run(["gcc", "-std=c99", "-Wall", "-Wextra", "-Werror", f"-I{ROOT}/include",
                        ROOT / "examples/partitions.c", f"-L{BUILD}", f"-Wl,-rpath,{BUILD}",
                        "-lrollcall", "-o", program], check=True)
        first = self.python(0, "partitions.py", "db1:80")
        first.says("gained 5")
        router = self.python(1, "route.py", "user:7")
        router.says("user:7 goes to db1:80")
        others = [self.run_example(1, BUILD / "rollcall_example_partitions"),
                  self.run_example(2, program)]
        others[0].says(r"gained \d\ngained")
        others[1].says(r"gained \d\ngained")
        first.terminate()
        others[0].says(r"(gained \d\n){3}")
        self.assertEqual(first.wait(), 0)

    def test_the_worker_bills_each_order_once_and_is_fenced(self):
        path = self.rig.directory / "shop.db"
        database = self.enterContext(contextlib.closing(
            sqlite3.connect(path, timeout=PATIENCE, isolation_level=None)))
        database.executescript((PYTHON / "invoices.sql").read_text())

        def start(number):
            return self.run_example(
                number, "env", f"PGDATABASE={path}",
                f"PYTHONPATH={os.environ['PYTHONPATH']}:{ROOT}/tests/examples/on_sqlite",
                sys.executable, "-B", PYTHON / "invoices.py")

        def order(position, *shards):
            database.executemany("INSERT INTO orders VALUES (?, ?, ?)", [
                (shard, position, "free" if shard == 7 else "12.50") for shard in shards])

        def billed():
            return sorted(database.execute("SELECT shard, position FROM invoices"))

        order(1, 0, 7, 31)
        first = start(0)
        first.says("shard 7 of orders has failed")
        eventually(lambda: billed() == [(0, 1), (31, 1)], billed)
        first.kill()
        second = start(1)
        order(2, 0, 31)
        eventually(lambda: billed() == [(0, 1), (0, 2), (31, 1), (31, 2)], billed)

        database.execute("UPDATE offsets SET token = token + 1000 WHERE shard = 0")
        order(3, 0, 31)

        second.says("has a later owner\n(?s:.*)has a later owner, or no row")
        eventually(lambda: (31, 3) in billed())
        second.terminate()
        self.assertEqual(second.wait(), 0)
        self.assertEqual(billed(), [(0, 1), (0, 2), (31, 1), (31, 2), (31, 3)])

    def test_the_pytest_example_passes(self):
        test = self.run_example(0, sys.executable, "-B", "-m", "pytest", "-W", "error",
                                "-p", "no:cacheprovider", PYTHON / "billing_test.py")
        self.assertEqual(test.wait(), 0, test.said())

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
