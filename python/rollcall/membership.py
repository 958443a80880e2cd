# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A place in a group that renews itself."""

from ._candidacy import Candidacy
from ._compat import Self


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
