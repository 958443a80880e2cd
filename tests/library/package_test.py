# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The Python package, and with it the C interface, Agent and Client below."""
import asyncio
import collections
import ctypes
import datetime
import math
import pickle
import re
import signal
import subprocess
import sys
import threading
import unittest

import rollcall
import rollcall.aio
from rig import BUILD, PATIENCE, ROOT, Rig, eventually, new_host

FIRST, NEXT = "scheduler-7c9d8f6b5d-x2k4p", "scheduler-7c9d8f6b5d-q8w7n"


def setUpModule():
    global machine
    machine, = unittest.enterModuleContext(Rig()).cluster(1)


def documented_hash(data, seed=0):
    h = 0xcbf29ce484222325 ^ seed
    for byte in data.encode():
        h = (h ^ byte) * 0x100000001b3 % 2**64
    h = (h ^ h >> 30) * 0xbf58476d1ce4e5b9 % 2**64
    h = (h ^ h >> 27) * 0x94d049bb133111eb % 2**64
    return h ^ h >> 31


def documented_owner(key, weights):
    return max(weights, key=lambda name: -weights[name] / math.log(
        ((documented_hash(key, documented_hash(name)) >> 12) + 0.5) / 2**52))


class Vocabulary:
    def setUp(self):
        self.name = f"{self.kind}-{self._testMethodName}"[:60].lower()
        self.it = self.enterContext(getattr(rollcall, self.kind)(**self.settings()))
        self.it.wait_until_ready(PATIENCE)

    def run_code(self, code):
        return machine.run(sys.executable, "-u", "-c", "import os, signal, time, rollcall\n"
                           "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
                           f"it = rollcall.{self.kind}(**{self.settings()!r})\n{code}")

    def remove(self, id):
        machine.ask("DELETE", f"/v1/groups/{self.name}/members/{id}?cause=removed&now=true")

    def test_members(self):
        member, = [one for one in self.it.members() if one.name == machine.name]
        self.assertEqual((member.address, member.state), (machine.bind, "alive"))
        self.assertEqual(set(vars(member)), set(rollcall.Member.__annotations__))

    def test_pickling_says_what_to_do_instead(self):
        for one in (self.it, rollcall.aio.Cluster(self.it)):
            with self.assertRaisesRegex(TypeError, "create the Client in the child"):
                pickle.dumps(one)

    def test_events_from_an_index(self):
        events = self.it.events()
        for payload in ("größe=1", "größe=2"):
            self.it.send_event(self.name, payload)
        first = next(one for one in events if one.user and one.user.name == self.name)
        second = next(one for one in self.it.events(first.index) if one.user)
        self.assertEqual((first.user.payload, second.user.payload), ("größe=1", "größe=2"))
        oldest = next(self.it.events(0))
        self.assertEqual(oldest.type, "member-join")
        self.assertTrue(10**15 < oldest.index < first.index < 2**53)

    def test_services(self):
        watch = self.it.watch(self.name)
        self.assertEqual((next(watch), watch.take(0)), ([], []))
        self.assertIsNone(self.it.owner_of("user:1", service=self.name))
        self.it.register_service(self.name, 8443, tags=["eu"], weight=3)
        found, = next(watch)
        self.assertEqual((found.port, found.tags, found.weight), (8443, ["eu"], 3))
        self.assertEqual(self.it.lookup(self.name.upper()), [found])
        self.it.report_service(self.name, "critical", "disk full")
        self.assertEqual(next(watch), [])
        self.it.deregister_service(self.name)
        self.assertRaises(rollcall.InvalidOption, self.it.report_service, self.name)

    def test_group_is_watched_before_it_exists(self):
        self.assertRaises(rollcall.UnknownMember, self.it.group, self.name)
        watch = self.it.watch_group(self.name)
        self.assertEqual(next(watch).members, [])
        self.assertTrue(self.it.join_group(self.name, FIRST).leads)
        self.assertEqual(next(watch).leader, FIRST)
        for number in range(260):  # views of more than 256 tell only the difference
            self.it.join_group(self.name, f"{NEXT}-{number}")
        self.it.join_group(self.name, f"{NEXT}-7", address="10.20.0.7:8443")
        self.it.leave_group(self.name, FIRST)
        last = self.it.group(self.name, linearizable=True)
        self.assertEqual(next(one for one in watch if one.view == last.view), last)

    def test_owners_are_as_documented(self):
        weights = {FIRST: 1, NEXT: 3, "drained": 0}
        for id, weight in weights.items():
            self.it.join_group(self.name, id, meta={"weight": str(weight)})
            self.it.register_service(self.name, id=id, weight=weight + 1)
        group, instances = self.it.group(self.name), self.it.lookup(self.name)
        self.assertGreaterEqual(group.stale_ms, 0)
        for found in (group, instances):
            copy = pickle.loads(pickle.dumps(found))
            self.assertEqual((copy, copy.owner_of("user:7")), (found, found.owner_of("user:7")))
        shares = collections.Counter()
        for key in (f"größe:{number}" for number in range(2000)):
            self.assertEqual(group.owner_of(key).id, documented_owner(key, weights))
            self.assertEqual("{0.member}/{0.id}".format(instances.owner_of(key)), documented_owner(
                key, {f"{one.member}/{one.id}": one.weight for one in instances}))
            shares[group.owner_of(key.encode()).id] += 1
        self.assertAlmostEqual(shares[NEXT], 1500, delta=60)

    def test_leadership(self):
        with self.it.lead(self.name, FIRST, ttl=3600) as lease:
            self.assertFalse(lease.wait_lost(0))
            self.assertTrue(3000 < lease.time_left < 3600)
            with self.assertRaises(rollcall.Timeout), self.it.lead(self.name, NEXT, timeout=0.1):
                pass
            eventually(lambda: machine.ids(self.name) == [FIRST])
            self.remove(FIRST)
            self.assertTrue(lease.wait_lost(PATIENCE))
            self.assertRaises(rollcall.LeadershipLost, lease.check)
            for _ in range(2):  # the lost lease does not get in line again
                with self.it.lead(self.name, NEXT, timeout=PATIENCE) as later:
                    self.assertGreater(later.token, lease.token)
        self.assertFalse(later.held)

    def test_no_time_is_one_attempt(self):
        with self.it.lead(self.name, ttl=3600, timeout=0) as lease:
            with self.assertRaisesRegex(rollcall.Timeout, lease.id) as caught:
                self.it.lead(self.name, ttl=3600, timeout="0s").__enter__()
            self.assertEqual(caught.exception.holder, lease.id)
        self.assertEqual(machine.ids(self.name), [])

    def remove_unseen(self, lease):
        self.remove(lease.id)
        eventually(lambda: lease._state() & rollcall._library.NOT_LEADING)

    def test_an_unseen_loss_is_logged(self):
        with self.assertLogs("rollcall") as logs, self.it.lead(self.name) as lease:
            self.remove_unseen(lease)
        self.assertIn(f"{lease.id} has lost the leadership of {self.name}", str(logs.output))

    def test_a_blocked_loop_misses_nothing(self):
        async def run():
            lease = rollcall.aio.Cluster(self.it).lead(self.name, timeout=PATIENCE)
            with self.it.lead(self.name):
                entering = asyncio.create_task(lease.__aenter__())
                await asyncio.sleep(0)
            eventually(lambda: lease._state() & rollcall._library.LEADING)
            self.remove_unseen(lease)
            self.assertTrue((await entering).held)  # it got in line again
            self.remove_unseen(lease)
            await lease.__aexit__(None)
        self.assertRaises(rollcall.LeadershipLost, asyncio.run, run())

    def test_tags_and_records(self):
        self.it.register_service(self.name, 1, id=self.name + "1", tags=["eu"])
        self.it.register_service(self.name, 2, id=self.name + "2", tags=["eu", "v2"])
        found = self.it.lookup(self.name, tag=["eu", "v2"])
        self.assertEqual({found.owner_of(str(key)).port for key in range(20)}, {2})
        self.assertEqual(set(self.it.lookup(self.name, tag="v2")),
                         {rollcall.Instance(**vars(found[0]))})
        self.assertEqual(set(vars(found[0])), set(vars(rollcall.Instance(address="db1"))))
        self.assertEqual((found[0].note, found[0].state, found[0].rtt_ms), ("", "alive", None))
        self.assertRaises(TypeError, rollcall.Instance, adress="db1")

    def test_durations(self):
        for time in (30, 30.5, "1m30s", datetime.timedelta(seconds=30)):
            check = {"type": "tcp", "target": machine.http, "interval": time, "timeout": time}
            self.it.wait_until_ready(time)
            self.it.register_service(self.name, 1, check=check, meta={"ttl": "long"},
                                     checks=[check, {"check": check}, {"ttl": time}])
        self.it.deregister_service(self.name)

    def test_asyncio(self):
        async def run():
            async with getattr(rollcall.aio, self.kind)(**self.settings()) as it:
                await it.wait_until_ready(PATIENCE)
                events = it.events()
                await it.send_event(self.name)
                while not (event := await anext(events)).user or event.user.name != self.name:
                    pass
                with self.assertRaises(rollcall.LeadershipLost):
                    async with it.lead(self.name, FIRST):
                        self.assertEqual((await anext(it.watch_group(self.name))).leader, FIRST)
                        self.remove(FIRST)
                        await asyncio.sleep(PATIENCE)
            async for _ in events:
                pass
        asyncio.run(run())

    def test_bad_arguments(self):
        it = self.it
        for call in (lambda: it.lookup(7), lambda: it.events("0"), lambda: it.lead(None, FIRST),
                     lambda: it.wait_until_ready([]), lambda: it.owner_of(1, service="web"),
                     lambda: it.lead("jobs", FIRST, ttl=[]), lambda: it.owner_of("key")):
            self.assertRaises(TypeError, call)
        for field, call in [
                ("service", lambda: it.lookup("")), ("service", lambda: it.watch("a/../b")),
                ("group", lambda: it.watch_group("x" * 10**6)), ("name", lambda: it.group("a\0")),
                ("port", lambda: it.register_service("web", 65536)),
                ("details", lambda: it.register_service("web", note="x" * 10**6)),
                ("health", lambda: it.report_service("web", "fine")),
                ("timeout", lambda: it.wait_until_ready(math.nan)),
                ("timeout", lambda: it.wait_until_ready("1")),
                ("ttl", it.lead("jobs", FIRST, ttl=0.1).__enter__)]:
            self.assertRaisesRegex(rollcall.InvalidOption, f"^{field}: .{{9,400}}$", call)

    def test_close_ends_waits_and_calls(self):
        reader = threading.Thread(target=list, args=[self.it.watch("web")], daemon=True)
        reader.start()
        with self.it.lead(self.name, FIRST) as lease:
            self.it.close()
            self.assertTrue(lease.wait_lost(PATIENCE))
        reader.join(PATIENCE)
        self.assertFalse(reader.is_alive())
        for call in (self.it.members, self.it.events, self.it.wait_until_ready):
            self.assertRaises(rollcall.Closed, call)

    def test_ctrl_c(self):
        self.it.join_group(self.name, FIRST, ttl=3600, meta={"auto": "off"})
        for wait in ("list(it.events())", f"it.lead({self.name!r}, {NEXT!r}).__enter__()",
                     f"rollcall.Client('{new_host()}:19480').wait_until_ready(None)"):
            program = self.run_code("import threading\nthreading.Timer("
                                    f"0.3, os.kill, [os.getpid(), signal.SIGINT]).start()\n{wait}")
            self.assertEqual(program.wait(PATIENCE), -signal.SIGINT, program.said())

    def test_exit_with_everything_open(self):
        program = self.run_code(f"""
def hold():
    with it, it.events(), it.lead({self.name!r}, {FIRST!r}):
        yield
next(held := hold())
""")
        self.assertEqual(program.wait(PATIENCE), 0, program.said())
        self.assertNotIn("Traceback", program.said())

    def test_calls_after_fork(self):
        program = self.run_code(f"""
with it, it.events() as events, it.lead({self.name!r}, {FIRST!r}) as lease:
    if os.fork():
        print("parent", os.wait()[1], it.group({self.name!r}, linearizable=True).leader)
    else:
        for call in (it.members, events.take, lease.check):
            try:
                call()
            except rollcall.Error as error:
                print(type(error).__name__)
        rollcall.Client().wait_until_ready()
""")
        self.assertEqual(program.wait(PATIENCE), 0, program.said())
        self.assertIn(f"Closed\nLeadershipLost\nparent 0 {FIRST}\n", program.said())
        self.assertEqual(program.said().count("Closed"), 2 if self.kind == "Agent" else 1)


class OfClient(Vocabulary, unittest.TestCase):
    kind = "Client"

    def settings(self):
        return {"http": machine.http, "token": f"@{machine.directory}/operator.token"}

    def test_hands_over_also_after_it_was_closed(self):
        with self.it.lead(self.name, FIRST, ttl=3600):
            self.it.close()
        eventually(lambda: not machine.ids(self.name))

    def test_takes_several_agents(self):
        with rollcall.Client([f"{new_host()}:19480", machine.http], token=machine.token) as it:
            with it.lead(self.name, timeout=0) as lease:
                self.assertEqual(it.group(self.name).leader, lease.id)

    def test_the_agent_knows_the_variable_of_the_package(self):
        self.assertNotIn("ROLLCALL_LIBRARY", machine.agent.said())

    def test_a_wrong_token_is_not_waited_for(self):
        for token in (None, machine.token[:-4] + "AAAA"):
            it = rollcall.Client(machine.http, token=token)
            for call in (it.wait_until_ready, it.watch("web").take, it.lead("a", "b").__enter__):
                self.assertRaises(rollcall.Denied, call)

    def test_bad_settings(self):
        for field, value in [("http", "db1:port"), ("token", "@/nowhere"), ("token", "@/dev/zero"),
                             ("token", "\r\nHost: db1"), ("timeout", 0)]:
            with self.assertRaisesRegex(rollcall.InvalidOption, f"^{field}: "):
                rollcall.Client(**{field: value})


class OfAgent(Vocabulary, unittest.TestCase):
    kind = "Agent"

    def settings(self):
        host = new_host()
        return {"name": f"ip-{host}.eu-central-1.compute.internal", "bind": f"{host}:0",
                "key_file": str(machine.key), "join": [machine.bind], "vote": "never"}

    def test_joins_and_leaves(self):
        self.it.register_service(self.name)
        eventually(lambda: machine.client().lookup(self.name))
        with rollcall.Agent(**self.settings() | {"join": None, "tags": {"zone": "eu"}}) as other:
            other.join([self.it.address])
            other.wait_until_ready(PATIENCE)
            self.assertEqual(len(other.lookup(self.name)), 1)
        eventually(lambda: (other.name, "left", {"zone": "eu"}) in [
            (one.name, one.state, one.tags) for one in self.it.members()])

    def test_does_not_answer_outside_its_cluster(self):
        with rollcall.Agent(**self.settings() | {"key_file": None, "begin_after": 3}) as other:
            self.assertRaises(rollcall.NotReady, other.lookup, "web")
            self.assertRaises(rollcall.NotReady, other.wait_until_ready, 0)
            self.assertEqual(other.watch("web").take(0.1) + other.watch_group("a").take(0.1), [])

    def test_bad_settings(self):
        for given, words in [({"keyfile": "a"}, "did you mean 'key-file'"),
                             ({"key_file": ""}, "key-file"), ({"voters": 2}, "1, 3 or 5"),
                             ({"http": "127.0.0.1:0"}, "only 'rollcall agent'")]:
            with self.assertRaisesRegex(rollcall.InvalidOption, words):
                rollcall.Agent(**self.settings() | given)
        self.assertRaises(rollcall.AddressInUse, rollcall.Agent, bind=self.it.address)
        self.assertRaises(TypeError, self.it.join, machine.bind)


class Interface(unittest.TestCase):
    header = (ROOT / "include/rollcall/rollcall.h").read_text()
    functions = {name: [result, *parameters.split(",")] for result, name, parameters
                 in re.findall(r"^(\w[\w *]*) rollcall_(\w+)\(([^)]*)\);", header, re.M)}

    def test_the_library_exports_the_header_and_nothing_else(self):
        symbols = subprocess.check_output(
            ["nm", "-Dj", "--defined-only", BUILD / "librollcall.so.1"], text=True).split()
        # GNU ld also lists the name of each version as a symbol.
        symbols = [one for one in symbols if not re.fullmatch(r"ROLLCALL_\d+", one)]
        self.assertEqual({one.split("@@")[0] for one in symbols},
                         {f"rollcall_{name}" for name in self.functions})
        for version, released in {"ROLLCALL_1": 41, "ROLLCALL_2": 37, "ROLLCALL_3": 4}.items():
            count = sum(one.endswith(f"@@{version}") for one in symbols)
            self.assertEqual(count, released, version)

    def test_python_has_the_types_of_the_header(self):
        def ctype(text):
            if "*" in text:
                return ctypes.c_char_p if re.fullmatch(r"\s*const char\* ?\w*", text) \
                    else ctypes.c_void_p
            word = re.sub(r"(?<=\d)_t", "", text.split()[0])
            return None if word == "void" else getattr(ctypes, f"c_{word}")

        for name, types in rollcall._library.PROTOTYPES.items():
            result, *parameters = map(ctype, self.functions[name])
            self.assertEqual(types, (result, *filter(None, parameters)), name)
        for name, bit in re.findall(r"ROLLCALL_STATE_(\w+) = (\w+)", self.header):
            self.assertEqual(getattr(rollcall._library, name), int(bit, 16))
        codes = re.findall(r"ROLLCALL_(\w+) = (\d+)\b", self.header)
        self.assertEqual({int(number): name.title().replace("_", "") for name, number in codes},
                         {number: kind.__name__.removesuffix("Error")
                          for number, kind in rollcall.errors.BY_CODE.items()})

    def test_every_function_survives_null(self):
        library = ctypes.CDLL(str(BUILD / "librollcall.so.1"))
        for name, (result, *parameters) in self.functions.items():
            function = getattr(library, f"rollcall_{name}")
            function.restype = ctypes.c_void_p
            answer = ctypes.c_void_p(function(*[None] * len(parameters)))
            if result == "rollcall_error*":
                self.assertEqual(library.rollcall_error_code(answer), 1, name)
