# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The parts of bench/leases/run. Figures go to standard output, as lines for bench/report.py.

A bad figure is still a figure. The exit code is 1 only if a part could not do its work.
"""
import argparse
import pathlib
import resource
import sys
import tempfile

import bystander
import foreign_write
import hand_over
import host_loss
import hot_lock
import isolated
import listing
import many_members
import restarts
import round_trips
import routers
import writers
from machines import run
from processes import GaveUp

PARTS = {"host-loss": host_loss, "restarts": restarts, "bystander": bystander, "routers": routers,
         "foreign-write": foreign_write, "members": many_members, "hand-over": hand_over,
         "round-trips": round_trips, "hot-lock": hot_lock, "listing": listing}


def parse_arguments() -> argparse.Namespace:
    common = argparse.ArgumentParser(add_help=False, argument_default=argparse.SUPPRESS)
    common.add_argument("--build", type=pathlib.Path, metavar="DIRECTORY",
                        help="where rollcall and librollcall.so.1 are (default: build/release)")
    common.add_argument("--quick", action="store_true",
                        help="smaller defaults, which take about a minute and are not for the page")
    parser = argparse.ArgumentParser("bench/leases/run", description=__doc__, parents=[common])
    commands = parser.add_subparsers(dest="part", required=True, metavar="PART")
    for name, part in PARTS.items():
        command = commands.add_parser(
            name, parents=[common], help=str(part.__doc__).partition("\n")[0],
            description=part.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
        for option in part.OPTIONS:
            option.add_to(command)
    options = parser.parse_args(
        namespace=argparse.Namespace(build=pathlib.Path("build/release"), quick=False))
    for option in PARTS[options.part].OPTIONS:
        option.complete(options)
    for name in "rollcall", "librollcall.so.1":
        if not (options.build / name).exists():
            parser.error(f"{options.build / name} is not there; build it, or use --build")
    options.binary = options.build.resolve() / "rollcall"
    return options


def measure(options: argparse.Namespace, place: pathlib.Path) -> None:
    tempfile.tempdir = str(place)
    run("ip", "link", "set", "lo", "mtu", "1500", "up")
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    try:
        PARTS[options.part].measure(options)
    except (GaveUp, writers.Refused) as reason:
        sys.exit(f"bench/leases/run {options.part}: {reason}")


if __name__ == "__main__":
    arguments = parse_arguments()
    sys.exit(isolated.run(lambda place: measure(arguments, place)))
