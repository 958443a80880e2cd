#!/usr/bin/python3 -B
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Shows whether the tests can fail: counts the mechanical mistakes that they catch.

It builds a copy of the sources once, with each mistake behind a switch. Each mistake first meets
the tests of its own module. The survivors then meet all other tests of the stages dev and clients
together, and a test that fails is repeated with halves of them. A mistake counts as caught only if
a test fails twice with it alone, and passes without it. Exits with 1 if any survive.
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys

import draw

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "scripts/checks"))
import layers  # noqa: E402

COPY = ROOT / "build/mutations"
SWITCH = COPY / "switch"
BUILD = COPY / "build/dev"
RESULT = re.compile(r"^ *\d+/\d+ Test +#(\d+): .*?(Passed|Skipped|\*\*\*(?!Skipped))", re.MULTILINE)
CORES = os.cpu_count() or 1


def build_copy(mutations: list[draw.Mutation]) -> None:
    switched = draw.switched_sources(ROOT, mutations, SWITCH)
    listed = subprocess.check_output(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT)
    for name in listed.decode().splitlines():
        source, target = ROOT / name, COPY / name
        content = switched[name].encode() if name in switched else source.read_bytes()
        if not target.exists() or target.read_bytes() != content:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(content)
            target.chmod(source.stat().st_mode)
    SWITCH.write_text("")
    subprocess.run(["cmake", "--preset", "dev", "-DROLLCALL_WERROR=OFF"], cwd=COPY, check=True,
                   stdout=subprocess.DEVNULL)
    subprocess.run(["bash", "-c", ". scripts/lib.sh; scripts/clients || true; "
                    "compile dev --target all rollcall_drivers -- --quiet"], cwd=COPY, check=True)


class Tests:
    """The tests of the copy, by their numbers in ctest."""

    def __init__(self) -> None:
        listed = subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=BUILD)
        self.names: dict[int, str] = {}
        self.computing: list[int] = []
        self.waiting: list[int] = []
        for number, test in enumerate(json.loads(listed)["tests"], 1):
            self.names[number] = test["name"]
            [labels] = [one["value"] for one in test["properties"] if one["name"] == "LABELS"]
            if re.search("process|clients", " ".join(labels)):
                self.waiting.append(number)
            elif not re.search("system|packaging", " ".join(labels)):
                self.computing.append(number)

    def of_module(self, path: str) -> list[int]:
        prefix = f"{layers.room_of(pathlib.PurePath(path))}."
        return [number for number, name in self.names.items() if name.startswith(prefix)]

    def run(self, tests: list[int], chosen: set[int]) -> tuple[list[int], list[int]]:
        """Runs them until one fails. Returns those that passed, and those that failed."""
        SWITCH.write_text("".join(str(int(n in chosen)) for n in range(max(chosen, default=0) + 1)))
        slots = CORES * (3 if tests[0] in self.waiting else 1)
        output = subprocess.run(
            ["ctest", "--stop-on-failure", "-j", str(slots), "-I",
             "0,0,0," + ",".join(map(str, tests))],
            cwd=BUILD, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        results = [(int(number), result) for number, result in RESULT.findall(output.stdout)]
        if not results:
            sys.exit(f"ctest ran no test:\n{output.stdout}{output.stderr}")
        return ([number for number, result in results if result != "***"],
                [number for number, result in results if result == "***"])

    def fails(self, test: int, chosen: set[int]) -> bool:
        return bool(self.run([test], chosen)[1])

    def culprits(self, test: int, suspects: list[int]) -> set[int]:
        """Those that make the test fail by themselves, given that it has failed with all."""
        if len(suspects) == 1:
            is_caught = self.fails(test, set(suspects)) and not self.fails(test, set())
            return set(suspects) if is_caught else set()
        halves = [suspects[:len(suspects) // 2], suspects[len(suspects) // 2:]]
        return {one for half in halves if self.fails(test, set(half))
                for one in self.culprits(test, half)}

    def catch(self, tests: list[int], suspects: set[int]) -> dict[int, str]:
        """For each mutation that is caught, the name of a test that fails."""
        caught: dict[int, str] = {}
        while tests and (left := suspects - set(caught)):
            passed, failed = self.run(tests, left)
            for test in failed[:1]:
                found = self.culprits(test, sorted(left))
                print(f"{self.names[test]} fails with {sorted(found) or 'no single mutation'}",
                      file=sys.stderr, flush=True)
                caught |= dict.fromkeys(found, self.names[test])
            tests = [test for test in tests if test not in passed + failed[:1]]
        return caught


def describe(number: int, one: draw.Mutation) -> str:
    return f"{number} {one.path}:{one.line}\n  - {one.before}\n  + {one.after}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--each", type=int, default=15,
                        help=f"how many mistakes in each of: {', '.join(draw.AREAS)}")
    parser.add_argument("--list", action="store_true", help="only print the mistakes")
    parser.add_argument("--tests", metavar="REGEX", default="", help="run only these tests")
    parser.add_argument("only", nargs="*", type=int, help="try only the mistakes of these numbers")
    options = parser.parse_args()

    mutations = draw.draw(ROOT, options.seed, options.each)
    tried = options.only or list(range(len(mutations)))
    if options.list:
        print("\n".join(describe(number, mutations[number]) for number in tried))
        return 0
    build_copy(mutations)
    tests = Tests()

    def wanted(numbers: list[int]) -> list[int]:
        return [number for number in numbers if re.search(options.tests, tests.names[number])]

    caught: dict[int, str] = {}
    for number in tried:
        caught |= tests.catch(wanted(tests.of_module(mutations[number].path)), {number})
    for others in (tests.computing, tests.waiting):
        caught |= tests.catch(wanted(others), set(tried) - set(caught))
    for number in tried:
        verdict = f"caught by {caught[number]}" if number in caught else "SURVIVED"
        print(f"{describe(number, mutations[number])}\n  {verdict}")
    print(f"{len(caught)} of {len(tried)} caught")
    return 0 if len(caught) == len(tried) else 1


if __name__ == "__main__":
    sys.exit(main())
