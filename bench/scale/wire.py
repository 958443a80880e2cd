# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A network namespace of the benchmark's own, and what is sent in it."""
import collections
import os
import pathlib
import re
import resource
import subprocess
import sys

MARK = "BENCH_NAMESPACE"
TCP_HEADER_BYTES = 52  # with IP and timestamps


def isolate() -> None:
    """Runs this script again in a new namespace, whose loopback has Ethernet's MTU."""
    if not os.environ.get(MARK):
        if os.geteuid() != 0:
            sys.exit("this benchmark needs root, for its network namespace")
        os.environ[MARK] = "1"
        os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "mtu", "1500", "up"], check=True)
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def received_over_tcp() -> collections.Counter[tuple[int, int]]:
    """Bytes so far on the open connections, by the pids of the receiver and the sender."""
    table = subprocess.check_output(["ss", "-HOtinp", "state", "established"], text=True)
    ends = {}
    for here, there, pid, rest in re.findall(r"(\S+) +(\S+) +users:\S*?pid=(\d+)(.*)", table):
        size = re.search(r"bytes_received:(\d+)", rest)
        ends[here, there] = int(pid), int(size[1]) if size else 0
    received: collections.Counter[tuple[int, int]] = collections.Counter()
    for (here, there), (pid, count) in ends.items():
        if (there, here) in ends:
            received[pid, ends[there, here][0]] += count
    return received


def sent() -> tuple[int, int]:
    """Packets and bytes so far, with IP headers. TCP counts as the segments of a real wire."""
    rows = [line.split() for line in pathlib.Path("/proc/net/snmp").read_text().splitlines()]
    counters = {names[0] + name: int(value) for names, values in zip(rows[::2], rows[1::2])
                for name, value in zip(names[1:], values[1:])}
    packets = sum(counters[name] for name in
                  ("Tcp:OutSegs", "Tcp:RetransSegs", "Udp:OutDatagrams", "Icmp:OutMsgs"))
    device = pathlib.Path("/proc/net/dev").read_text().partition(" lo:")[2].split()
    return packets, int(device[0]) + (packets - int(device[1])) * TCP_HEADER_BYTES
