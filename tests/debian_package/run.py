#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Installs, upgrades, removes and purges the Debian packages under a running cluster of three.

The folder has them as scripts/package writes them. The upgrade is to the same program, in a package
of a higher version. The machines are namespaces with a small Debian each (root.py), which boots
systemd.
"""
import argparse
import pathlib
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "manual"))
import cgroup  # noqa: E402
import debian  # noqa: E402
import life  # noqa: E402
import typist  # noqa: E402
import unit  # noqa: E402

STEPS = [life.install, life.begin, life.simulate, life.change_the_key, life.upgrade,
         life.upgrade_all_at_once, life.upgrade_with_a_configuration_that_is_refused,
         life.start_with_files_of_root, life.remove, life.purge, life.skip_a_release]
UNIT_STEPS = [life.install, life.begin, unit.find_the_token, unit.keep_the_token_from_others,
              unit.reload_a_bad_file, unit.run_a_handler, unit.choose_the_signal,
              unit.start_with_an_unreadable_key, unit.stop_a_job_before_its_agent]


def inside(options: argparse.Namespace, place: pathlib.Path) -> None:
    """In network, process and mount namespaces of its own, as their first process."""
    machines = debian.DebianMachines(place, options.folder)
    if options.page:
        typed = typist.Reader(machines, options.page, options.verbose).read()
        print(f"{options.page}: {typed} commands are right")
        return
    machines.replace()
    if options.shell:
        subprocess.run(machines.all[options.shell].enter("bash", "--login"), check=False)
        return
    for step in UNIT_STEPS if options.unit else STEPS:
        started = time.monotonic()
        try:
            step(machines)
        except life.Wrong as error:
            sys.exit(f"{step.__name__}: {error}\n{life.logs(machines)}")
        print(f"{step.__name__.replace('_', ' ')}: {time.monotonic() - started:.1f} s", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--shell", metavar="MACHINE", choices=["db1", "db2", "db3"], default="",
                        help="only open a shell there")
    parser.add_argument("--page", help="type the commands of this page of the manual instead")
    parser.add_argument("--unit", action="store_true", help="run the steps of unit.py instead")
    parser.add_argument("--verbose", action="store_true", help="show what each command prints")
    options = parser.parse_args()
    return cgroup.run_isolated(lambda place: inside(options, place))


if __name__ == "__main__":
    sys.exit(main())
