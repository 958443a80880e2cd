# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs bench/peers/memberlist, which bench/run builds."""
import argparse
import json
import subprocess

import command_line
import processes
import samples


def measure(figure: str, arguments: argparse.Namespace) -> None:
    names = [samples.host_name(number + 1) for number in range(arguments.members)]
    done = subprocess.run([command_line.ROOT / "build/bench/memberlist_bench", f"-figure={figure}",
                           f"-repetitions={arguments.repetitions}", *names],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise processes.GaveUp(done.stderr)
    result = json.loads(done.stdout)
    command_line.emit(figure, "memberlist", "s", result["value"], arguments,
                      samples=result["samples"])
