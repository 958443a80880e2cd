# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Probes that show whether a fault is in effect. None of them trusts what an agent reports."""
import pathlib
import socket
import subprocess
import time

from agent_process import CONNECTION_ERRORS
from disk import BLOCK_BYTES, Disk
from host import Daemon, Host
from network import Network

# The bridge delivers a packet while it is being sent, so a busy machine needs no more than this.
PACKET_SECONDS_MAX = 0.2
ANSWER_SECONDS_MAX = 1


def _socket(network: Network, kind: socket.SocketKind) -> socket.socket:
    with network.entered():
        created = socket.socket(type=kind)
    created.settimeout(PACKET_SECONDS_MAX)
    created.bind((network.address, 0))
    return created


def hears(receiver: Network, sender: Network) -> bool:
    with _socket(receiver, socket.SOCK_DGRAM) as ear, _socket(sender, socket.SOCK_DGRAM) as mouth:
        mouth.sendto(b"?", ear.getsockname())
        try:
            return bool(ear.recv(1))
        except TimeoutError:
            return False


def connects(client: Network, server: Network) -> bool:
    with _socket(server, socket.SOCK_STREAM) as ear, _socket(client, socket.SOCK_STREAM) as caller:
        ear.listen()
        return caller.connect_ex(ear.getsockname()) == 0


def accepts_requests(host: Host) -> bool:
    try:
        with host.api().open("GET", "/healthz", timeout=ANSWER_SECONDS_MAX):
            return True
    except CONNECTION_ERRORS:
        return False


def is_paused(daemon: Daemon) -> bool:
    return "\nState:\tT" in pathlib.Path(f"/proc/{daemon.pid}/status").read_text()


def store(disk: Disk, seconds_max: float) -> tuple[str | None, float]:
    """Appends and syncs a block. Returns the error or "", or None if it hangs, and the time."""
    start = time.monotonic()
    writer = subprocess.Popen(
        ["dd", "if=/dev/zero", f"of={disk.path}/probe", f"bs={BLOCK_BYTES}", "count=1",
         "oflag=append", "conv=notrunc,fsync", "status=none"],
        stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, env={"LC_ALL": "C"})
    try:
        error = writer.communicate(timeout=seconds_max)[1]
    except subprocess.TimeoutExpired:
        error = None
    return error, time.monotonic() - start
