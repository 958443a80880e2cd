# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One exception for each error code of the library."""


class Error(Exception):
    """The base of all. `field` is the setting or argument at fault, or empty."""

    field = ""


class LeadershipLost(Error):
    """Another process may lead now, or hold the lock."""


class InvalidOption(Error, ValueError):
    """A setting or an argument is not allowed; `field` names it."""


class AddressInUse(Error):
    """Another process has the port."""


class CannotBind(Error):
    """The address is not one of this host, or is not permitted."""


class StorageError(Error):
    """The data directory cannot be used, or a change is not stored."""


class NameInUse(Error):
    """Another member has this name or id."""


class JoinFailed(Error):
    """No seed could be joined."""


class Timeout(Error, TimeoutError):
    """Not done in time. A write may still take effect."""

    #: From lead() and lock(): the id of the holder, if it is known.
    holder = ""
    #: From lead() and lock(): the name that they were given.
    group = ""


class Held(Timeout):
    """Another process has the lock or leads. After any other Timeout, the lock may be free."""


class UnknownMember(Error, LookupError):
    """There is no such group or member."""


class NotAllowed(Error):
    """Refused in this state."""


class VersionMismatch(Error):
    """The settings have changed meanwhile."""


class NoQuorum(Error):
    """No majority of voters can be reached. Nothing was changed."""


class Overloaded(Error):
    """Too many requests, or too few descriptors or threads. Nothing changed; try again later."""


class Gone(Error):
    """That history is no longer kept."""


class Frozen(Error):
    """The member is frozen on purpose."""


class Closed(Error):
    """The object is closed, or belongs to the parent of a forked process."""


class NotReady(Error):
    """The member does not know this yet."""


class Unreachable(Error, ConnectionError):
    """The agent cannot be reached. Nothing was changed."""


class Denied(Error):
    """The token or a certificate is refused."""


BY_CODE: dict[int, type[Error]] = dict(enumerate([
    InvalidOption, AddressInUse, CannotBind, StorageError, NameInUse, JoinFailed, Timeout,
    UnknownMember, NotAllowed, VersionMismatch, NoQuorum, Overloaded, Gone, Frozen, Closed,
    NotReady, Unreachable, Denied], start=1))
