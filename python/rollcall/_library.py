# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""librollcall.so.1, and the objects that it hands out."""

import ctypes
import json
import os
import pathlib
import weakref
from ctypes import c_char_p, c_int, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any

from .errors import BY_CODE, Error

_P, _S = c_void_p, c_char_p
# The result, then the parameters, as in rollcall.h.
PROTOTYPES: dict[str, tuple[Any, ...]] = {
    "version": (_S,),
    "parse_duration": (c_int64, _S),
    "error_code": (c_int, _P),
    "error_message": (_S, _P),
    "error_field": (_S, _P),
    "error_free": (None, _P),
    "result_json": (_S, _P),
    "result_parse": (_P, _S, _P),
    "owner_of": (c_int64, _P, _P, c_size_t),
    "result_free": (None, _P),
    "agent_create": (_P, _P, _P),
    "client_create": (_P, _P, _P),
    "join": (_P, _P, _P),
    "leave": (_P, _P),
    "close": (None, _P),
    "free": (None, _P),
    "bootstrap": (_P, _P, c_int64),
    "wait_until_ready": (_P, _P, c_int64),
    "members": (_P, _P, _P),
    "send_event": (_P, _P, _S, _S),
    "lookup_tagged": (_P, _P, _S, _P, _P),
    "register_service": (_P, _P, _S, _S),
    "deregister_service": (_P, _P, _S),
    "report_service": (_P, _P, _S, _S),
    "serving_create": (_P, _P, _S, _S, _P),
    "serving_id": (_S, _P),
    "serving_free": (None, _P),
    "group": (_P, _P, _S, c_int, _P),
    "join_group": (_P, _P, _S, _S, _S, _P),
    "leave_group": (_P, _P, _S, _S),
    "watch_events": (_P, _P, c_int64, _P),
    "watch_service": (_P, _P, _S, _P),
    "watch_group": (_P, _P, _S, _P),
    "watch_take": (_P, _P, c_int64, _P),
    "watch_wait": (c_int, _P, c_int64),
    "watch_fd": (c_int, _P),
    "watch_close": (None, _P),
    "watch_free": (None, _P),
    "lead": (_P, _P, _S, _S, _S, _P),
    "candidate_token": (c_uint64, _P, _P),
    "candidate_wait": (_P, _P, c_int64, _P),
    "candidate_id": (_S, _P),
    "candidate_state": (c_uint32, _P, c_uint32, c_int64),
    "candidate_status": (_P, _P, _P),
    "candidate_overtime": (c_int64, _P, c_int64),
    "candidate_set_meta": (_P, _P, _S),
    "candidate_resign": (None, _P),
    "candidate_close": (None, _P),
    "candidate_free": (None, _P),
    "shards_take": (_P, _P, c_int64, _P),
    "shards_held": (_P, _P, _P),
    "shards_token": (c_uint64, _P, c_uint32),
    "shards_release": (c_int, _P, c_uint32, c_uint64),
    "shards_drain": (None, _P),
    "shards_begin_work": (None, _P, c_uint32, c_uint64),
    "shards_end_work": (c_int64, _P, c_uint32, c_int),
    "shard_of": (c_uint32, _P, c_size_t, c_uint32),
    "shard_map": (_P, _P, _S, c_int, _P),
    "watch_shards": (_P, _P, _S, _P),
    "note_child_process": (None,),
    "guard_create": (_P, _P, _P),
    "guard_fd": (c_int, _P),
    "guard_enter": (None, _P),
    "guard_stop": (None, _P),
    "guard_finish": (_P, _P, _P),
    "guard_free": (None, _P),
    "poller_create": (_P, _P),
    "poller_add_watch": (_P, _P, _P),
    "poller_add_candidate": (_P, _P, _P, c_uint32),
    "poller_post": (_P, _P, _P),
    "poller_fd": (c_int, _P),
    "poller_take": (_P, _P),
    "poller_free": (None, _P),
}
# The bits of a candidate's state.
LEADING, NOT_LEADING, TRIED, FAILING, WATCHED, UNWATCHED, CLOSED, LEFT, SPENT, SHARD_NEWS = (
    1 << n for n in range(10))


def _load(kind: type[ctypes.CDLL]) -> ctypes.CDLL:
    beside = pathlib.Path(__file__).with_name("librollcall.so.1")
    path = os.environ.get("ROLLCALL_LIBRARY") or str(beside if beside.exists() else beside.name)
    try:
        library = kind(path)
        for name, (result, *parameters) in PROTOTYPES.items():
            function = getattr(library, f"rollcall_{name}")
            function.restype, function.argtypes = result, parameters
    except (OSError, AttributeError) as error:
        raise ImportError(f"{error}; install what is missing, or give the path of "
                          f"{beside.name} in ROLLCALL_LIBRARY") from None
    return library


lib = _load(ctypes.CDLL)
# For calls that do not wait. They keep the GIL, which is slow to get back from busy threads.
quick = _load(ctypes.PyDLL)


def call(function: Any, *arguments: object) -> None:
    """Raises the error that the function returns."""
    pointer = function(*arguments)
    if pointer is None:
        return
    kind = BY_CODE.get(lib.rollcall_error_code(pointer), Error)
    message = lib.rollcall_error_message(pointer).decode(errors="replace")
    field = lib.rollcall_error_field(pointer).decode(errors="replace")
    lib.rollcall_error_free(pointer)
    error = kind(f"{field}: {message}" if field and issubclass(kind, ValueError) else message)
    error.field = field
    raise error


class Owned:
    """What `create` makes. Only the collector frees it, so no thread can still be using it."""

    def __init__(self, free: Any, create: Any, *arguments: object) -> None:
        self._as_parameter_ = c_void_p()
        self.free = weakref.finalize(self, free, self._as_parameter_)
        self.free.atexit = False
        call(create, *arguments, ctypes.byref(self._as_parameter_))
        if not self:
            self.free()

    @property
    def address(self) -> int:
        return self._as_parameter_.value or 0

    def __bool__(self) -> bool:
        return bool(self._as_parameter_)

    def __reduce__(self) -> tuple[Any, ...]:
        raise TypeError("a rollcall client, agent, lease or watch cannot be pickled; create the "
                        "Client in the child process, and pass only its settings")


class Result(Owned):
    def __init__(self, create: Any, *arguments: object) -> None:
        super().__init__(lib.rollcall_result_free, create, *arguments)

    def json(self) -> Any:
        return json.loads(lib.rollcall_result_json(self))

    def consume(self) -> Any:
        """Frees it here, because the collector would swallow a KeyboardInterrupt."""
        fields = self.json()
        self.free()
        return fields

    def __reduce__(self) -> tuple[Any, ...]:
        return _parse, (lib.rollcall_result_json(self),)


def _parse(text: bytes) -> Result:
    return Result(lib.rollcall_result_parse, text)
