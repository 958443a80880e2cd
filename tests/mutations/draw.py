# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Draws mechanical one-line mistakes, and writes each into its source behind a switch."""
import hashlib
import pathlib
import re
from collections.abc import Iterator
from typing import NamedTuple

# The sources of each area, as patterns below src/.
AREAS = {
    "lease": [
        "embedded/lease_server/*.cpp", "client/election/candidacy.cpp",
        "client/election/dispatcher.cpp", "client/election/election.cpp",
        "client/lease/scheduler.cpp", "client/lease/seat.cpp",
        "protocol/registry/lease_keeper.cpp", "protocol/consensus/coordinator/evictions.cpp",
        "protocol/consensus/coordinator/heartbeats.cpp",
        "protocol/consensus/coordinator/lease_notes.cpp"],
    "shard": [
        "client/election/shard_*.cpp", "client/lease/shard_*.cpp", "protocol/registry/shard_*.cpp",
        "protocol/consensus/coordinator/shard_*.cpp"],
    # API tokens, and the views that are fencing tokens.
    "token": [
        "daemon/agent/auth/token_*.cpp", "daemon/agent/auth/name_scope.cpp",
        "daemon/agent/auth/service_access.cpp", "daemon/agent/api/routing/routes.cpp",
        "client/tokens.cpp", "protocol/seal/token.cpp", "protocol/registry/group.cpp",
        "protocol/consensus/replica/cluster_change.cpp"],
    "storage": ["embedded/runtime/storage/*.cpp"],
}
SWAPS = {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "==", "&&": "||",
         "||": "&&", "+": "-", "-": "+", "std::min": "std::max", "std::max": "std::min"}
OPERATOR = re.compile(r'"(?:\\.|[^"\\])*"|(?<= )([<>=!]=|[<>+-]|&&|\|\|)(?= )|(std::m(?:in|ax))\(')
# A call, an assignment or a return that fills its line.
STATEMENT = re.compile(r"(return\b|\+\+|--|[a-z_][\w:]*(\(|\.|->|\[| [-+|]?= )).*;")
UNTOUCHED = ("is_mutant", "ROLLCALL_CHECK", "static_assert", "constexpr", "//", "[&", "[]", "[this")


class Mutation(NamedTuple):
    area: str
    path: str
    line: int  # from 1
    before: str
    after: str
    switched: str  # the line with both, and IS_CHOSEN between them


def swapped(code: str) -> Iterator[str]:
    """The code with one operator replaced. Sums are left alone if they may join strings."""
    for match in OPERATOR.finditer(code):
        group = match.lastindex
        if group and not (match[group] == "+" and re.search(r"[\"']|text|string|path", code)):
            yield code[:match.start(group)] + SWAPS[match[group]] + code[match.end(group):]


def condition_in(code: str) -> str | None:
    """What stands in the parentheses, if the line begins with a whole `if (…)`."""
    depth = 0
    for end, letter in enumerate(code if code.startswith("if (") else ""):
        depth += {"(": 1, ")": -1}.get(letter, 0)
        if letter == ")" and depth == 0:
            return None if ";" in code[:end] or " = " in code[:end] else code[4:end]
    return None


def mistakes_in(code: str) -> Iterator[tuple[str, str]]:
    """Each wrong form of a line, and the line that can be switched to it."""
    if condition := condition_in(code):
        rest = code[len(f"if ({condition})"):]
        for wrong in ["false", *swapped(condition)]:
            yield f"if ({wrong}){rest}", f"if (IS_CHOSEN ? bool({wrong}) : bool({condition})){rest}"
    elif STATEMENT.fullmatch(code) and code.count("(") == code.count(")"):
        for wrong in [*([] if code.startswith("return") else [";"]), *swapped(code)]:
            yield wrong, f"if (IS_CHOSEN) {{ {wrong} }} else {{ {code} }}"


def all_in(area: str, root: pathlib.Path, path: pathlib.Path) -> Iterator[Mutation]:
    previous = ""
    for number, line in enumerate(path.read_text().splitlines(), 1):
        code = line.strip()
        begins_statement = line.startswith("  ") and previous.endswith((";", "{", "}", ":"))
        if begins_statement and not any(word in code for word in UNTOUCHED):
            for after, switched in mistakes_in(code):
                yield Mutation(area, str(path.relative_to(root)), number, code, after, switched)
        previous = code.partition("//")[0].strip() or previous


def draw(root: pathlib.Path, seed: int, for_each_area: int) -> list[Mutation]:
    """Draws by a hash of each mistake, so that a change of other lines leaves the draw alone."""
    def lot(one: Mutation) -> bytes:
        return hashlib.sha256(f"{seed} {one.path} {one.before} {one.after}".encode()).digest()

    drawn: list[Mutation] = []
    for area, patterns in AREAS.items():
        paths = {path for pattern in patterns for path in (root / "src").glob(pattern)}
        possible = [one for path in sorted(paths) if not path.stem.endswith("_test")
                    for one in all_in(area, root, path)]
        distinct: dict[tuple[str, str], Mutation] = {}
        for one in sorted(possible, key=lot):
            distinct.setdefault((one.path, one.before), one)
        drawn += sorted(list(distinct.values())[:for_each_area])
    return drawn


def switched_sources(root: pathlib.Path, mutations: list[Mutation],
                     switch: pathlib.Path) -> dict[str, str]:
    """Each process reads the file `switch` as it starts. A 1 at place N turns mutation N on."""
    head = f'''#ifndef ROLLCALL_SWITCH
#define ROLLCALL_SWITCH
#include <array>
#include <cstdio>
inline const std::array<char, 4096> rollcall_switch = [] {{
  std::array<char, 4096> digits{{}};
  if (std::FILE* const file = std::fopen("{switch}", "re")) {{
    (void)!std::fread(digits.data(), 1, digits.size(), file);
    std::fclose(file);
  }}
  return digits;
}}();
#endif
#line 1
'''
    lines = {one.path: (root / one.path).read_text().splitlines() for one in mutations}
    for number, one in enumerate(mutations):
        chosen = f"rollcall_switch[{number}] == '1'"
        lines[one.path][one.line - 1] = one.switched.replace("IS_CHOSEN", chosen)
    return {path: head + "\n".join(text) + "\n" for path, text in lines.items()}
