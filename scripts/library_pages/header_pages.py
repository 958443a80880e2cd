# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The pages for C++ and C, from the headers in include/rollcall."""
import pathlib
import re
import textwrap

from .declarations import Declaration, parse
from .markdown import Entry, code, prose, render

FIRST_HEADERS = ["client", "agent", "candidate"]
CPP_INTRODUCTION = """Every public declaration, by header. All are in the namespace `rollcall`.
Start with [`Client`](#client), which uses the agent on this host, or with [`Agent`](#agent), which
is a member inside your process. A [`Candidate`](#candidate) competes for a lock or a leadership.
[Programs](../programs.md) explains how to use them.

"""
C_INTRODUCTION = """Every declaration of [`rollcall.h`](../../include/rollcall/rollcall.h).
[Python and C](../python.md#c) has an example.

"""


def comment_of(one: Declaration, language: str) -> str:
    return prose("\n".join(re.sub(r"^//+ ?", "", line) for line in one.comment), language)


def source_of(one: Declaration) -> list[str]:
    """The declaration with its public members and their comments."""
    inner = [line for member in one.members for line in member.comment + source_of(member)]
    if not one.lines or not one.lines[-1].endswith("{"):
        return one.lines
    access = [" public:"] if one.kind == "class" else []
    return [*one.lines, *access, *textwrap.indent("\n".join(inner), "  ").splitlines(), "};"]


def name_of(one: Declaration, owner: str) -> str:
    if owner and one.name.lstrip("~") in (owner.rpartition("::")[2], "operator="):
        return owner.rpartition("::")[2]
    if one.name:
        return one.name
    # An enum without a name goes by what its constants begin with.
    constants = re.findall(r"^ +(\w+)", "\n".join(one.lines), re.MULTILINE) or ["_"]
    prefix = constants[0]
    while prefix and not all(name.startswith(prefix + "_") for name in constants):
        prefix = prefix.rpartition("_")[0]
    return f"{prefix}_…"


def entries_of(declarations: list[Declaration], language: str, owner: str = "") -> list[Entry]:
    """One entry for each name, with all its overloads. Each member of a class has its own."""
    by_name: dict[str, list[Declaration]] = {}
    topic, topics = "Members", dict[str, str]()
    for one in declarations:
        if one.kind == "section":
            topic = re.sub(r": (.*)", r" (\1)", one.name[0].upper() + one.name[1:])
        elif one.lines:
            by_name.setdefault(name_of(one, owner), []).append(one)
            topics.setdefault(name_of(one, owner), topic)
    entries = []
    for name, overloads in by_name.items():
        entry = Entry(f"{owner}::{name}" if owner else name, topic=topics[name])
        runs: list[list[Declaration]] = []
        for one in overloads:
            if one.comment or not runs:
                runs.append([])
            runs[-1].append(one)
        for run in runs:
            lines = [line for one in run for line in source_of(one)]
            comment = comment_of(run[0], language)
            if run[0].kind == "class" and not owner:
                entry.children = entries_of(run[0].members, language, name)
                head = "\n".join(run[0].lines).removesuffix(" {")
                entry.text += code(language, [head]) + comment + notes_of(run[0].members, language)
            elif run[0].kind in ("function", "other"):
                entry.text += code(language, lines) + comment
            else:
                entry.text += comment + code(language, lines)
        entries.append(entry)
    return entries


def notes_of(declarations: list[Declaration], language: str) -> str:
    return "".join(comment_of(one, language) for one in declarations if one.kind == "note")


def with_counters(text: str, folder: pathlib.Path) -> str:
    """Writes out the fields that a table of counters.hpp declares."""
    def fields(call: re.Match[str]) -> str:
        rows = (folder / "counters.hpp").read_text().partition(f"#define {call[1]}(")[2]
        found = re.findall(r'COUNTER\((\w+), "\w*",[\s\\]+"(.*)"\)', rows.partition("\n\n")[0])
        return "".join(f"  /// {meaning}\n  std::uint64_t {name} = 0;\n" for name, meaning in found)

    return re.sub(r"(?: *///.*\n)* *(\w+)\(ROLLCALL_COUNTER_FIELD\)\n", fields, text)


def cpp_page(root: pathlib.Path) -> str:
    folder = root / "include/rollcall"
    order = [*FIRST_HEADERS, *sorted(path.stem for path in folder.glob("*.hpp"))]
    sections = []
    for path in sorted(folder.glob("*.hpp"), key=lambda path: order.index(path.stem)):
        declarations = parse(with_counters(path.read_text(), folder).splitlines())
        entries = entries_of(declarations, "cpp")
        # The type that the header is named after comes first.
        entries.sort(key=lambda entry: entry.title.lower() != path.stem.replace("_", ""))
        if entries:
            include = f"[`#include <rollcall/{path.name}>`](../../include/rollcall/{path.name})\n\n"
            sections.append(Entry(path.name, include + notes_of(declarations, "cpp"), entries))
    return render("C++ reference", CPP_INTRODUCTION, sections)


def c_page(root: pathlib.Path) -> str:
    parts: dict[str, list[Declaration]] = {"Basics": []}
    for one in parse((root / "include/rollcall/rollcall.h").read_text().splitlines()):
        if one.kind == "section":
            parts[one.name] = []
        else:
            parts[next(reversed(parts))].append(one)
    sections = []
    for heading, declarations in parts.items():
        title, *more = re.split(r"[:.] ", heading, maxsplit=1)
        text = "".join(prose(one[0].upper() + one[1:].rstrip(".") + ".", "c") for one in more)
        sections.append(Entry(title, text + notes_of(declarations, "c"),
                              entries_of(declarations, "c")))
    return render("C reference", C_INTRODUCTION, sections)
