# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Real, encrypted agents that `rollcall init` has set up, each on a loopback address of its own."""
import asyncio
import contextlib
import functools
import http.client
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
from collections.abc import Sequence
from typing import Any

import overlaps
from driver import Driver
from expectations import TIMEOUT_SECONDS, NotRun, now
from link import Link
from stage import Stage


class ClusterError(Exception):
    """The agents have failed, which says nothing about the client."""


async def _run(*words: object) -> str:
    done = await asyncio.to_thread(subprocess.run, [str(word) for word in words],
                                   capture_output=True, text=True, check=False)
    if done.returncode:
        raise ClusterError(f"{' '.join(map(str, words))} has failed: {done.stderr}")
    return done.stdout


class Agent:
    def __init__(self, cluster: "Cluster", number: int) -> None:
        # No other case has this address, so a restart finds its ports free.
        pid = os.getpid()
        self.host = f"127.{1 + pid // 256 % 254}.{pid % 256}.{200 + number}"
        self.name = f"ip-{self.host.replace('.', '-')}.eu-central-1.compute.internal"
        self.bind, self.http = f"{self.host}:19420", f"{self.host}:19480"
        self.directory = cluster.stage.directory / f"agent{number}"
        self.socket = self.directory / "http.sock"
        self.flags = ["--allow-faults", "--http-socket", str(self.socket), "--begin-after", "100ms"]
        self.tls: ssl.SSLContext | None = None
        self._cluster, self._number = cluster, number
        self._process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        self._cluster.stage.log(f"agent {self._number} starts")
        with (self.directory / "log").open("ab") as log:
            self._process = subprocess.Popen(
                [self._cluster.program, "agent", "--config", self.directory / "rollcall.yaml",
                 *self.flags], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                start_new_session=True)  # Ctrl-C reaches the case, which ends its agents

    def signal(self, number: signal.Signals) -> None:
        self._cluster.stage.log(f"agent {self._number} gets {number.name}")
        self._running().send_signal(number)

    def kill(self) -> None:
        if self._process:
            self.signal(signal.SIGKILL)
            self._process.wait()
            self._process = None

    async def isolate(self, is_isolated: bool = True) -> None:
        """Cuts it off from the other agents, but not from its clients."""
        self._cluster.stage.log(f"agent {self._number} is {'cut off' if is_isolated else 'back'}")
        faults = [{"peer": "*", "direction": "both", "cut": True}] if is_isolated else []
        await self.ask("POST", "/v1/faults", {"faults": faults})

    async def ready(self) -> None:
        await self.ask("GET", "/v1/groups?consistency=linearizable")

    async def recover(self) -> None:
        """Makes this agent a cluster of its own, as after the loss of all others."""
        self.kill()
        await _run(self._cluster.program, "recover", "--data-dir", self.directory / "data",
                   "--key-file", self.directory / "cluster.key", "--yes")
        self.start()

    async def found_anew(self) -> None:
        """Makes this agent a new cluster, as after the loss of all disks."""
        self.kill()
        shutil.rmtree(self.directory / "data")
        self.start()
        await self.ask("POST", "/v1/bootstrap")

    async def ask(self, method: str, path: str, body: object = None) -> Any:
        """Repeats the request until it succeeds."""
        end = now() + 2 * TIMEOUT_SECONDS
        while now() < end:
            self._running()
            with contextlib.suppress(OSError, http.client.HTTPException):
                status, answer = await asyncio.to_thread(self._ask_once, method, path, body)
                if status == 200:
                    return answer
            await asyncio.sleep(0.05)
        raise ClusterError(f"agent {self._number} does not serve {path}: {self._log()}")

    def _ask_once(self, method: str, path: str, body: object) -> tuple[int, Any]:
        agent = (http.client.HTTPSConnection(self.http, timeout=10, context=self.tls) if self.tls
                 else http.client.HTTPConnection(self.http, timeout=10))
        with contextlib.closing(agent):
            agent.request(method, path, None if body is None else json.dumps(body),
                          {"Authorization": f"Bearer {self._cluster.operator_token}"})
            response = agent.getresponse()
            return response.status, json.load(response)

    def _running(self) -> "subprocess.Popen[bytes]":
        assert self._process
        if self._process.poll() is not None:
            raise ClusterError(f"agent {self._number} has exited: {self._log()}")
        return self._process

    def _log(self) -> str:
        return (self.directory / "log").read_text()[-3000:]


class Cluster:
    def __init__(self, stage: Stage) -> None:
        if not stage.options.agent or sys.platform != "linux":
            raise NotRun("it needs Linux and --agent")
        self.stage, self.program = stage, stage.options.agent
        self.agents: list[Agent] = []
        self.token = self.operator_token = ""
        stage.judges.append(lambda: overlaps.breaches(stage.works()))

    @classmethod
    async def start(cls, stage: Stage, size: int = 1) -> "Cluster":
        cluster = cls(stage)
        create = functools.partial(_run, cluster.program, "token", "create")
        cluster.token, write_line = (await create("write")).splitlines()
        cluster.operator_token, operate_line = (await create("operate")).splitlines()
        for _ in range(size):
            await cluster._add(f"{write_line}\n{operate_line}\n")
        end = now() + 2 * TIMEOUT_SECONDS
        for agent in cluster.agents:
            while len((await agent.ask("GET", "/v1/status"))["agreement"]["voters"]) < size:
                if now() > end:
                    raise ClusterError(f"fewer than {size} agents have become voters")
                await asyncio.sleep(0.05)
        return cluster

    async def _add(self, token_lines: str) -> None:
        agent = Agent(self, len(self.agents) + 1)
        joining = [word for first in self.agents[:1] for word in (
            "--join", first.bind, "--key-file", first.directory / "cluster.key")]
        await _run(self.program, "init", "--dir", agent.directory, "--name", agent.name,
                   "--data-dir", agent.directory / "data", "--bind", agent.bind,
                   "--http", agent.http, *joining)
        with (agent.directory / "tokens").open("a") as tokens:
            tokens.write(token_lines)
        self.agents.append(agent)
        self.stage.callback(agent.kill)
        agent.start()
        await agent.ready()

    async def link(self, agent: Agent) -> Link:
        link = Link(agent.http)
        self.stage.callback((await link.listen()).close)
        return link

    async def driver(self, *addresses: str, command: str | None = None,
                     wrapper: Sequence[str] = (), **variables: str) -> Driver:
        """Without addresses, it knows all agents."""
        agents = ",".join(addresses or [agent.http for agent in self.agents])
        return await self.stage.start_driver(
            {"ROLLCALL_HTTP": agents, "ROLLCALL_TOKEN": self.token} | variables, command, wrapper)
