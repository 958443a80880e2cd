# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Builds the wheel, with librollcall.so.1 inside (PEP 517).

pip's --config-settings: library=FILE takes a library that is built already; cxxflags=FLAGS replaces
the flags of the release build. Such a wheel is for this system only. scripts/package adds
notices=FILE, and manylinux=true for a library that carries all that it needs.
"""

import base64
import hashlib
import io
import os
import pathlib
import re
import subprocess
import sys
import sysconfig
import tarfile
import tempfile
import zipfile
from typing import NoReturn

import manylinux

ROOT = pathlib.Path(__file__).resolve().parents[2]
VERSION = re.findall(r"set\(PROJECT_VERSION (\S+)\)", (ROOT / "CMakeLists.txt").read_text())[0]
# Python 3.10 has no tomllib.
PROJECT = dict(re.findall(r'^([a-z-]+) = (?:{text = )?"(.*)"',
                          (ROOT / "pyproject.toml").read_text(), re.MULTILINE))
NAME = f"{PROJECT['name'].replace('-', '_')}-{VERSION}"
LIBRARY = "librollcall.so.1"
SOURCES = ("CMakeLists.txt", "LICENSE", "cmake", "include", "pyproject.toml", "python",
           "scripts/packages.txt", "src")
BYTES_PER_COMPILER = 3 << 30
Settings = dict[str, str] | None


def _metadata() -> bytes:
    return (f"Metadata-Version: 2.2\nName: {PROJECT['name']}\nVersion: {VERSION}\n"
            f"Summary: {PROJECT['description']}\nLicense: {PROJECT['license']}\n"
            f"Requires-Python: {PROJECT['requires-python']}\n").encode()


def _compile(build: pathlib.Path, flags: str) -> pathlib.Path:
    off = ("PROGRAMS", "TESTS", "EXAMPLES", "INSTALL", "WERROR", "PCH")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    jobs = max(1, min(len(os.sched_getaffinity(0)), memory // BYTES_PER_COMPILER))
    try:
        subprocess.run(["cmake", "-S", str(ROOT), "-B", str(build), "-GNinja",
                        "-DCMAKE_BUILD_TYPE=Release", f"-DCMAKE_CXX_FLAGS_RELEASE={flags}",
                        *(f"-DROLLCALL_{name}=OFF" for name in off)], check=True)
        subprocess.run(["cmake", "--build", build, "-t", "rollcall_shared", f"-j{jobs}"],
                       check=True)
    except (OSError, subprocess.CalledProcessError):
        sys.exit(f"cannot build {LIBRARY}; it needs the Debian packages under [build] in "
                 "scripts/packages.txt")
    return build / LIBRARY


def _library(settings: dict[str, str]) -> tuple[bytes, str]:
    """With its platform tag."""
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        build = (ROOT if os.access(ROOT, os.W_OK) else work) / "build/wheel"
        built = settings.get("library") or _compile(build, settings.get("cxxflags", "-O2 -DNDEBUG"))
        subprocess.run(["strip", "-o", work / LIBRARY, built], check=True)
        platform = sysconfig.get_platform().replace("-", "_")
        if settings.get("manylinux") == "true":
            platform = manylinux.tag(work / LIBRARY)
        return (work / LIBRARY).read_bytes(), platform


def _record(path: str, data: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
    return f"{path},sha256={digest},{len(data)}\n"


def prepare_metadata_for_build_wheel(metadata_directory: str,
                                     config_settings: Settings = None) -> str:
    info = pathlib.Path(metadata_directory, f"{NAME}.dist-info")
    info.mkdir()
    (info / "METADATA").write_bytes(_metadata())
    return info.name


def build_wheel(wheel_directory: str, config_settings: Settings = None,
                metadata_directory: str | None = None) -> str:
    settings = config_settings or {}
    library, platform = _library(settings)
    tag = f"py3-none-{platform}"
    info = f"{NAME}.dist-info"
    files = {f"rollcall/{path.name}": path.read_bytes()
             for path in sorted((ROOT / "python/rollcall").iterdir()) if path.is_file()}
    files[f"rollcall/{LIBRARY}"] = library
    files[f"{info}/LICENSE"] = (ROOT / "LICENSE").read_bytes()
    if "notices" in settings:
        files[f"{info}/NOTICES"] = pathlib.Path(settings["notices"]).read_bytes()
    files[f"{info}/METADATA"] = _metadata()
    files[f"{info}/WHEEL"] = (
        f"Wheel-Version: 1.0\nGenerator: rollcall\nRoot-Is-Purelib: false\nTag: {tag}\n".encode())
    records = "".join(_record(path, data) for path, data in files.items())
    files[f"{info}/RECORD"] = f"{records}{info}/RECORD,,\n".encode()
    wheel = pathlib.Path(wheel_directory, f"{NAME}-{tag}.whl")
    with zipfile.ZipFile(wheel, "w") as archive:
        for path, data in files.items():
            entry = zipfile.ZipInfo(path)
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return wheel.name


def build_editable(wheel_directory: str, config_settings: Settings = None,
                   metadata_directory: str | None = None) -> NoReturn:
    """Without this hook, pip would let setuptools guess, and link the C++ sources."""
    sys.exit("rollcall has no editable installation; build it, and set "
             f"PYTHONPATH={ROOT}/python and ROLLCALL_LIBRARY={ROOT}/build/dev/{LIBRARY}")


def build_sdist(sdist_directory: str, config_settings: Settings = None) -> str:
    sdist = pathlib.Path(sdist_directory, f"{NAME}.tar.gz")
    with tarfile.open(sdist, "w:gz") as archive:
        for path in SOURCES:
            archive.add(ROOT / path, f"{NAME}/{path}",
                        filter=lambda entry: None if "__pycache__" in entry.name else entry)
        info = tarfile.TarInfo(f"{NAME}/PKG-INFO")
        info.size = len(_metadata())
        archive.addfile(info, io.BytesIO(_metadata()))
    return sdist.name


if __name__ == "__main__":  # for scripts/package: DIRECTORY SETTING=VALUE…
    build_wheel(sys.argv[1], dict(setting.split("=", 1) for setting in sys.argv[2:]))
