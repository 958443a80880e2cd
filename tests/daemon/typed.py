#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Types the lines of its input into a shell on a terminal, and prints what the terminal shows.

    typed.py SHELL [ARGUMENT...] < LINES

Each line is typed when the shell shows its prompt. A tab in it asks for completion.
"""
import os
import pty
import sys

PROMPT = b"ready> "
# Typed first, and so that what is typed is no prompt itself.
SET_PROMPT = b"PS1='ready''> '\r"


def read_more(terminal: int) -> bytes:
    """What is shown next; nothing when the shell has ended."""
    try:
        return os.read(terminal, 65536)
    except OSError:
        return b""


def main() -> int:
    lines = [*sys.stdin.read().splitlines(), "exit"]
    child, terminal = pty.fork()
    if child == 0:
        os.execvp(sys.argv[1], sys.argv[1:])
    shown = read_more(terminal)
    os.write(terminal, SET_PROMPT)
    for line in lines:
        begin = len(shown)
        while PROMPT not in shown[begin:]:
            more = read_more(terminal)
            if not more:
                break
            shown += more
        os.write(terminal, line.encode() + b"\r")
    while more := read_more(terminal):
        shown += more
    sys.stdout.buffer.write(shown)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


if __name__ == "__main__":
    sys.exit(main())
