# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster of `serf agent`s with their defaults and a key. A tag stands for the service."""
import base64
import os
import pathlib
import shutil
import subprocess
import tempfile
from typing import Self

import processes
import samples

LOOPBACK = "127.0.0.1"


class Cluster:
    def __init__(self, count: int, base_port: int = 25000, base_rpc: int = 26000) -> None:
        self._count = count
        self._base_port = base_port
        self._base_rpc = base_rpc
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-bench-serf-"))
        self.processes: list[processes.Process] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        processes.kill_all(self.processes)
        shutil.rmtree(self.directory, ignore_errors=True)

    def start_joined(self) -> None:
        key = base64.b64encode(os.urandom(32)).decode()
        for i in range(self._count):
            join = [] if i == 0 else [f"-retry-join={LOOPBACK}:{self._base_port}",
                                      "-retry-interval=1s"]
            self.processes.append(processes.Process(
                ["serf", "agent", f"-node={samples.host_name(i + 1)}",
                 f"-encrypt={key}", "-tag=checkout=8080",
                 f"-bind={LOOPBACK}:{self._base_port + i}",
                 f"-rpc-addr={LOOPBACK}:{self._base_rpc + i}", *join],
                self.directory / f"node{i + 1}.log"))
        for i in range(self._count):
            processes.wait_until(f"serf agent {i + 1} to list all as alive",
                                 lambda: self._alive(i) == self._count, step=0.5)

    def _alive(self, i: int) -> int:
        self.processes[i].check()
        answer = subprocess.run(
            ["serf", "members", f"-rpc-addr={LOOPBACK}:{self._base_rpc + i}", "-status=alive"],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        return len(answer.stdout.splitlines()) if answer.returncode == 0 else 0
