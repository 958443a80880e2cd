# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Three ZooKeeper servers with the default settings."""
import contextlib
import pathlib
import socket
import tempfile
from collections.abc import Iterator, Sequence

import processes

PORTS = (2180, 2181, 2182)
ADDRESSES = [f"127.0.0.1:{port}" for port in PORTS]


def configure(directory: pathlib.Path,
              hosts: Sequence[str] = ("127.0.0.1",) * 3) -> Iterator[list[str]]:
    """Writes the files of each server, and yields the command that runs it."""
    for number, port in enumerate(PORTS):
        home = directory / f"zookeeper{number}"
        home.mkdir()
        (home / "myid").write_text(str(number))
        (home / "zoo.cfg").write_text(
            f"tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir={home}\n"
            f"clientPort={port}\nadmin.enableServer=false\n"
            + "".join(f"server.{n}={hosts[n]}:288{n}:388{n}\n" for n in range(3)))
        yield ["java", "-cp", "/usr/share/java/zookeeper.jar",
               "org.apache.zookeeper.server.quorum.QuorumPeerMain", str(home / "zoo.cfg")]


@contextlib.contextmanager
def cluster() -> Iterator[list[processes.Process]]:
    with tempfile.TemporaryDirectory(prefix="zookeeper-bench-") as name:
        directory = pathlib.Path(name)
        servers = [processes.Process(words, directory / "log") for words in configure(directory)]
        try:
            yield servers
        finally:
            processes.kill_all(servers)


def leader_port() -> int | None:
    """The client port of the server that leads; None while none does."""
    for port in PORTS:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 2) as link:
            link.sendall(b"srvr")
            if b"Mode: leader" in link.makefile("rb").read():
                return port
    return None
