# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A query to an agent's DNS port."""
import socket
import struct

from rig import PATIENCE

NO_ERROR, SERVFAIL, NXDOMAIN = 0, 2, 3
A, AAAA = 1, 28


def ask_dns(host: str, name: str, kind: int = A) -> tuple[int, int, bytes]:
    """The answer's code, its number of records, and all its bytes."""
    labels = b"".join(bytes([len(one)]) + one for one in f"{name}.rollcall.".encode().split(b"."))
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.settimeout(PATIENCE)
        server.sendto(struct.pack("!6H", 1, 0, 1, 0, 0, 0) + labels + struct.pack("!2H", kind, 1),
                      (host, 19453))
        answer = server.recv(512)
    _, flags, _, count = struct.unpack_from("!4H", answer)
    return flags & 15, count, answer
