# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The list of cases."""
import dataclasses
from collections.abc import Callable, Coroutine
from typing import Any

from stage import Stage

Function = Callable[[Stage], Coroutine[Any, Any, None]]


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    function: Function
    #: The features that a driver needs for it.
    needs: tuple[str, ...]
    #: It runs once, with all drivers together.
    is_shared: bool
    #: It keeps a core busy for seconds, because a client may need a thread for each of its works.
    is_large: bool


CASES: dict[str, Case] = {}


def register(needs: tuple[str, ...], topic: str = "", is_shared: bool = False,
             is_large: bool = False) -> Callable[[Function], Function]:
    def add(function: Function) -> Function:
        module = function.__module__.rpartition(".")[2]
        name = f"{topic or module}/{function.__name__.replace('_', '-')}"
        CASES[name] = Case(name, function, needs, is_shared, is_large)
        return function

    return add


def scripted(*needs: str, is_large: bool = False) -> Callable[[Function], Function]:
    return register(("hold", *needs), is_large=is_large)


def offline(*needs: str) -> Callable[[Function], Function]:
    return register(needs)


def real(*needs: str, is_shared: bool = False,
         is_large: bool = False) -> Callable[[Function], Function]:
    return register(needs, "real", is_shared, is_large)
