# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Turns comments into Markdown, and a tree of entries into a page with an index."""
import collections
import dataclasses
import itertools
import re
import textwrap
from collections.abc import Iterable, Iterator

HEAD = """<!-- SPDX-FileCopyrightText: The rollcall authors -->
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Written by scripts/library_reference. -->
"""
# What a comment means as code: `quoted`, call(), Scoped::name, snake_case, *pointer and <header>.
CODE = re.compile(r"""(`[^`]+` | (?<![\w"]) (?: \w+(?:(?:::|\.)\w+)*\(\) | \w+(?:::\w+)+
                      | (?:\w+\.)*\w+_\w+(?:\.\w+)*\*? | \*\w+ | <[\w/.]+> ))""", re.VERBOSE)
# As in "Threads: any", at the start of a line that starts a sentence.
LABEL = re.compile(r"(?:\A|(?<=\.)\n)([A-Z][a-z]+): +")
MEMBERS_WITHOUT_INDEX_MAX = 4


@dataclasses.dataclass
class Entry:
    """A heading and what follows it. A page has sections, which have names, which have members."""

    title: str
    text: str = ""
    children: list["Entry"] = dataclasses.field(default_factory=list)
    #: The titles of members that are described under another name.
    inherited: list[str] = dataclasses.field(default_factory=list)
    #: What the index of its class lists it under.
    topic: str = "Members"


def code(language: str, lines: Iterable[str]) -> str:
    return "\n".join([f"```{language}", *lines, "```\n\n"])


def table(head: list[str], rows: list[list[str]]) -> str:
    """Omits the columns that are empty."""
    if not rows:
        return ""
    used = [at for at in range(len(head)) if any(row[at] for row in rows)]
    lines = [[" ".join(row[at].split()).replace("|", "\\|") for at in used]
             for row in [head, ["---"] * len(head), *rows]]
    return "".join(f"| {' | '.join(line)} |\n" for line in lines) + "\n"


def inline(text: str) -> str:
    parts = CODE.split(text)
    parts[::2] = [re.sub(r"\*|\](?=\()", r"\\\g<0>", part).replace("<", "&lt;")
                  for part in parts[::2]]
    parts[1::2] = [f"`{part.strip('`')}`" for part in parts[1::2]]
    return "".join(parts)


def prose(comment: str, language: str) -> str:
    """Each label starts a paragraph, and an indented paragraph is an example."""
    text = ""
    for block in re.split(r"\n\n+(?=\S)", comment.strip("\n")):
        words, _, example = block.partition("\n\n")
        words = re.sub(r"\n +", "\n", inline(words))
        if words:
            text += LABEL.sub(r"\n\n**\1:** ", words).strip() + "\n\n"
        if example:
            text += code(language, [textwrap.dedent(example)])
    return text


def walk(entries: list[Entry], level: int = 2) -> Iterator[tuple[int, Entry]]:
    for entry in entries:
        yield level, entry
        yield from walk(entry.children, level + 1)


def slug(title: str) -> str:
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def render(title: str, introduction: str, sections: list[Entry]) -> str:
    # Git hosts and mkdocs number repeated headings differently, so those get an anchor of ours.
    seen = collections.Counter([slug(title)])
    anchors = {}
    for _, entry in walk(sections):
        name = slug(entry.title)
        seen[name] += 1
        anchors[id(entry)] = name if seen[name] == 1 else f"{name}--{seen[name]}"
    by_title = {entry.title: entry for _, entry in walk(sections)}

    def links(entries: list[Entry]) -> str:
        first: dict[str, str] = {}
        for entry in entries:
            first.setdefault(re.split(r"::|\.", entry.title)[-1], anchors[id(entry)])
        return ", ".join(f"[`{name}`](#{anchor})" for name, anchor in first.items())

    text = f"{HEAD}# {title}\n\n{introduction}" + table(["section", "names"], [
        [f"[{one.title}](#{anchors[id(one)]})", links(one.children)] for one in sections])
    for level, entry in walk(sections):
        if anchors[id(entry)] != slug(entry.title):
            text += f'<a id="{anchors[id(entry)]}"></a>\n\n'
        text += f"{'#' * level} {entry.title}\n\n{entry.text}"
        if entry.inherited:
            text += f"**Inherited:** {links([by_title[one] for one in entry.inherited])}\n\n"
        if level > 2 and len(entry.children) > MEMBERS_WITHOUT_INDEX_MAX:
            for topic, members in itertools.groupby(entry.children, lambda one: one.topic):
                text += f"**{topic}:** {links(list(members))}\n\n"
    return text.rstrip() + "\n"
