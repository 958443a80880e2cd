# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Upgrades a real cluster of the previous release to the present build, one member at a time.

Five encrypted agents with data directories run on loopback, first with Raft and then with etcd as
their log. Clients write and renew short leases through all of them throughout. When the last
member is back, the leader is killed before it can commit the switch to the new version. The test
fails if:

- the switch comes before that, or does not come afterwards;
- a member is declared failed, or an acknowledged write is lost;
- a watch cannot resume from the first change that the released members stored;
- the holder of a lock, a semaphore or shards loses its lease, its fencing token or its age;
- a holder or a worker that the released members drained is not drained any more.

It also fails if it could have missed one of these: if a member acknowledges no writes, if a
member's events lack a restart, if a crash at the end is not reported as a failure, or if the short
leases do not run out once they are not renewed.
"""
import argparse
import filecmp
import os
import pathlib
import shutil
import signal
import sys
import tempfile
import time

import processes
import released
from agents import Agent
from failures import Failures
from fleet import ENGINES, REQUEST_ERRORS, SIZE, Fleet
from holders import Holders
from switch import Switch
from turns import Turns
from writes import Writes

# How long each mix of versions runs. The final crash must be reported sooner than this.
SOAK_SECONDS = 8.0


def say(text: str) -> None:
    print(f"== {text}", flush=True)


class Upgrade:
    def __init__(self, fleet: Fleet) -> None:
        self.problems: list[str] = []
        self._fleet, self._members = fleet, fleet.members
        self._failures = Failures(fleet, self.problems)
        self._writes = Writes(fleet.members, self.problems)
        self._holders = Holders(fleet.members, self.problems)
        self._switch = Switch(fleet, self.problems)
        self._turns = Turns(fleet.members, self.problems)

    def run(self, new: pathlib.Path) -> None:
        try:
            self._start()
            for member in self._members:
                self._replace(member, new)
                self._check_step(member)
            self._switch.check(7)
            self._turns.check_handover(self._members[0])
        finally:
            self._holders.stop()
            self._writes.stop()
        for member in self._members:
            self._writes.check_stored(member)
        self._holders.check_expiry(self._members[0])
        self._failures.check()
        victim = self._members[-1]
        say(f"killing {victim.name}, which must be reported")
        victim.process.end()
        self._failures.check_crash(victim, SOAK_SECONDS)

    def summary(self) -> str:
        return (f"{SIZE} members upgraded, leader killed in the switch, no false failure, "
                f"no drain or age lost, "
                f"{self._holders.summary()}, {self._writes.summary()}")

    def _start(self) -> None:
        """The leases come before the ageing, so that a snapshot has them."""
        self._fleet.start()
        self._holders.start()
        self._turns.take()
        self._writes.age()
        self._turns.record()
        self._writes.start()

    def _replace(self, member: Agent, new: pathlib.Path) -> None:
        """As docs/operations.md says: stop, install, start, wait until it is ready."""
        say(f"upgrading {member.name} ({member.request('GET', '/v1/status')['agreement']['role']})")
        self._failures.check()
        self._fleet.stop(member)
        self._writes.await_more(self._fleet.others(member))
        member.binary = new
        if member is self._members[-1]:
            self._switch.check(6)
            self._switch.start_last_and_kill_leader(member, self._failures)
        else:
            member.start()
        self._fleet.await_whole()

    def _check_step(self, upgraded: Agent) -> None:
        time.sleep(SOAK_SECONDS)
        self._writes.await_more(self._members)
        self._holders.await_renewals()
        self._failures.check_restart(upgraded)
        self._turns.check_holds(upgraded)
        for member in self._members:
            self._writes.check_history(member)
            self._turns.check(member)


def run_upgrade(engine: str, old: pathlib.Path, new: pathlib.Path) -> None:
    say(f"starting the old release with {engine}")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-upgrade-"))
    fleet = Fleet(engine, old, folder)
    upgrade = Upgrade(fleet)
    try:
        upgrade.run(new)
    except REQUEST_ERRORS as error:
        upgrade.problems.append(str(error))
    finally:
        fleet.end()
    if upgrade.problems:
        raise processes.GaveUp("\n  ".join([f"failed with {engine}; logs and data are in {folder}",
                                            *dict.fromkeys(upgrade.problems)]))
    shutil.rmtree(folder)
    say(f"passed with {engine}: {upgrade.summary()}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/upgrade_test", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--engine", choices=ENGINES, help="use only this log (default: both)")
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--commit", default=released.PREVIOUS_COMMIT,
                        help="the released commit to build (default: %(default)s)")
    source.add_argument("--old", metavar="PROGRAM", type=pathlib.Path,
                        help="a released rollcall, so that none is built")
    parser.add_argument("--new", metavar="PROGRAM", type=pathlib.Path,
                        default=released.ROOT / "build/dev/rollcall",
                        help="the rollcall to upgrade to (default: build/dev/rollcall)")
    parser.add_argument("--build-only", action="store_true",
                        help="only build the released commit, and print its program's path last")
    arguments = parser.parse_args()
    if arguments.build_only:
        print(arguments.old or released.build(arguments.commit))
        return
    for program in (arguments.old, arguments.new):
        if program and not (program.is_file() and os.access(program, os.X_OK)):
            parser.error(f"{program} is not a program; build it first")
    engines = [arguments.engine] if arguments.engine else ENGINES
    if "etcd" in engines and not shutil.which("etcd"):
        parser.error("etcd is not installed; install etcd-server, or give --engine raft")
    old = arguments.old or released.build(arguments.commit)
    if filecmp.cmp(old, arguments.new, shallow=False):
        parser.error("the old and the new program are the same")
    for engine in engines:
        run_upgrade(engine, old.resolve(), arguments.new.resolve())


if __name__ == "__main__":
    # So that the agents are killed too.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        main()
    except processes.GaveUp as problem:
        sys.exit(f"scripts/upgrade_test: {problem}")
