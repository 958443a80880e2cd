# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A host's network: a namespace with a firewall, on a bridge that has no way out."""
import contextlib
import itertools
import subprocess
from collections.abc import Iterator

from machines import network_of, run

BRIDGE = "lan"
_tables = itertools.count()


def create_bridge() -> None:
    run("ip", "link", "add", BRIDGE, "up", "type", "bridge")


class Network:
    def __init__(self, name: str, address: str) -> None:
        self.address = address
        # This process keeps the namespace alive.
        self._owner = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep inf"],
                                       stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        assert self._owner.stdout and self._owner.stdout.readline(), "no network namespace"
        run("ip", "link", "add", name, "up", "master", BRIDGE, "type", "veth",
            "peer", "name", "eth0", "netns", str(self._owner.pid))
        with self.entered():
            run("ip", "address", "add", f"{address}/24", "dev", "eth0")
            run("ip", "link", "set", "eth0", "up")
            run("ip", "link", "set", "lo", "up")

    def entered(self) -> contextlib.AbstractContextManager[None]:
        """The sockets and processes that this thread creates meanwhile belong to the host."""
        return network_of(self._owner.pid)

    def connections(self) -> list[tuple[str, str]]:
        """The local and the remote port of each TCP connection to another host."""
        with self.entered():
            lines = subprocess.check_output(
                ["ss", "-Htn", "state", "established", "src", self.address], text=True)
        return [(local.rpartition(":")[2], remote.rpartition(":")[2])
                for *_, local, remote in map(str.split, lines.splitlines())]

    @contextlib.contextmanager
    def dropping(self, matches: list[str]) -> Iterator[None]:
        """Silently drops the packets from other hosts that fit one of these nft expressions."""
        table = f"inet fault{next(_tables)}"
        rules = "".join(f"iif eth0 {match} drop; " for match in matches)
        chain = f"chain input {{ type filter hook input priority 0; {rules}}}"
        with self.entered():
            run("nft", f"table {table} {{ {chain}; }}")
        yield
        with self.entered():
            run("nft", f"delete table {table}")
