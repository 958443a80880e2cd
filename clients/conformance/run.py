#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Checks that a client keeps the rules of rollcall's action `hold`. See docs/conformance.md."""
import argparse
import asyncio
import concurrent.futures
import contextlib
import dataclasses
import fnmatch
import itertools
import multiprocessing
import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Generator, Iterator, Sequence

import cases  # noqa: F401 (it registers them)
from expectations import NotRun
from real_agents import ClusterError
from registry import CASES, Case
from stage import Options, Stage

PROBLEMS_SHOWN = 5
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
#: Once it is set, the cases that run clear their stage and return.
_interrupted = multiprocessing.get_context("fork").Event()
_main_pid = os.getpid()


@dataclasses.dataclass(frozen=True)
class Result:
    #: "passed", "FAILED", "not run", or "ERROR" if the suite or an agent has failed.
    verdict: str
    remarks: Sequence[str] = ()
    log: Sequence[str] = ()
    seconds: float = 0


async def _watch_for_interrupt() -> None:
    while not _interrupted.is_set():
        await asyncio.sleep(0.1)
    raise NotRun("the suite was interrupted")


async def _judge(case: Case, options: Options) -> Result:
    async with Stage(options, case.needs) as stage:
        stage.spawn(_watch_for_interrupt())
        problems = await stage.run(case.function(stage))
        log = stage.log_lines()
    if problems:
        return Result("FAILED", list(dict.fromkeys(problems)), log)
    return Result("passed", [stage.note] if stage.note else [])


def run_case(name: str, options: Options) -> Result:
    if _interrupted.is_set():
        return Result("not run")
    began = time.monotonic()
    try:
        result = asyncio.run(_judge(CASES[name], options))
    except NotRun as reason:
        result = Result("not run", [str(reason)])
    except ClusterError as error:
        result = Result("ERROR", [str(error)])
    except Exception:
        result = Result("ERROR", [traceback.format_exc()])
    return dataclasses.replace(result, seconds=time.monotonic() - began)


def _is_large(run: tuple[str, Options]) -> bool:
    return CASES[run[0]].is_large


def run_cases(runs: Sequence[tuple[str, Options]], jobs: int) -> Generator[Result, None, None]:
    """Gives each large case a core, because it would miss its timeouts on a share of one."""
    for is_large, group in itertools.groupby(runs, _is_large):
        yield from _run_together(list(group), min(jobs, os.cpu_count() or 1) if is_large else jobs)


def _run_together(runs: Sequence[tuple[str, Options]], jobs: int) -> Iterator[Result]:
    """Cases run in processes of their own, so that a busy one delays no other's clock."""
    fork = multiprocessing.get_context("fork")
    with concurrent.futures.ProcessPoolExecutor(jobs, fork) as pool:
        results = [pool.submit(run_case, *one) for one in runs]
        try:
            for result in results:
                yield result.result()
        except BaseException:
            _interrupted.set()
            raise


def _report(name: str, result: Result) -> None:
    is_bad = result.verdict in ("FAILED", "ERROR")
    remark = f": {result.remarks[0]}" if result.remarks and not is_bad else ""
    print(f"{result.verdict:7} {result.seconds:5.1f} s  {name}{remark}")
    for problem in result.remarks[:PROBLEMS_SHOWN] if is_bad else ():
        print(f"    {problem}")
    for line in result.log:
        print(f"      {line}")
    sys.stdout.flush()


def _positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"found {text!r}; allowed: a whole number from 1")
    return int(text)


def _command(text: str) -> str:
    try:
        words = shlex.split(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"{text!r}: {error}") from None
    if not words or not shutil.which(words[0]):
        raise argparse.ArgumentTypeError(f"{text!r} does not begin with a program")
    return text


def _is_rollcall(program: str) -> bool:
    return bool(shutil.which(program)) and subprocess.run(
        [program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, check=False
    ).stdout.startswith(b"rollcall ")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("drivers", metavar="DRIVER", nargs="*", type=_command,
                        help="the command that starts a driver, as one argument")
    parser.add_argument("--agent", metavar="PROGRAM",
                        help="the program rollcall, for the cases with real agents")
    parser.add_argument("--only", metavar="PATTERN", action="append",
                        help="runs the cases that match, such as 'rule2/*'; may be repeated")
    parser.add_argument("--list", action="store_true", help="lists the cases, and runs none")
    parser.add_argument("--jobs", metavar="N", type=_positive, default=4,
                        help="how many cases run at once (default: 4)")
    parser.add_argument("--faults", metavar="N", type=_positive, default=30,
                        help="for real/random-faults (default: 30)")
    parser.add_argument("--seed", metavar="N", type=_positive, default=1,
                        help="chooses those faults (default: 1)")
    parser.add_argument("--all", action="store_true", help="fails if a case could not be run")
    return parser


def _plan(chosen: list[Case], options: Options) -> list[tuple[str, Options]]:
    alone = [dataclasses.replace(options, drivers=(driver,)) for driver in options.drivers]
    runs = [(case.name, one) for one in alone for case in chosen if not case.is_shared]
    runs += [(case.name, options) for case in chosen if case.is_shared]
    return sorted(runs, key=_is_large)


def main() -> int:
    parser = _parser()
    given = parser.parse_intermixed_args()
    for pattern in given.only or ():
        if not fnmatch.filter(CASES, pattern):
            parser.error(f"no case matches {pattern!r}; --list shows their names")
    chosen = [case for case in CASES.values()
              if any(fnmatch.fnmatch(case.name, pattern) for pattern in given.only or ["*"])]
    if given.list:
        for case in chosen:
            print(f"{case.name}  [{' '.join(case.needs)}]" if case.needs else case.name)
        return 0
    if not given.drivers:
        parser.error("name a driver, as in 'python3 my_driver.py'")
    if given.agent and not _is_rollcall(given.agent):
        parser.error(f"--agent: {given.agent} is not the program rollcall")
    runs = _plan(chosen, Options(tuple(given.drivers), given.agent, given.faults, given.seed))
    verdicts = []
    drivers: tuple[str, ...] = ()
    with contextlib.closing(run_cases(runs, given.jobs)) as results:
        for (name, options), result in zip(runs, results):
            if len(given.drivers) > 1 and options.drivers != drivers:
                drivers = options.drivers
                print("with", " and ".join(map(repr, drivers)))
            _report(name, result)
            verdicts.append(result.verdict)
    passed, not_run = verdicts.count("passed"), verdicts.count("not run")
    failed = len(verdicts) - passed - not_run
    print(f"{passed} passed, {failed} failed, {not_run} not run")
    return 1 if failed or not passed or (not_run and given.all) else 0


def _on_interrupt(*_: object) -> None:
    """The processes of the cases inherit this, and leave the decision to their parent."""
    if os.getpid() == _main_pid:
        raise KeyboardInterrupt


if __name__ == "__main__":
    for number in INTERRUPTS:
        signal.signal(number, _on_interrupt)
    try:
        sys.exit(main())
    except (KeyboardInterrupt, BrokenPipeError):
        os._exit(130)
