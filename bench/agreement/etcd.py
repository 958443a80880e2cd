# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Three processes of etcd on loopback, with its defaults and TLS between them.

The variable ETCD names another program than the one on the PATH.
"""
import http.client
import os
import pathlib
import shutil
import tempfile
from typing import Self

import processes
from agent_process import Api

LOOPBACK = "127.0.0.1"
PROGRAM = os.environ.get("ETCD", "etcd")


class Cluster:
    def __init__(self, size: int = 3, base_port: int = 25000) -> None:
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="etcd-bench-"))
        self.client_ports = [base_port + 2 * i for i in range(size)]
        self.processes: list[processes.Process] = []
        peers = ",".join(f"e{i}=https://{LOOPBACK}:{base_port + 2 * i + 1}" for i in range(size))
        for i in range(size):
            client = f"http://{LOOPBACK}:{base_port + 2 * i}"
            peer = f"https://{LOOPBACK}:{base_port + 2 * i + 1}"
            self.processes.append(processes.Process(
                [PROGRAM, "--name", f"e{i}", "--data-dir", str(self.directory / f"e{i}"),
                 "--listen-client-urls", client, "--advertise-client-urls", client,
                 "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                 "--initial-cluster", peers, "--initial-cluster-state", "new",
                 "--peer-auto-tls", "--log-level", "error"], self.directory / f"e{i}.log"))

    def __enter__(self) -> Self:
        processes.wait_until("etcd to have a leader", self.leader_port, step=0.2)
        return self

    def __exit__(self, *_: object) -> None:
        processes.kill_all(self.processes)
        shutil.rmtree(self.directory, ignore_errors=True)

    def leader_port(self) -> int | None:
        """The client port of the process that leads; None while nobody does."""
        for port in self.client_ports:
            try:
                _, status = Api(f"{LOOPBACK}:{port}", timeout=2.0).ask(
                    "POST", "/v3/maintenance/status", {})
            except (OSError, ValueError, http.client.HTTPException):
                continue
            if status.get("leader") and status["leader"] == status["header"]["member_id"]:
                return port
        return None
