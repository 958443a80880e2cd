# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Child processes, which can outlive the holder of a lease."""

import contextlib
import ctypes
import functools
import os
import re
import subprocess
import sys
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import IO, Any, Concatenate, Generic, ParamSpec, TypeVar

from ._arguments import Duration, Path, seconds
from ._library import Owned, call, quick

Command = Path | bytes | Sequence[Path | bytes]
File = int | IO[Any] | None
P = ParamSpec("P")
T = TypeVar("T")


def _run(self: Any, /, args: Command, *, input: str | bytes | None = None, stdin: File = None,
         stdout: File = None, stderr: File = None, capture_output: bool = False,
         timeout: Duration | None = None, check: bool = False, shell: bool = False,
         cwd: Path | None = None, env: Mapping[str, str] | None = None, text: bool | None = None,
         encoding: str | None = None, errors: str | None = None, executable: Path | None = None,
         close_fds: bool = True, pass_fds: Collection[int] = (), start_new_session: bool = False,
         user: str | int | None = None, group: str | int | None = None, umask: int = -1) -> None:
    """What type checkers know of Lease.run(). It passes any other keyword on to Popen."""


class _Signature(Generic[P]):
    def __init__(self, model: Callable[Concatenate[Any, P], None]) -> None:
        """A decorator that gives a method the parameters of the model."""

    def __call__(self, method: Callable[..., T]) -> Callable[Concatenate[Any, P], T]:
        return method


with_run_keywords = _Signature(_run)


def _is_resource_tracker(args: Any) -> bool:
    """It runs none of the program's code. src/client/lease/children.cpp knows the same command."""
    code = r"from multiprocessing\.resource_tracker import main;main\(\d+\)"
    return (isinstance(args, list) and args[-2:-1] == ["-c"] and isinstance(args[-1], str)
            and re.fullmatch(code, args[-1]) is not None)


@functools.cache
def report_children() -> None:
    """From now on, tells the library before a child starts. It sees only fork() by itself."""
    note = quick.rollcall_note_child_process

    def on_audit(event: str, _: object) -> None:
        if event in {"subprocess.Popen", "os.system", "os.posix_spawn"}:
            note()

    sys.addaudithook(on_audit)

    # multiprocessing calls this directly, without an audit event.
    module: Any = __import__("_posixsubprocess")
    fork_exec = module.fork_exec

    @functools.wraps(fork_exec)
    def noted_fork_exec(args: object, *others: object) -> object:
        if not _is_resource_tracker(args):
            note()
        return fork_exec(args, *others)

    module.fork_exec = noted_fork_exec


class Job:
    """subprocess.run() in two steps. The process that Popen knows is the program's guard."""

    def __init__(self, candidate: Owned | None, variables: dict[str, str], args: Command, /, *,
                 input: str | bytes | None = None, capture_output: bool = False,
                 timeout: Duration | None = None, check: bool = False,
                 env: Mapping[str, str] | None = None, pass_fds: Collection[int] = (),
                 preexec_fn: Callable[[], object] | None = None, **options: Any) -> None:
        self._input, self._check = input, check
        self._timeout = None if timeout is None else seconds("timeout", timeout)
        for stream, keyword, is_piped in [("stdin", "input", input is not None),
                                          ("stdout", "capture_output", capture_output),
                                          ("stderr", "capture_output", capture_output)]:
            if is_piped and options.get(stream) is not None:
                raise ValueError(f"give either {stream} or {keyword}")
            if is_piped:
                options[stream] = subprocess.PIPE
        self._guard = Owned(quick.rollcall_guard_free, quick.rollcall_guard_create, candidate)

        def in_child() -> None:
            quick.rollcall_guard_enter(self._guard)
            if preexec_fn:
                preexec_fn()

        try:
            if options.get("close_fds", True):
                pass_fds = [*pass_fds, quick.rollcall_guard_fd(self._guard)]
            self._process = subprocess.Popen(
                args, env={**(os.environ if env is None else env), **variables},
                pass_fds=pass_fds, preexec_fn=in_child, **options)
        except BaseException:
            self._guard.free()
            raise

    def stop(self) -> None:
        quick.rollcall_guard_stop(self._guard)

    def wait(self) -> "subprocess.CompletedProcess[Any]":
        """Raises NotAllowed if the guard stopped the program."""
        status = ctypes.c_int()
        finish = functools.partial(
            call, quick.rollcall_guard_finish, self._guard, ctypes.byref(status))
        with self._process as process:
            try:
                output = process.communicate(self._input, self._timeout)
            except BaseException:
                self.stop()
                process.wait()
                with contextlib.suppress(Exception):
                    finish()
                raise
        finish()
        result: subprocess.CompletedProcess[Any] = subprocess.CompletedProcess(
            process.args, os.waitstatus_to_exitcode(status.value), *output)
        if self._check:
            result.check_returncode()
        return result
