#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Installs the Helm chart on a real Kubernetes of one node, and checks what the manual promises.

It needs root and micromamba. The first run fetches Kubernetes into build/kubernetes, from
conda-forge and Debian. The node runs in namespaces of its own, reaches no other host, and ends with
this program. The last run's logs stay in build/kubernetes/logs.
"""
import argparse
import fcntl
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

import application
import chart
import doctor
import failover
import images
import install
import kube
import node
import readiness
import recovery
import roll
import services
import tools
from box import SOURCE, Failed
from members import Api

PLACE = SOURCE / "build/kubernetes"
TOOLS, HOME, LOGS = PLACE / "tools", PLACE / "node", PLACE / "logs"
CHECKS: dict[str, Callable[[Api], None]] = {
    "chart": lambda _: chart.check(),
    "doctor": lambda _: doctor.check(),
    "services": services.check,
    "failover": lambda api: failover.check(api, failover.GROUP_LEAD),
    "failover-python": lambda api: failover.check(api, failover.PYTHON),
    "roll": roll.check,
    "roll-from-0.4.0": roll.check_from_released_chart,
    "readiness": readiness.check,
    "recovery": recovery.check,
}


def existing_file(name: str) -> pathlib.Path:
    if not os.path.isfile(name):
        raise argparse.ArgumentTypeError(f"{name} is not a file")
    return pathlib.Path(name).resolve()


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", required=True, type=existing_file, metavar="FILE",
                        help="the rollcall to put into the image, static or dynamic")
    parser.add_argument("--library", type=existing_file, metavar="FILE",
                        help="librollcall.so.1, which failover-python needs")
    parser.add_argument("--only", action="append", choices=CHECKS,
                        help="run only this check after the installation; repeatable")
    parser.add_argument("--shell", action="store_true",
                        help="run no check, but a shell with kubectl and helm for the empty node")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if "failover-python" in (options.only or []) and not options.library:
        parser.error("failover-python needs --library")
    return options


def report(name: str, began: float, error: Exception | None = None) -> None:
    verdict = f"FAILED: {error}" if error else "passed"
    print(f"{name} ({time.monotonic() - began:.0f} s): {verdict}", flush=True)
    if error:
        (HOME / "logs" / name).mkdir()
        kube.save_state(HOME / "logs" / name)
        application.remove()


def run_checks(options: argparse.Namespace) -> bool:
    """A check that fails does not stop the later ones."""
    began = time.monotonic()
    try:
        api = install.check(options.program)
    except Failed as error:
        report("install", began, error)
        return False
    report("install", began)
    passed = True
    for name in options.only or CHECKS:
        if name == "failover-python" and not options.library:
            print(f"{name}: skipped without --library", flush=True)
            continue
        began = time.monotonic()
        try:
            CHECKS[name](api)
            report(name, began)
        except (Failed, OSError) as error:
            report(name, began, error)
            passed = False
    return passed


def inside(options: argparse.Namespace) -> int:
    """Runs as the first process of a pid namespace, so that all others end with it."""
    (HOME / "logs").mkdir(parents=True)
    images.write(HOME / "images.tar", options.program, options.library)
    node.start(HOME, TOOLS)
    print(f"Kubernetes {kube.get('/version')['gitVersion']} is ready", flush=True)
    if options.shell:
        return subprocess.run(["bash"], check=False).returncode
    return 0 if run_checks(options) else 1


def outside() -> int:
    PLACE.mkdir(parents=True, exist_ok=True)
    with open(PLACE / "lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failed(f"another run uses {PLACE}") from None
        tools.fetch(TOOLS)
        for stale in (HOME, LOGS):
            if stale.exists():
                shutil.rmtree(stale)
        done = subprocess.run(
            ["setpriv", "--pdeathsig", "KILL", "unshare", "--pid", "--mount", "--fork",
             "--mount-proc", "--kill-child", sys.executable, *sys.argv, "--inside"], check=False)
        if HOME.exists():
            (HOME / "logs").rename(LOGS)
            shutil.rmtree(HOME)
    if done.returncode != 0:
        raise Failed(f"the trial failed; its logs are in {LOGS}")
    return 0


def main() -> int:
    options = arguments()
    if os.geteuid() != 0:
        sys.exit("only root may make the namespaces for this")
    # The node's users must be able to read what is fetched and made for them.
    os.umask(0o022)
    try:
        return inside(options) if options.inside else outside()
    except Failed as error:
        sys.exit(str(error))


if __name__ == "__main__":
    sys.exit(main())
