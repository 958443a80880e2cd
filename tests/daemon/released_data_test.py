# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What each release stored opens whole: data directories, a backup, and a log in etcd.

tests/data/write records the files, together with that release's own answers about them.
"""
import base64
import json
import subprocess
import tarfile
import time
import unittest

from agent_process import Api
from rig import PATIENCE, PROGRAM, ROOT, Rig, eventually, new_host

NAMES = ("n1", "n2", "n3")
# A restore or a recovery gives every group new and higher numbers.
NUMBERS = {"view", "since", "token", "cause"}


def only_known(answer, known):
    """The answer without the fields that later releases have added."""
    if isinstance(answer, dict) and isinstance(known, dict):
        return {key: value if key == "meta" else only_known(value, known[key])
                for key, value in answer.items() if key in known}
    if isinstance(answer, list) and isinstance(known, list) and len(answer) == len(known):
        return [only_known(*pair) for pair in zip(answer, known)]
    return answer


def without_numbers(answer):
    if isinstance(answer, dict):
        return {key: without_numbers(value) for key, value in answer.items() if key not in NUMBERS}
    return [without_numbers(one) for one in answer] if isinstance(answer, list) else answer


class Server(Api):
    def __init__(self, port, token=""):
        self.host = new_host()
        super().__init__(f"{self.host}:{port}", token)


class ReleasedData:
    maxDiff = None

    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.files = self.rig.directory / "files"
        recorded = ROOT / "tests/data" / self.commit
        with tarfile.open(recorded / "files.tar.xz") as archive:
            archive.extractall(self.files)
        self.answers = json.loads((recorded / "answers.json").read_text(encoding="utf-8"))
        self.token = (self.files / "operator.token").read_text().strip()

    def start(self, names, *flags, prefix=()):
        agents = [Server(19480, self.token) for _ in names]
        seeds = [word for one in agents[1:] for word in ("--join", f"{one.host}:19420")]
        processes = [self.rig.agent(
            "--cluster", "shop", "--name", name, "--http", agent.http,
            "--bind", f"{agent.host}:19420", "--key-file", self.files / "cluster.key",
            "--token-file", self.files / "tokens", "--identity-file",
            self.files / f"{name}.identity", "--data-dir", self.files / name, *seeds, *flags,
            *(f"--config={file}" for file in self.files.glob(f"{name}.yaml")), prefix=prefix)
            for name, agent in zip(names, agents)]
        for agent, process in zip(agents, processes):
            agent.await_ready(process, "/readyz?for=serving")
        return agents

    def an_hour_after_the_recording(self):
        """TTL checks and the drain of an absent service end by the wall clock."""
        library = self.rig.directory / "wall_clock.so"
        ahead = self.answers["recorded_at"] + 3600 - int(time.time())
        subprocess.run(["cc", "-shared", "-fPIC", f"-DAHEAD_SECONDS={ahead}", "-o", library,
                        ROOT / "tests/support/wall_clock.c"], check=True)
        return "env", f"LD_PRELOAD={library}"

    def assert_groups(self, agent, recorded, select=lambda answer: answer):
        for path, known in recorded["groups"].items():
            _, answer = agent.ask("GET", f"{path}?consistency=linearizable&timeout=50s")
            self.assertEqual(only_known(answer, select(known)), select(known), path)

    def assert_work_goes_on(self, agent, recorded):
        for path, known in recorded["groups"].items():
            for member in known.get("members", []):
                if member.get("ttl"):
                    lease = f"{path}/members/{member['id']}"
                    status, answer = agent.ask(
                        "POST", f"{lease}/heartbeat?incarnation={member['since']}&timeout=50s")
                    self.assertEqual(status, 404 if lease in recorded["drained"] else 200,
                                     (lease, answer))
        for hold in recorded["holds"]:
            _, told = agent.ask("POST", "/v1/leases", {"calls": [hold["call"]]})
            self.assertEqual(told["answers"][0].get("grants"), hold["grants"], told)
        for path in ("/v1/groups/old-empty", "/v1/groups/new-empty"):
            _, joined = agent.ask("PUT", f"{path}/members/next?timeout=50s")
            self.assertEqual(joined.get("view"), recorded["groups"][path]["view"] + 1, joined)

    def test_the_data_directories_open_whole(self):
        recorded = self.answers["raft"]

        agents = self.start(NAMES, prefix=self.an_hour_after_the_recording())

        for agent in agents:
            self.assert_groups(agent, recorded)
        for path, known in recorded["services"].items():
            def read():
                return only_known(agents[0].ask("GET", path)[1], known)

            eventually(lambda: read() == known, lambda: (path, read(), known))
        self.assert_work_goes_on(agents[1], recorded)
        if self.keeps_history:
            last = recorded["groups"]["/v1/groups/aged"]["view"]
            with agents[2].open("GET", "/v1/groups/aged/watch?since=1") as stream:
                views = (json.loads(line[5:])["view"] for line in stream if line[:5] == b"data:")
                for view in range(2, last + 1):
                    self.assertEqual(next(views), view)

    def assert_whole_after(self, *command):
        rescue = self.rig.run(PROGRAM, *command, "--data-dir", self.files / "n1",
                              "--key-file", self.files / "cluster.key")
        self.assertEqual(rescue.wait(PATIENCE), 0, rescue.said())

        agent, = self.start(NAMES[:1])

        self.assert_groups(agent, self.answers["raft"], without_numbers)
        for path, known in self.answers["raft"]["groups"].items():
            self.assertGreater(agent.ask("GET", path)[1]["view"], known["view"], path)

    def test_the_backup_is_restored_whole(self):
        (self.files / "n1").rename(self.files / "n1.old")

        # The floor makes the test independent of this machine's date.
        self.assert_whole_after("restore", self.files / "backup", "--token-floor", "1")

    def test_one_data_directory_is_recovered_whole(self):
        self.assert_whole_after("recover", "--token-floor", "1")

    def test_the_log_in_etcd_opens_whole(self):
        etcd = Server(19379)
        etcd.await_ready(self.rig.run(
            "etcd", "--data-dir", self.files / "etcd",
            "--listen-client-urls", f"http://{etcd.http}",
            "--advertise-client-urls", f"http://{etcd.http}",
            "--listen-peer-urls", f"http://{etcd.host}:19380"), "/health")
        keys = json.loads((self.files / "etcd.json").read_text())["kvs"]
        # The writer's key has ended with its lease. Its revision was the term, which only rises.
        writer, = (one for one in keys if "lease" in one)
        filler = {"key": base64.b64encode(b"filler").decode()}
        for one in [filler] * int(writer["create_revision"]) + keys:
            if one is not writer:
                put = {field: one[field] for field in ("key", "value") if field in one}
                self.assertEqual(etcd.ask("POST", "/v3/kv/put", put)[0], 200)
        (self.files / "n1").rename(self.files / "n1.old")

        agent, = self.start(NAMES[:1], "--registry", f"etcd://{etcd.http}", "--is-introducer")

        self.assert_groups(agent, self.answers["etcd"])
        self.assert_work_goes_on(agent, self.answers["etcd"])


class EarlyRelease02(ReleasedData, unittest.TestCase):
    commit, keeps_history = "320bae4", False


class Release02(ReleasedData, unittest.TestCase):
    commit, keeps_history = "9d87db1", False


class Release03(ReleasedData, unittest.TestCase):
    commit, keeps_history = "5ef8bc01", True


class Release04(ReleasedData, unittest.TestCase):
    commit, keeps_history = "60cb6325", True

    def test_a_database_that_was_found_damaged_stays_refused(self):
        (self.files / "raft.db.damaged").rename(self.files / "n1/raft.db.damaged")
        before = (self.files / "n1/raft.db").read_bytes()

        rescue = self.rig.run(PROGRAM, "recover", "--data-dir", self.files / "n1")

        self.assertEqual(rescue.wait(PATIENCE), 1)
        self.assertIn("vote fail their checksum, according to raft.db.damaged", rescue.said())
        self.assertTrue((self.files / "n1/raft.db").read_bytes() == before)
