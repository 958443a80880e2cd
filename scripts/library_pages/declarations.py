# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Reads the public declarations of a C or C++ header, with their comments.

This is not a full parser: it relies on the layout that scripts/format gives a header.
"""
import dataclasses
import re
import textwrap
from collections.abc import Iterator

COMMENT_OR_LITERAL = re.compile(r"""//.*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\])'""")
SECTION = re.compile(r"// --- (.*?) -*$")
SCOPE = re.compile(r'(?:inline )?namespace ?([\w:]*) \{$|extern "C" \{$')
PRIVATE_NAMESPACES = {"detail", "internal", "impl"}
# What can precede the part of a declaration that names it.
PREFIX = re.compile(r"\s*(template <.*?>\s*\n\s*)?(requires .*\n\s*)?(\[\[.*?\]\]\s*)*", re.DOTALL)
TYPE = re.compile(r"(?:typedef )?(class|struct|union|enum)(?: class)?(?: \[\[.*?\]\])? ?(\w*)")
HIDDEN = re.compile(r"(friend )?(class|struct) [\w:]+;|static_assert\b|.*\bImpl\b")
MACRO_CALL = re.compile(r"[A-Z_]+\(.*\)")


@dataclasses.dataclass
class Declaration:
    #: class, struct, union, enum, function or other; or, without code, section or note.
    kind: str
    name: str = ""
    #: As in the header, with the slashes.
    comment: list[str] = dataclasses.field(default_factory=list)
    #: Without a function's body. Of a class or struct with members, the lines up to its brace.
    lines: list[str] = dataclasses.field(default_factory=list)
    members: list["Declaration"] = dataclasses.field(default_factory=list)


def bare(text: str) -> str:
    """Blanks comments and literals, and keeps all positions."""
    return COMMENT_OR_LITERAL.sub(lambda match: " " * len(match[0]), text)


def depth(code: str) -> int:
    return sum(map(code.count, "({")) - sum(map(code.count, ")}"))


def take_statement(first: str, rest: Iterator[str]) -> str:
    text = first
    while True:
        code = bare(text).strip()
        if not depth(code) and (code.endswith((";", "}")) or MACRO_CALL.fullmatch(code)):
            return textwrap.dedent(text)
        if (line := next(rest, None)) is None:
            raise ValueError(f"found no end of the declaration '{first.strip()}'")
        text += "\n" + line


def function_name(code: str) -> str:
    """Empty unless the code declares a function."""
    if match := re.match(r"[^=({]*?\b(operator(?:\(\)|[^(]+))\(", code):
        return match[1]
    while (shorter := re.sub(r"<[^<>]*>", "", code)) != code:
        code = shorter
    match = re.match(r"[^=({]*?(~?\w+)\((?!\*)", code)
    return match[1] if match else ""


def without_body(text: str) -> str:
    code = bare(text)
    for match in re.finditer(r"\s+(\{|: )", code):
        if not depth(code[:match.start()]):
            return text[:match.start()] + ";"
    return text


def declaration(text: str, comment: list[str]) -> Declaration:
    code = PREFIX.sub("", bare(text), count=1)
    lines = text.splitlines()
    if match := TYPE.match(code):
        kind, name = match[1], match[2]
        opening = next((at for at, line in enumerate(lines) if bare(line).rstrip()[-1:] == "{"), -1)
        if kind == "enum" or opening < 0 or code.startswith("typedef"):
            return Declaration(kind, name, comment, lines)
        members = parse(lines[opening + 1:-1], "private" if kind == "class" else "public")
        return Declaration(kind, name, comment, lines[:opening + 1], members)
    if not code.startswith(("using", "typedef")) and (name := function_name(code)):
        return Declaration("function", name, comment, without_body(text).splitlines())
    match = re.search(r"\(\*(\w+)\)", code) or re.search(r"(\w+)(\[.*\])?\s*[={;]", code)
    return Declaration("other", match[1] if match else "", comment, lines)


def parse(lines: list[str], access: str = "public") -> list[Declaration]:
    """Names in a namespace below rollcall are qualified."""
    found, comment, scopes = list[Declaration](), list[str](), list[str]()
    rest = iter(lines)
    for raw in rest:
        line, one = raw.strip(), None
        if match := SECTION.match(line):
            one = Declaration("section", match[1])
        elif line.startswith("//"):
            if not re.match(r"// (SPDX-|clang-format|NOLINT)", line):
                comment.append(line)
            continue
        elif match := re.match(r"#define (\w+) +[^\s\\].*(?<!\\)$", line):
            one = Declaration("other", match[1], comment, [line])
        elif line.startswith("#"):
            while raw.endswith("\\"):
                raw = next(rest)
            if line.startswith("#ifndef") and comment:  # the file's own, above its include guard
                one = Declaration("note", comment=comment)
        elif not line or SCOPE.match(line):
            scopes += [match[1] or ""] if (match := SCOPE.match(line)) else []
            one = Declaration("note", comment=comment) if comment else None
        elif bare(line).strip() == "}":
            scopes.pop()
        elif line in ("public:", "protected:", "private:"):
            access = line[:-1]
        elif not HIDDEN.match(text := take_statement(raw, rest)):
            one = declaration(text, comment)
        names = [name for scope in scopes for name in scope.split("::") if name]
        if one and access == "public" and not PRIVATE_NAMESPACES.intersection(names):
            if one.lines:
                one.name = "::".join([*names[1:], one.name])
            found.append(one)
        comment = []
    return found
