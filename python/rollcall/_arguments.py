# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Python's values as the library takes them."""

import ctypes
import datetime
import json
import operator
import os
from collections.abc import Iterable, Mapping
from typing import NoReturn, SupportsIndex

from ._library import quick
from .errors import InvalidOption

# Seconds, or text with a unit, such as "500ms".
Duration = float | str | datetime.timedelta
Path = str | os.PathLike[str]
SECONDS_MAX = 1e9
_DURATION_FIELDS = {"ttl", "remove_after", "remove-after", "interval", "timeout",
                    "hand_over_time", "balance_after", "progress_timeout"}
_encode = json.JSONEncoder(allow_nan=False, ensure_ascii=False).encode


def wrong_type(name: str, value: object, allowed: str) -> NoReturn:
    raise TypeError(f"{name}: found {type(value).__name__}; allowed: {allowed}")


def text(name: str, value: object) -> bytes:
    if not isinstance(value, str):
        wrong_type(name, value, "str")
    if "\0" in value:
        raise InvalidOption(f"{name}: found a NUL character; allowed: text without one")
    try:
        return value.encode()
    except UnicodeEncodeError:
        raise InvalidOption(
            f"{name}: found a lone surrogate; allowed: text that UTF-8 can encode") from None


def texts(name: str, values: Iterable[object]) -> object:
    """With NULL after the last."""
    if isinstance(values, (str, bytes)) or not isinstance(values, Iterable):
        wrong_type(name, values, "a list of str")
    items = [text(name, value) for value in values]
    return (ctypes.c_char_p * (len(items) + 1))(*items)


def key_bytes(key: object) -> bytes:
    data = key.encode() if isinstance(key, str) else key
    if not isinstance(data, bytes):
        wrong_type("key", key, "str or bytes")
    return data


def number(name: str, value: object, least: int, most: int) -> int:
    if isinstance(value, bool) or not isinstance(value, SupportsIndex):
        wrong_type(name, value, "int")
    found = operator.index(value)
    if not least <= found <= most:
        error = InvalidOption(f"{name}: found {found}; allowed: {least} to {most}")
        error.field = name
        raise error
    return found


def seconds(name: str, value: object) -> float:
    if isinstance(value, str):
        nanoseconds = quick.rollcall_parse_duration(text(name, value))
        if nanoseconds < 0:
            error = InvalidOption(f"{name}: found {value[:40]!r}; allowed: a number of seconds, "
                                  "or text with a unit, such as '500ms'")
            error.field = name
            raise error
        value = nanoseconds / 1e9
    if isinstance(value, datetime.timedelta):
        value = value.total_seconds()
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        wrong_type(name, value, "a number of seconds, text with a unit, or a timedelta")
    if not value >= 0:
        raise InvalidOption(f"{name}: found {value}; allowed: 0 or more seconds")
    return min(value, SECONDS_MAX)


def duration(name: str, value: object) -> str:
    return value if isinstance(value, str) else f"{round(seconds(name, value) * 1e6)}us"


def _word(name: str, value: object) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, datetime.timedelta):
        return duration(name, value)
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if not isinstance(value, (str, int, float)):
        wrong_type(name, value, "str, a number, bool, a path, or a list or dict of them")
    return str(value)


def settings(given: Mapping[str, object]) -> object:
    """Those that are None keep their defaults."""
    words = []
    for name, value in given.items():
        if isinstance(value, Mapping):
            value = [f"{key}={_word(name, item)}" for key, item in value.items()]
        if value is not None:
            items = value if isinstance(value, (list, tuple)) else [value]
            words += [f"{name}={_word(name, item)}" for item in items]
    return texts("settings", words)


def _field(name: str, value: object) -> object:
    """With its durations as text, also those within checks."""
    if name in ("check", "checks") and isinstance(value, Mapping):
        return {key: _field(key, item) for key, item in value.items()}
    if name == "checks" and isinstance(value, (list, tuple)):
        return [_field("check", item) for item in value]
    return duration(name, value) if name in _DURATION_FIELDS and value is not None else value


def details(**fields: object) -> bytes:
    """A JSON object of those that are not None."""
    return _encode({name: _field(name, value)
                    for name, value in fields.items() if value is not None}).encode()
