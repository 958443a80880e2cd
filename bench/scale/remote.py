# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A client in a process of its own, whose methods a benchmark calls.

Each line of its input is a JSON list of a method and its arguments. It answers with a line of JSON.
"""
import json
import os
import pathlib
import select
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from typing import Any, Self

import processes

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Program:
    def __init__(self, words: Sequence[object], **variables: str) -> None:
        self._errors, self._method = tempfile.TemporaryFile(), ""
        self._popen = subprocess.Popen(
            [str(word) for word in words], bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=self._errors, env=os.environ | variables)
        self.id = self._popen.pid

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def kill(self) -> None:
        with self._popen:
            self._popen.kill()
        self._errors.close()

    def send(self, method: str, *arguments: object) -> None:
        assert self._popen.stdin
        self._method = method
        try:
            self._popen.stdin.write(json.dumps([method, *arguments]).encode() + b"\n")
        except BrokenPipeError:
            raise self._failure("had ended") from None

    def receive(self, patience: float = processes.PATIENCE_SECONDS) -> Any:
        assert self._popen.stdout
        answers = select.poll()
        answers.register(self._popen.stdout, select.POLLIN)
        if not answers.poll(patience * 1000):
            raise self._failure(f"gave no answer in {patience:.0f} s")
        if not (line := self._popen.stdout.readline()):
            raise self._failure("ended")
        return json.loads(line)

    def call(self, method: str, *arguments: object,
             patience: float = processes.PATIENCE_SECONDS) -> Any:
        self.send(method, *arguments)
        return self.receive(patience)

    def _failure(self, what: str) -> processes.GaveUp:
        self._errors.seek(0)
        tail = self._errors.read()[-1500:].decode(errors="replace")
        return processes.GaveUp(f"{self._method}: a client {what}\n{tail}")


def python(script: str, binary: pathlib.Path, token: str, *arguments: object) -> Program:
    """Runs a script below bench/, with the library that lies beside this rollcall."""
    return Program([sys.executable, "-B", ROOT / "bench" / script, *arguments],
                   PYTHONPATH=f"{ROOT}/python:{ROOT}/bench/scale:{ROOT}/tests/support",
                   ROLLCALL_TOKEN=token,
                   ROLLCALL_LIBRARY=str(binary.with_name("librollcall.so.1")))


def call_all(programs: Sequence[Program], method: str, *arguments: object,
             patience: float = processes.PATIENCE_SECONDS) -> list[Any]:
    """In all of them at once."""
    for program in programs:
        program.send(method, *arguments)
    return [program.receive(patience) for program in programs]


def serve(client: object) -> None:
    """The client's side. An exception ends the process at once, whatever its threads wait for."""
    try:
        for method, *arguments in map(json.loads, sys.stdin):
            print(json.dumps(getattr(client, method)(*arguments)), flush=True)
    except Exception as error:
        sys.excepthook(type(error), error, error.__traceback__)
        os._exit(1)
    os._exit(0)
