# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Containers of this machine's podman, in namespaces of their own, so that nothing is left behind.

The program that imports this is the first process of a process namespace (run.py).
"""
import json
import os
import pathlib
import shutil
import subprocess
import time
from collections.abc import Callable
from typing import Any

SOURCE = pathlib.Path(__file__).resolve().parents[2]
PATIENCE_SECONDS = 90
# What the image's system has beside the program's libraries: a shell, and what the Dockerfile and
# the compose files run.
TOOLS = ["/bin/sh", "/bin/bash", "/bin/cat", "/bin/sleep", "/bin/grep", "/usr/bin/install"]
# Loaded when it is needed, so ldd does not know it.
LOADED_LATER = ["libssl.so.3", "libcrypto.so.3"]
ENGINE = """\
[containers]
default_ulimits = ["nofile=20000:20000", "nproc=20000:20000"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
"""


class Failed(Exception):
    """A check does not hold."""


def run(*command: str, cwd: pathlib.Path | None = None) -> str:
    """Its output. A command that fails ends the check."""
    done = subprocess.run(command, cwd=cwd, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"{' '.join(command)}: ended with {done.returncode}\n{done.stdout}"
                     f"{done.stderr}")
    return done.stdout


def expect(condition: bool, what: str) -> None:
    if not condition:
        raise Failed(what)


def eventually(what: str, condition: Callable[[], Any], seconds: float = PATIENCE_SECONDS) -> None:
    """Looks again and again until it holds."""
    end = time.monotonic() + seconds
    while True:
        try:
            if condition():
                return
            seen = ""
        except Failed as error:
            seen = f": {error}"
        if time.monotonic() > end:
            raise Failed(f"{what}: not within {seconds} s{seen}")
        time.sleep(0.2)


def copy_into(root: pathlib.Path, file: str) -> None:
    target = root / file.lstrip("/")
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(file, target)


def copy_libraries(root: pathlib.Path, program: str) -> None:
    """Copies the loader's cache too, because a GCC outside /usr has its libraries found by that."""
    words = subprocess.run(["ldd", program], check=True, capture_output=True, text=True).stdout
    for file in ["/etc/ld.so.cache", *(word for word in words.split() if word.startswith("/"))]:
        copy_into(root, file)


class Engine:
    """podman, with its images and containers in a directory that is removed at the end."""

    def __init__(self, place: pathlib.Path) -> None:
        self.place = place
        # An overlay cannot lie on another one.
        kind = run("stat", "--file-system", "--format=%T", str(place)).strip()
        driver = "vfs" if kind == "overlayfs" else "overlay"
        (place / "containers.conf").write_text(ENGINE)
        (place / "storage.conf").write_text(
            f'[storage]\ndriver = "{driver}"\ngraphroot = "{place}/graph"\n'
            f'runroot = "/run/containers"\n')
        os.environ["CONTAINERS_CONF"] = str(place / "containers.conf")
        os.environ["CONTAINERS_STORAGE_CONF"] = str(place / "storage.conf")

    def build(self, program: pathlib.Path) -> None:
        """The image `rollcall`: the Dockerfile's last stage, on this machine's own libraries."""
        system, built = self.place / "system", self.place / "program"
        for tool in TOOLS:
            copy_into(system, tool)
        for name in [*TOOLS, str(program)]:
            copy_libraries(system, name)
        later = run("ldconfig", "-p")
        for line in later.splitlines():
            if any(f"{name} (" in line for name in LOADED_LATER) and "x86-64" in line:
                copy_into(system, line.split()[-1])
        for directory in ("var/lib", "tmp", "etc"):
            (system / directory).mkdir(parents=True, exist_ok=True)
        (built / "out").mkdir(parents=True)
        run("strip", "-o", str(built / "out/rollcall"), str(program))
        for name, root in (("system", system), ("program", built)):
            archive = f"{self.place}/{name}.tar"
            run("tar", "--create", "--file", archive, "--directory", str(root), ".")
            run("podman", "import", archive, f"localhost/{name}")
        run("podman", "build", "--isolation=chroot", "--pull=never", "--format=docker",
            "--build-context=system=container-image://localhost/system",
            "--build-context=program=container-image://localhost/program",
            "--tag=rollcall", "--file=deploy/docker/Dockerfile", ".", cwd=SOURCE)

    def end(self) -> None:
        """Removes the containers, whose control groups would stay."""
        subprocess.run(["podman", "rm", "--all", "--force", "--time=0"], check=False,
                       capture_output=True)


class Project:
    """What one compose file starts. Its containers are called after its directory."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory

    def compose(self, *words: str) -> str:
        return run("podman-compose", *words, cwd=self.directory)

    def container(self, service: str) -> str:
        return f"{self.directory.name}_{service}_1"

    def rollcall(self, service: str, *words: str) -> str:
        """What the command prints in the service's container."""
        return run("podman", "exec", self.container(service), "rollcall", *words)

    def json(self, service: str, *words: str) -> Any:
        return json.loads(self.rollcall(service, *words, "--json"))

    def states(self, service: str) -> dict[str, str]:
        """Of each member, as this one lists them."""
        members = self.json(service, "members")["members"]
        return {member["name"]: member["state"] for member in members}

    def log(self, service: str) -> str:
        done = subprocess.run(["podman", "logs", self.container(service)], check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.stdout

    def exit_code(self, service: str) -> int | None:
        """None while it runs."""
        state = json.loads(run("podman", "inspect", self.container(service)))[0]["State"]
        return None if state["Running"] or state["Status"] == "created" else state["ExitCode"]
