# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The cgroup in which the systemd of each machine gets its own."""
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Callable

import isolated

VARIABLE = "ROLLCALL_MACHINES_CGROUP"
# Also in tests/debian_package/package_test.cpp.
CANNOT_BOOT = 77


def path() -> pathlib.Path:
    return pathlib.Path(os.environ[VARIABLE])


def create() -> str:
    """Below that of this process, whose limits then still apply."""
    mounts = subprocess.run(["findmnt", "-nlt", "cgroup2", "-o", "TARGET"], check=False,
                            capture_output=True, text=True).stdout.splitlines()
    if not mounts:
        raise OSError("none is mounted")
    own = pathlib.Path("/proc/self/cgroup").read_text().partition("0::")[2].splitlines()[0]
    return tempfile.mkdtemp(prefix="rollcall-machines-", dir=mounts[0] + own)


def run_isolated(work: Callable[[pathlib.Path], None]) -> int:
    """As isolated.run(), with a cgroup that is removed afterwards."""
    if isolated.INSIDE in os.environ:
        return isolated.run(work)
    try:
        os.environ[VARIABLE] = create()
    except OSError as error:
        print(f"systemd cannot boot here, it needs a writable cgroup2: {error}", file=sys.stderr)
        return CANNOT_BOOT
    try:
        return isolated.run(work)
    finally:
        for folder, _, _ in os.walk(path(), topdown=False):
            os.rmdir(folder)
