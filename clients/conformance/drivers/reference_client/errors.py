# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Why a lock, a leadership or a worker has failed."""


class Error(Exception):
    pass


class Held(Error):
    """An agent has answered that another process holds the lock."""


class Unavailable(Error):
    """No agent could be asked, so the lock may be free."""


class Lost(Error):
    """The lease ended before the work had returned."""


class Invalid(Error):
    """A value is not allowed."""


class Denied(Error):
    """All agents refuse the API token."""


class Conflict(Error):
    """The group has plain members or other terms, or the cluster is at a limit."""


class TooOld(Error):
    """The agents must be upgraded before they know the action."""
