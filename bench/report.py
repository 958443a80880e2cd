# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Writes benchmarks.md and its plot: report.py RESULTS.jsonl DIRECTORY [HEADING... | --update]

With headings, it writes only those sections, and keeps the others and the plot:

    bench/failover/run containers locks >build/results.jsonl
    /usr/bin/python3 bench/report.py build/results.jsonl docs Containers Locks

With --update, it writes all text and the figures in RESULTS, and keeps the other figures and the
plot. It can keep a figure only if its table or paragraph is unchanged in page.txt. It lists those
that are still missing.

In page.txt, {FIGURE:SUBJECT@MEMBERS} stands for a result; the subject rollcall and the members may
be left out. {A/B} is the ratio of two, and {!A} the worst sample.
"""
import json
import os
import pathlib
import platform
import re
import sys
from typing import Any

from matplotlib import pyplot  # type: ignore[import]

Line = dict[str, Any]
FIELD = re.compile(r"\{(.*?)\}")
MISSING = "gave up"
PLOTS = {"join": "Joining at once: seconds until all list all",
         "join-bytes": "Joining at once: bytes for each pair",
         "rest-bytes": "At rest: bytes a second for each agent",
         "rest-cpu": "At rest: % of a core for each agent"}
COLOURS = {"rollcall": "tab:blue", "memberlist": "tab:orange", "serf": "tab:green"}


def number(value: float) -> str:
    return f"{value:.3g}" if value < 999.5 else f"{value:,.0f}"


def with_unit(value: float | str, unit: str) -> str:
    if isinstance(value, str):
        return value
    if unit == "s" and value < 1:
        return f"{number(value * 1000)} ms"
    return f"{number(value)} {unit}" if unit in ("s", "ms", "µs", "kB", "MB") else number(value)


def find(lines: list[Line], key: str) -> Line:
    name, _, members = key.partition("@")
    figure, _, subject = name.partition(":")
    return [line for line in lines
            if (line["figure"], line["subject"]) == (figure, subject or "rollcall")
            and members in ("", str(line.get("members")))][-1]


def machine() -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    return (f"{os.cpu_count()} cores ({model[1] if model else platform.machine()}, "
            f"Linux {platform.release().split('-')[0]})")


def fill(lines: list[Line], field: str) -> str:
    if field == "machine":
        return machine()
    try:
        first, *peers = (find(lines, key) for key in field.lstrip("!").split("/"))
    except IndexError:
        return "" if "/" in field else MISSING
    if peers:
        ratio = float(f"{first['value'] / peers[0]['value']:.2g}")
        return f"{number(ratio)} ×"
    if field.startswith("!"):
        runs = len(first["samples"])
        return f"{with_unit(max(first['samples']), first['unit'])} in {runs} runs"
    return with_unit(first["value"], first["unit"])


def plot(lines: list[Line], path: pathlib.Path) -> None:
    pyplot.rcParams.update({"svg.fonttype": "none", "svg.hashsalt": "rollcall", "font.size": 9})
    picture, panels = pyplot.subplots(2, 2, figsize=(9, 5.5), layout="constrained")
    for panel, (figure, title) in zip(panels.flat, PLOTS.items()):
        for subject, colour in COLOURS.items():
            points = sorted((line["members"], line["value"]) for line in lines
                            if (line["figure"], line["subject"]) == (figure, subject))
            if points:
                panel.plot(*zip(*points), "o-", color=colour, label=subject)
        panel.set(title=title, xlabel="members", xlim=(0, None), ylim=(0, None))
        panel.grid(alpha=0.3)
        panel.legend()
    picture.savefig(path, metadata={"Date": None, "Creator": None})


def sections(page: str) -> dict[str, str]:
    """The text by heading. What precedes the first heading goes by its first line."""
    return {text.partition("\n")[0].removeprefix("## "): text
            for text in re.split(r"(?m)^(?=## )", page)}


def update_paragraph(lines: list[Line], template: str, old_section: str) -> str:
    parts = FIELD.split(template.rstrip("\n"))
    old = re.search("(?m)^" + "([^|\n]*?)".join(map(re.escape, parts[::2])) + "$", old_section)
    kept: dict[str, str] = dict(zip(parts[1::2], old.groups())) if old else {}

    def value(field: str) -> str:
        new = fill(lines, field)
        if field == "machine":
            known = kept.get(field, new)
            return known if new in known else f"{known} or, for later figures, {new}"
        if new in ("", MISSING):
            new = kept.get(field, new)
        if new == MISSING:
            print(f"missing: {field}", file=sys.stderr)
        return new
    return FIELD.sub(lambda field: value(field[1]), template)


def update(lines: list[Line], template: str, old_page: str) -> str:
    old = sections(old_page)
    return "".join("\n\n".join(update_paragraph(lines, paragraph, old.get(heading, ""))
                               for paragraph in text.split("\n\n"))
                   for heading, text in sections(template).items())


def main(results: pathlib.Path, directory: pathlib.Path, headings: list[str]) -> None:
    lines = [json.loads(text) for text in results.read_text().splitlines()]
    template = pathlib.Path(__file__).with_name("page.txt").read_text()
    path = directory / "benchmarks.md"
    if headings == ["--update"]:
        path.write_text(update(lines, template, path.read_text()))
        return
    page = sections(FIELD.sub(lambda field: fill(lines, field[1]), template))
    if unknown := set(headings) - set(page):
        sys.exit(f"page.txt has no section {', '.join(sorted(unknown))}")
    if headings:
        old = sections(path.read_text())
        page.update({heading: old.get(heading, "") for heading in page if heading not in headings})
    else:
        plot(lines, directory / "images/growth.svg")
    path.write_text("".join(page.values()))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]), sys.argv[3:])
