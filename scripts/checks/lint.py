#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What shellcheck says about the shell scripts, and flake8 and mypy about the Python sources.

Their settings are in .shellcheckrc and setup.cfg. Tests need no type annotations.
"""
import itertools
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

import tree

TOOLS = ("shellcheck", "flake8", "mypy")
SUFFIXES = {".sh": "shell", ".py": "python"}
# Files without a suffix say it in their first line, or, if they are only sourced, in their head.
MARKS = [
    (re.compile(rb"#!.*\b(ba|da)?sh\b|(#.*\n)*# shellcheck shell="), "shell"),
    (re.compile(rb"#!.*\bpython3?\b"), "python"),
]
HEAD_BYTES = 2000


def language_of(path: pathlib.Path) -> str | None:
    """"shell" or "python"; None for everything else."""
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        head = file.read(HEAD_BYTES)
    return next((language for mark, language in MARKS if mark.match(head)), None)


def commands(root: pathlib.Path) -> Iterator[list[str]]:
    scripts: dict[str | None, list[pathlib.Path]] = {"shell": [], "python": [], None: []}
    for path in tree.files(root=root):
        scripts[language_of(root / path)].append(path)
    if scripts["shell"]:
        yield ["shellcheck", "--format=gcc", *map(str, scripts["shell"])]
    if scripts["python"]:
        yield ["flake8", *map(str, scripts["python"])]
    # Two folders may each have a module of the same name, which one run of mypy refuses.
    typed = [path for path in scripts["python"] if not path.name.endswith("_test.py")]
    typed.sort(key=lambda path: path.parent)
    for _, paths in itertools.groupby(typed, lambda path: path.parent):
        yield ["mypy", "--no-error-summary", *map(str, paths)]


def check(root: pathlib.Path = tree.ROOT) -> list[str]:
    problems = [f"{tool} is not installed; run scripts/setup --ci"
                for tool in TOOLS if not shutil.which(tool)]
    if problems:
        return problems
    for command in commands(root):
        done = subprocess.run(command, cwd=root, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        if done.returncode != 0:
            problems += done.stdout.splitlines() or [f"{command[0]} ended with {done.returncode}"]
    return problems


if __name__ == "__main__":
    sys.exit(tree.report(check(), "complaints about scripts"))
