#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Batches of sources for clang-tidy, which spends its time on the headers of each compilation.

    tidy_batches.py BUILD FILE...

BUILD has compile_commands.json. Sources that are compiled alike become one that includes them all,
in BUILD/batches with a compile_commands.json of its own. Prints the batches, each ended by a NUL
byte. A header is checked with a source that includes it. Fails on a source that the build does not
know, and on a header that no source includes.
"""
import collections
import json
import pathlib
import sys

import layers
import tree

BATCH_MAX = 12


def commands_of(build: pathlib.Path) -> dict[pathlib.Path, str]:
    """Each source's command, with neither the source nor the object in it."""
    entries = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    return {
        pathlib.Path(entry["file"]): entry["command"].partition(" -o ")[0] for entry in entries
    }


def includers_of(texts: dict[pathlib.Path, str]) -> dict[pathlib.Path, set[pathlib.Path]]:
    """For each of these files, those of them that include it directly."""
    by_name = collections.defaultdict(list)
    for file in texts:
        by_name[file.name].append(file)
    includers: dict[pathlib.Path, set[pathlib.Path]] = {file: set() for file in texts}
    for file, text in texts.items():
        for found in filter(None, map(layers.INCLUDE.match, text.splitlines())):
            for header in by_name[pathlib.Path(found[2]).name]:
                if header.match(found[2]):
                    includers[header].add(file)
    return includers


def sources_for(files: list[pathlib.Path], texts: dict[pathlib.Path, str]) -> list[pathlib.Path]:
    """The sources among the files, and one more for each header that none of them includes."""
    includers = includers_of(texts)
    sources = [file for file in files if file.suffix == ".cpp"]
    for header in (file for file in files if file.suffix != ".cpp"):
        reached = [header]
        for file in reached:
            reached += sorted(includers[file].difference(reached))
        candidates = [file for file in reached if file.suffix == ".cpp"]
        if not candidates:
            raise SystemExit(f"tidy: no source includes {header}")
        if set(candidates).isdisjoint(sources):
            sources.append(candidates[0])
    return sources


def write_batches(build: pathlib.Path, files: list[pathlib.Path]) -> list[pathlib.Path]:
    commands = commands_of(build)
    groups: dict[str, list[pathlib.Path]] = collections.defaultdict(list)
    for file in files:
        if file not in commands:
            raise SystemExit(f"tidy: the build compiles no {file}; is it in the right folder?")
        # Each of them has an entry point of its own.
        alone = file.parent.name in ("bench", "examples", "fuzz")
        own = f" -DTIDY_OF={file.stem}" if alone else ""
        groups[commands[file] + own].append(file)
    folder = build / "batches"
    folder.mkdir(exist_ok=True)
    batches: list[pathlib.Path] = []
    entries: list[dict[str, str]] = []
    for command, members in groups.items():
        for begin in range(0, len(members), BATCH_MAX):
            batch = folder / f"batch_{len(batches)}.cpp"
            lines = [f'#include "{member}"\n' for member in members[begin:begin + BATCH_MAX]]
            batch.write_text("".join(lines), encoding="utf-8")
            batches.append(batch)
            entries.append({"directory": str(build), "file": str(batch),
                            "command": f"{command} -c {batch}"})
    (folder / "compile_commands.json").write_text(json.dumps(entries), encoding="utf-8")
    return batches


def main() -> None:
    build = pathlib.Path(sys.argv[1]).resolve()
    files = [pathlib.Path(name).resolve() for name in sys.argv[2:]]
    compiled = commands_of(build)
    ours = [tree.ROOT / path for path in tree.files(".cpp", ".hpp")]
    texts = {path: path.read_text(encoding="utf-8")
             for path in ours if path in compiled or path.suffix == ".hpp"}
    for made in write_batches(build, sources_for(files, texts)):
        print(made, end="\0")


if __name__ == "__main__":
    main()
