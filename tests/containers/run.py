#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Builds the image of deploy/docker and runs containers of it, as docs/containers.md says.

The Dockerfile's first stages install packages and compile, which needs a network and minutes. Here
this machine's libraries and a program that is built already take their place.
"""
import argparse
import os
import pathlib
import subprocess
import sys
import tempfile
import time

import cluster
import gossip
import image
import scenarios
from box import SOURCE, Engine, Failed

CHECKS = {"image": image.check, "cluster": cluster.check, "gossip": gossip.check,
          "scenarios": scenarios.check}


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("check", choices=[*CHECKS, "shell"],
                        help="what to run; shell: nothing, but a shell with the image there")
    parser.add_argument("--program", default=SOURCE / "build/dev/rollcall", type=pathlib.Path,
                        help="the rollcall to put into the image")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not options.program.exists():
        parser.error(f"{options.program} is not there; build it, or name another with --program")
    return options


def inside(options: argparse.Namespace) -> int:
    """In network, process and mount namespaces of its own, as their first process."""
    # Where podman keeps its locks and networks.
    for place in ("/run", "/dev/shm"):
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", place], check=True)
    pathlib.Path("/run/lock").mkdir()
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    started = time.monotonic()
    engine = Engine(options.inside)
    try:
        engine.build(options.program.resolve())
        if options.check == "shell":
            return subprocess.run(["bash"], check=False).returncode
        print(f"the image is built, {time.monotonic() - started:.0f} s", flush=True)
        CHECKS[options.check]()
        print(f"{options.check}: well, {time.monotonic() - started:.0f} s")
    except Failed as error:
        print(f"{options.check}: {error}")
        return 1
    finally:
        engine.end()
    return 0


def main() -> int:
    options = arguments()
    if options.inside:
        return inside(options)
    if os.geteuid() != 0:
        sys.exit("only root may make the namespaces for this")
    with tempfile.TemporaryDirectory(prefix="rollcall-containers-") as place:
        return subprocess.run(
            ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount", "--fork",
             "--mount-proc", "--kill-child", sys.executable, *sys.argv, "--inside", place],
            check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
