# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) with a client for each of some agents: user_client.py ADDRESS…

Each client holds one lease, and watches the group config.
"""
import secrets
import sys

import remote
import rollcall


class Users:
    def __init__(self, addresses: list[str]) -> None:
        self._clients = [rollcall.Client(address) for address in addresses]

    def start(self, ttl: float = 10) -> None:
        self._leases = [client.lead(f"job-{secrets.token_hex(6)}", ttl=ttl).__enter__()
                        for client in self._clients]
        self._watches = [client.watch_group("config") for client in self._clients]
        self.wait_for_view(0)

    def wait_for_view(self, view: int) -> None:
        for watch in self._watches:
            next(group for group in watch if group.view >= view)

    def count_lost(self) -> int:
        """A lease that has lapsed for a moment is never held again."""
        return sum(not lease.held for lease in self._leases)


if __name__ == "__main__":
    remote.serve(Users(sys.argv[1:]))
