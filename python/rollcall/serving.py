# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A service that is registered for the length of a `with`."""

from ._compat import Self
from ._library import Owned, lib, quick
from ._waiting import interruptible


class Serving:
    """What Cluster.serving() returns. Within `with`, `id` is the id of the service."""

    def __init__(self, handle: Owned, name: bytes, details: bytes) -> None:
        self._arguments = handle, name, details
        self._hold: Owned | None = None
        self.id = ""

    def _create(self) -> Owned:
        """Waits for the agent. If the caller is interrupted, the collector ends the result."""
        if self._hold is not None:
            raise RuntimeError("this service is entered already; call serving() again")
        return Owned(lib.rollcall_serving_free, lib.rollcall_serving_create, *self._arguments)

    def _keep(self, hold: Owned) -> None:
        self._hold, self.id = hold, quick.rollcall_serving_id(hold).decode()

    def _release(self) -> None:
        hold, self._hold = self._hold, None
        if hold is not None:
            hold.free()

    def __enter__(self) -> Self:
        self._keep(interruptible(self._create))
        return self

    def __exit__(self, *_: object) -> None:
        interruptible(self._release)
