# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The platform tag that a library has earned (PEP 600)."""

import os
import pathlib
import re
import subprocess
import sys

# What a manylinux wheel may take from the system, as far as rollcall has a use for it.
SYSTEM_LIBRARY = re.compile(r"ld-linux.*|lib(c|dl|gcc_s|m|pthread|resolv|rt)\.so\.\d")
OLDEST_GLIBC = (2, 17)
# The first glibc that reads packed relocations.
PACKED_RELOCATIONS_GLIBC = (2, 36)


def tag(library: pathlib.Path) -> str:
    """Names the newest glibc that a symbol needs. Exits if the library needs more than glibc."""
    headers = subprocess.check_output(["objdump", "-p", library], text=True,
                                      env=os.environ | {"LC_ALL": "C"})
    others = [name for name in re.findall(r"^ +NEEDED +(\S+)", headers, re.MULTILINE)
              if not SYSTEM_LIBRARY.fullmatch(name)]
    if others:
        sys.exit(f"no manylinux wheel: the library needs {', '.join(others)}; "
                 "take wheel/librollcall.so.1 of the release build")
    versions = [(int(major), int(minor))
                for major, minor in re.findall(r"\bGLIBC_(\d+)\.(\d+)", headers)]
    if "GLIBC_ABI_DT_RELR" in headers:
        versions.append(PACKED_RELOCATIONS_GLIBC)
    major, minor = max([OLDEST_GLIBC, *versions])
    return f"manylinux_{major}_{minor}_{os.uname().machine}"
