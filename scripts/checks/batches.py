#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""No source has a constant of its own with the name of one in a header that its room sees.

Sources are compiled in batches, where the constant of one would silently take the place of the
header's in the next. (Of other names the compiler tells.)
"""
import collections
import pathlib
import re
import sys
from collections.abc import Iterable

import layers
import tree

# What clang-format leaves at the beginning of a line stands in a namespace, and not in a class.
CONSTANT = re.compile(r"^(?:inline |static )*const(?:expr|init)? [^()=;]*?\b(\w+) *(?:=|\{)")
# Every room sees these.
EVERYWHERE = {"base", "rollcall"}


def constants(text: str) -> dict[str, int]:
    """Names, with their lines."""
    lines = enumerate(text.splitlines(), 1)
    return {match[1]: number for number, line in lines if (match := CONSTANT.match(line))}


def problems(sources: Iterable[tuple[pathlib.PurePath, str]]) -> list[str]:
    """For paths with their texts."""
    in_headers: dict[str | None, dict[str, pathlib.PurePath]] = collections.defaultdict(dict)
    own = []
    for path, text in sources:
        if path.suffix == ".hpp":
            in_headers[layers.room_of(path)].update(dict.fromkeys(constants(text), path))
        else:
            own += [(path, name, line) for name, line in constants(text).items()]
    found = []
    for path, name, line in own:
        for room in {layers.room_of(path), *EVERYWHERE}:
            if header := in_headers[room].get(name):
                found.append(f"{path}:{line}: {header} has a constant {name} too; rename this one")
    return found


if __name__ == "__main__":
    FILES = [path for path in tree.files(".hpp", ".cpp") if path.parts[0] in ("src", "include")]
    sys.exit(tree.report(problems((path, (tree.ROOT / path).read_text()) for path in FILES),
                         "constants that would take the place of a header's"))
