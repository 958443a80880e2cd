#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures searches in logs; prints one JSON line a figure.

figures.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

grep  how many times as long `rollcall logs grep` takes as grep beside the data: the same files of
      100 MB a member, with as many processes as there are processors. Both run in turn.
busy  how much later the protocol's timers are while every member searches all the time, and who
      is accused meanwhile
"""
import argparse
import os
import pathlib
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/scale"), str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit  # noqa: E402
import processes  # noqa: E402

LOG_BYTES = 100_000_000
TEXT = "disk full"
LINES = 1000
# What is searched, with the flags that both understand.
SEARCHES = {
    "text": ["-c", TEXT],
    "lines": ["-n", TEXT],
    "expression": ["-c", "-E", "id=[0-9]+ disk (full|empty)"],
    "ignoring case": ["-c", "-i", "DISK FULL"],
}


def run(command: Sequence[str | pathlib.Path]) -> str:
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if done.returncode != 0:
        raise processes.GaveUp(f"{command} ended with {done.returncode}: {done.stderr[-500:]}")
    return done.stdout


def seconds_of(command: Sequence[str | pathlib.Path]) -> float:
    begin = time.monotonic()
    run(command)
    return time.monotonic() - begin


class Logs:
    """A cluster whose members have a log each."""

    def __init__(self, arguments: argparse.Namespace) -> None:
        self.binary = arguments.binary
        self.cluster = agents.Cluster(arguments.binary, arguments.members)
        for agent in self.cluster.agents:
            agent.add_flags("--generated-logs", str(self.cluster.directory))

    def __enter__(self) -> "Logs":
        self.cluster.start_joined()
        run(self.command("generate", "--size", str(LOG_BYTES), "--text", f"{TEXT}={LINES}"))
        return self

    def __exit__(self, *_: object) -> None:
        self.cluster.__exit__()

    def command(self, *words: str) -> list[str | pathlib.Path]:
        http = f"{agents.LOOPBACK}:{self.cluster.agents[0].http_port}"
        return [self.binary, "logs", *words, "--http", http]

    def files(self) -> list[pathlib.Path]:
        return sorted(self.cluster.directory.glob("rollcall-generated-*.log"))


def grep(arguments: argparse.Namespace) -> None:
    with Logs(arguments) as logs:
        files = logs.files()
        total = run(logs.command("grep", "-c", TEXT)).splitlines()[-1]
        if total != f"total:{LINES * arguments.members}":
            raise processes.GaveUp(f"wrong count: {total}")
        for name, words in SEARCHES.items():
            beside = ["xargs", "-P", str(os.cpu_count()), "-n", "1", "grep", *words]
            ours, peers = [], []
            for _ in range(arguments.repetitions):
                ours.append(seconds_of(logs.command("grep", *(w for w in words if w != "-E"))))
                begin = time.monotonic()
                # Not to /dev/null: there, grep stops at the first line that it finds.
                subprocess.run(beside, input="\n".join(map(str, files)), text=True, check=True,
                               stdout=subprocess.PIPE)
                peers.append(time.monotonic() - begin)
            ratio = statistics.median(one / other for one, other in zip(ours, peers))
            emit(f"grep, {name}", "rollcall", "times as long as grep", ratio, arguments,
                 seconds=round(statistics.median(ours), 3),
                 grep_seconds=round(statistics.median(peers), 3), bytes=LOG_BYTES)


def busy(arguments: argparse.Namespace) -> None:
    with Logs(arguments) as logs:
        first = logs.cluster.agents[0]
        indices = logs.cluster.indices()
        without = first.lag_p99()
        is_over = threading.Event()
        searches = 0

        def search() -> None:
            nonlocal searches
            while not is_over.is_set():
                run(logs.command("grep", "-c", "-i", "disk (full|empty)"))
                searches += 1

        searcher = threading.Thread(target=search)
        searcher.start()
        try:
            during = first.lag_p99()
        finally:
            is_over.set()
            searcher.join()
        accused = logs.cluster.accusations(indices, types=("member-failed", "member-suspect"))
    emit("busy", "rollcall", "ms more at p99", during - without, arguments,
         without=round(without, 3), searches=searches, accused=len(accused))


if __name__ == "__main__":
    command_line.run(__doc__, {"grep": grep, "busy": busy})
