# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Three machines of namespaces, on a network of their own, and shells on them.

The program that imports this is the first process of a process namespace, so all that it starts
ends with it.
"""
import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import select
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from typing import Any

# Also in machine_init.
NAMES = {f"db{i}": f"10.0.0.{i}" for i in range(1, 21)}
PAGE_MACHINES = 3
HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
NEW_NETWORK = 0x40000000
ENVIRONMENT = {"HOME": "/root", "USER": "root", "LANG": "C.UTF-8", "TERM": "xterm",
               "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
# Stops the page's commands at the first that fails, and remembers its line.
ON_ERROR = ("trap 'manual_code=$?; if [[ ${BASH_SOURCE[0]} == /run/manual/* ]]; "
            "then manual_line=$LINENO; return $manual_code; fi' ERR")


def run(*command: str) -> None:
    subprocess.run(command, check=True, stdin=subprocess.DEVNULL)


def change_version(program: pathlib.Path, version: str) -> None:
    """Edits this copy of rollcall so that it claims another version, of the same length."""
    def claimed() -> bytes:
        return subprocess.check_output([program, "--version"]).split()[1]

    program.write_bytes(program.read_bytes().replace(claimed() + b"\0", version.encode() + b"\0"))
    if claimed() != version.encode():
        raise SystemExit(f"cannot change the version in {program}")


@contextlib.contextmanager
def network_of(pid: int) -> Iterator[None]:
    """What this thread connects meanwhile, it connects from there."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as home, open(f"/proc/{pid}/ns/net") as there:
        if libc.setns(there.fileno(), NEW_NETWORK) != 0:
            raise OSError(ctypes.get_errno(), "setns")
        try:
            yield
        finally:
            libc.setns(home.fileno(), NEW_NETWORK)


class Outcome:
    """What became of a command by now; its shell writes that into a folder."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder

    @property
    def code(self) -> int | None:
        """None while it runs, and when it has ended its shell."""
        return self._ending()[0]

    @property
    def line(self) -> int:
        """Of the page, where it failed; 0 if that is not known."""
        return self._ending()[1] or 0

    @property
    def output(self) -> str:
        return (self.folder / "output").read_text(errors="replace")

    def _ending(self) -> tuple[int | None, int | None]:
        file = self.folder / "code"
        if not file.exists():
            return None, None
        code, line = file.read_text().split()
        return int(code), int(line)


class Machine:
    """A host with its own network, processes and files.

    The command makes its files, in namespaces of its own, then says "up" and stays.
    """

    def __init__(self, name: str, own: pathlib.Path, command: list[str]) -> None:
        self.name = name
        self.own = own
        self.shell: Shell | None = None
        self.holder = subprocess.Popen(
            ["unshare", "--net", "--uts", "--pid", "--mount", "--fork", "--kill-child",
             "--mount-proc", *command],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)

    def connect(self) -> None:
        """Waits until it is there, and plugs it in."""
        assert self.holder.stdout
        if self.holder.stdout.readline() != "up\n":
            raise RuntimeError(f"{self.name} does not boot")
        children = pathlib.Path(f"/proc/{self.holder.pid}/task/{self.holder.pid}/children")
        self.pid = int(children.read_text())
        run("ip", "link", "add", self.name, "type", "veth", "peer", "name", "eth0", "netns",
            str(self.pid))
        run("ip", "link", "set", self.name, "master", "lan", "up")
        with network_of(self.pid):
            run("ip", "address", "add", NAMES[self.name] + "/24", "dev", "eth0")
            run("ip", "link", "set", "eth0", "up")

    def end(self) -> None:
        os.kill(self.pid, signal.SIGKILL)
        self.holder.wait()
        subprocess.run(["ip", "link", "delete", self.name], check=False, capture_output=True)

    def enter(self, *command: str) -> list[str]:
        """The command line that runs a command there."""
        return ["nsenter", "--target", str(self.pid), "--net", "--uts", "--pid", "--mount",
                "--wdns=/root", "env", "-i", *(f"{key}={value}" for key, value in
                                               ENVIRONMENT.items()), *command]

    def files(self, path: str) -> pathlib.Path:
        return pathlib.Path(f"/proc/{self.pid}/root{path}")

    def log(self) -> str:
        """Of its agent."""
        file = self.files("/var/log/rollcall.log")
        return file.read_text(errors="replace") if file.exists() else ""

    def runs_agent(self) -> bool:
        space = os.readlink(f"/proc/{self.pid}/ns/pid")
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                words = (process / "cmdline").read_bytes().split(b"\0")
                if (words[0].endswith(b"rollcall") and b"agent" in words
                        and os.readlink(process / "ns/pid") == space):
                    return True
        return False

    def is_plugged_in(self) -> bool:
        told = subprocess.run(["ip", "link", "show", self.name], check=True, capture_output=True)
        return b"state UP" in told.stdout

    def ask(self, path: str) -> tuple[int, dict[str, Any]]:
        """What the agent answers its operator at the usual address; code 0 if it does not."""
        token = self.files("/etc/rollcall/operator.token")
        headers = {"Authorization": f"Bearer {token.read_text().strip()}"} if token.exists() else {}
        client = http.client.HTTPConnection("127.0.0.1", 7480, timeout=5)
        try:
            with network_of(self.pid):
                client.connect()
            client.request("GET", path, headers=headers)
            answer = client.getresponse()
            body = json.loads(answer.read())
            return answer.status, body if isinstance(body, dict) else {}
        except (OSError, http.client.HTTPException, ValueError):
            return 0, {}
        finally:
            client.close()

    def type(self, *arguments: object, **options: object) -> Outcome:
        if self.shell is None:
            self.shell = Shell(self)
        return self.shell.type(*arguments, **options)  # type: ignore[arg-type]


class Shell:
    """A login shell in which one thing is typed after the other."""

    def __init__(self, machine: Machine) -> None:
        self.place = machine.own / "run/manual"
        self.count = 0
        self.process = subprocess.Popen(machine.enter("bash", "--login"), text=True, bufsize=1,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL)
        self.say("set -m")

    def say(self, text: str) -> None:
        assert self.process.stdin
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.write(text + "\n")

    def type(self, text: str, page: str, line: int, seconds: float,
             background: bool = False) -> Outcome:
        """Runs this text, which is in this line of the page.

        In the background, it waits until the command has printed something.
        """
        self.count += 1
        folder = self.place / str(self.count)
        folder.mkdir()
        # Errors of the shell name the page and the line.
        (folder / page).write_text("\n" * (line - 1) + text + "\n")
        (folder / "output").touch()
        inside = f"/run/manual/{folder.name}"
        run_it = f"{ON_ERROR}; . {inside}/{page}"
        done = f'echo "$? ${{manual_line:-0}}" >{inside}/new; mv {inside}/new {inside}/code'
        if background:
            self.say(f"( manual_line=; {run_it}; {done} ) </dev/null >{inside}/output 2>&1 &")
        else:
            self.say(f"manual_line=; {run_it} </dev/null >{inside}/output 2>&1; {done}; echo")
        return self.wait(Outcome(folder), seconds, background)

    def wait(self, outcome: Outcome, seconds: float, background: bool) -> Outcome:
        assert self.process.stdout
        until = time.monotonic() + seconds
        while outcome.code is None and not (background and outcome.output):
            left = until - time.monotonic()
            if left <= 0 or self.process.poll() is not None:
                break
            # A foreground command's end is told at once.
            if select.select([self.process.stdout], [], [], min(left, 0.05))[0]:
                self.process.stdout.readline()
        return outcome


class Lan:
    """All of them, and the network between them."""

    def __init__(self, place: pathlib.Path, count: int = PAGE_MACHINES) -> None:
        self.place = place
        self.count = count
        run("mount", "-t", "tmpfs", "-o", "mode=755", "manual", str(place))
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "lan", "type", "bridge")
        run("ip", "link", "set", "lan", "up")
        self.all: dict[str, Machine] = {}
        self.generation = 0

    def make(self, name: str, own: pathlib.Path) -> Machine:
        """A new machine, whose files are in this folder."""
        raise NotImplementedError

    def replace(self) -> None:
        """New machines, on which nothing runs."""
        for machine in self.all.values():
            machine.end()
        self.generation += 1
        self.all = {name: self.make(name, self.place / f"{name}.{self.generation}")
                    for name in list(NAMES)[:self.count]}
        for machine in self.all.values():
            machine.connect()


class Machines(Lan):
    """Machines with the programs of this one, and a rollcall to try."""

    def __init__(self, place: pathlib.Path, program: pathlib.Path,
                 count: int = PAGE_MACHINES) -> None:
        super().__init__(place, count)
        self.programs = place / "bin"
        self.programs.mkdir()
        for name in ("rollcall", "rollcall-lab"):
            file = program.with_name(program.name + name.removeprefix("rollcall"))
            if file.exists():
                (self.programs / name).touch()
                run("mount", "--bind", str(file), str(self.programs / name))
        shutil.copy(HERE / "systemctl", self.programs)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", str(place / "ssh_key"))

    def make(self, name: str, own: pathlib.Path) -> Machine:
        return Machine(name, own, [str(HERE / "machine_init"), name, str(own), str(self.programs),
                                   str(SOURCE)])
