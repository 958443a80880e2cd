# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A place in a group that renews itself."""

from collections.abc import Mapping

from ._candidacy import Candidacy
from ._compat import Self
from ._waiting import interruptible


class BaseMembership(Candidacy):
    """What does not wait."""

    @property
    def held(self) -> bool:
        """False while others may see the group without this process."""
        return self._is_active and not self._is_lost()


class Membership(BaseMembership):
    """`with` joins the group, and leaves it at its end. After a lost lease, it joins again."""

    def __enter__(self) -> Self:
        self._enter()
        return self

    def __exit__(self, *_: object) -> None:
        self._end()
        self._leave_now()

    def set_meta(self, meta: Mapping[str, str]) -> None:
        """As Lease.set_meta(). It also counts when this process joins again."""
        interruptible(self._set_meta, meta)
