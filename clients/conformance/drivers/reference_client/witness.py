# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Lets an agent on this host watch the process; see "A witness in any namespace" in http.md."""
import functools
import os
import socket


@functools.cache
def _descriptors() -> list[int]:
    tether, _ = os.pipe()  # the writing end stays open until the process ends
    return [tether, os.pidfd_open(os.getpid())]


def accept(offer: dict[str, str]) -> bool:
    """Returns whether the agent has taken the descriptors. One on another host cannot."""
    request = f"PUT /v1/witnesses/{offer['id']} HTTP/1.1\r\nHost: localhost\r\n\r\n"
    try:
        with socket.socket(socket.AF_UNIX) as agent:
            agent.settimeout(5)
            agent.connect("\0" + offer["socket"].removeprefix("@"))
            socket.send_fds(agent, [request.encode()], _descriptors())
            return b" 200 " in agent.recv(4096)
    except OSError:
        return False
