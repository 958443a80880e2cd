# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Builds the program of a release from the git history."""
import os
import pathlib
import subprocess

import processes

ROOT = pathlib.Path(__file__).resolve().parents[2]
PREVIOUS_COMMIT = "60cb6325"


def run(*command: str | pathlib.Path, stdin: bytes = b"") -> bytes:
    done = subprocess.run(command, input=stdin, capture_output=True, check=False)
    if done.returncode != 0:
        output = (done.stdout + done.stderr).decode(errors="replace")
        raise processes.GaveUp(f"{' '.join(map(str, command))} failed:\n{output[-4000:]}")
    return done.stdout


def build(commit: str) -> pathlib.Path:
    """Builds that commit's rollcall without optimisation, unless an earlier run has done so."""
    name = run("git", "-C", ROOT, "rev-parse", "--short=7", "--verify", f"{commit}^{{commit}}")
    folder = ROOT / "build/upgrade" / name.decode().strip()
    source, built = folder / "source", folder / "build"
    if not (built / "rollcall").exists():
        print(f"== building {commit} in {folder}", flush=True)
        source.mkdir(parents=True, exist_ok=True)
        run("tar", "-x", "-C", source, stdin=run("git", "-C", ROOT, "archive", commit))
        run("cmake", "--fresh", "-S", source, "-B", built, "-G", "Ninja",
            f"-DCMAKE_CXX_COMPILER={os.environ.get('CXX') or 'g++'}", "-DCMAKE_BUILD_TYPE=Debug",
            "-DCMAKE_CXX_FLAGS_DEBUG=-O0", "-DROLLCALL_TESTS=OFF", "-DROLLCALL_EXAMPLES=OFF",
            "-DROLLCALL_WERROR=OFF")
        jobs = os.environ.get("ROLLCALL_JOBS") or str(os.cpu_count() or 1)
        run("cmake", "--build", built, "-j", jobs, "--target", "rollcall")
    return built / "rollcall"
