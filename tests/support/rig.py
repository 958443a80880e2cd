# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An encrypted cluster that `rollcall init` makes, and programs that use it."""
import contextlib
import itertools
import os
import pathlib
import re
import signal
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from typing import Literal, TypeVar

import rollcall
from agent_process import AgentProcess, Api
from processes import Process, wait_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ["ROLLCALL_LIBRARY"]).parent
PROGRAM = os.environ.get("PROGRAM_UNDER_TEST") or str(BUILD / "rollcall")
PATIENCE = 60
T = TypeVar("T")
_hosts = itertools.count(1)


def eventually(look: Callable[[], T | None], tell: Callable[[], object] = str) -> T:
    return wait_until(tell, look, 0.01, PATIENCE)


def new_host() -> str:
    """A loopback address that no other test has, so that a restart finds its ports free."""
    return f"127.{1 + os.getpid() // 256 % 254}.{os.getpid() % 256}.{next(_hosts)}"


class Program(Process):
    """A user's program, which may be told things through its input."""

    def __init__(self, words: Sequence[object], log: pathlib.Path,
                 variables: dict[str, str]) -> None:
        super().__init__(words, log, variables, is_detached=True)

    def token(self) -> int:
        return int(self.says(r"token (\d+)\n")[1])


class Machine(Api):
    def __init__(self, rig: "Rig", first: "Machine | None") -> None:
        self.rig, self.host = rig, new_host()
        self.name = f"ip-{self.host.replace('.', '-')}.eu-central-1.compute.internal"
        super().__init__(f"{self.host}:19480", rig.token, PATIENCE)
        self.bind = f"{self.host}:19420"
        self.directory = rig.directory / self.name
        self.key: pathlib.Path = self.directory / "cluster.key"
        joining = ["--join", first.bind, "--key-file", str(first.key)] if first else []
        init = rig.run(PROGRAM, "init", "--dir", self.directory, "--name", self.name, "--data-dir",
                       self.directory / "data", "--bind", self.bind, "--http", self.http, *joining)
        assert init.wait() == 0, init.said()
        self.socket = rig.directory / f"{self.host}.sock"
        with (self.directory / "tokens").open("a") as tokens:
            print(rig.token_line, file=tokens)
        self.start(*([] if first or rig.is_lasting else ["--is-introducer"]))

    def start(self, *flags: object, prefix: Sequence[object] = (), **variables: str) -> None:
        self.agent: Process = self.rig.agent(
            "--config", self.directory / "rollcall.yaml", "--http-socket", self.socket, *flags,
            prefix=prefix, **variables)

    def stop(self, how: int = signal.SIGTERM) -> None:
        self.agent.send_signal(how)
        assert self.agent.wait() in (0, -signal.SIGKILL), self.agent.said()

    def run(self, *words: object) -> Program:
        return self.rig.run(*words, ROLLCALL_HTTP=self.http, ROLLCALL_TOKEN=self.token)

    def command(self, *words: object, status: int = 0) -> str:
        """What `rollcall WORDS` prints on both outputs, with single spaces between columns."""
        program = self.run(PROGRAM, *words)
        assert program.wait() == status, (program.returncode, program.said())
        return re.sub(r"(?m)^ ", "", re.sub(" +", " ", program.said()))

    def client(self) -> rollcall.Client:
        client = rollcall.Client(self.http, token=self.token, timeout=PATIENCE)
        client.wait_until_ready(PATIENCE)
        return self.rig.enter_context(client)

    def ids(self, group: str) -> list[str]:
        status, answer = self.ask("GET", f"/v1/groups/{group}?consistency=linearizable&timeout=50s")
        assert status in (200, 404), answer
        return [member["id"] for member in answer.get("members", [])]


class Rig(contextlib.ExitStack):
    def __init__(self, *, is_lasting: bool = False) -> None:
        """Views and fencing tokens start at 1, or from the clock if the cluster is lasting."""
        super().__init__()
        self.is_lasting = is_lasting
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.token, self.token_line = subprocess.check_output(
            [PROGRAM, "token", "create", "write"], text=True).splitlines()
        self._logs = itertools.count()
        self._machines: list[Machine] = []

    def __exit__(self, *_: object) -> Literal[False]:
        ended = [one.agent.said() for one in self._machines if one.agent.poll() is not None]
        super().__exit__(None, None, None)
        assert not ended, "".join(ended)
        return False

    def run(self, *words: object, **variables: str) -> Program:
        return self.enter_context(Program(words, self._new_log(), variables))

    def agent(self, *flags: object, prefix: Sequence[object] = (),
              **variables: str) -> AgentProcess:
        return self.enter_context(AgentProcess(PROGRAM, flags, self._new_log(), variables,
                                               prefix=prefix, is_detached=True))

    def _new_log(self) -> pathlib.Path:
        return self.directory / f"{next(self._logs)}.log"

    def cluster(self, size: int) -> list[Machine]:
        first = Machine(self, None)
        first.client()
        machines = [first, *(Machine(self, first) for _ in range(1, size))]
        for machine in machines:
            machine.client()
        self._machines += machines
        voters = min(size, 3)
        eventually(lambda: len(first.ask("GET", "/v1/status")[1]["agreement"]["voters"]) == voters)
        return machines
