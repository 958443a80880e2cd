# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) of routers that follow a map: router_client.py http | library ADDRESS

Each router has a stream or a client of its own.
"""
import http.client
import os
import re
import select
import sys

import remote
import rollcall
from moving_shards import GROUP, PATH


class Stream:
    def __init__(self, address: str) -> None:
        self.view = self.maps = 0
        self._connection = http.client.HTTPConnection(address)
        self._connection.request("GET", f"{PATH}/shards/watch", headers={
            "Authorization": f"Bearer {os.environ['ROLLCALL_TOKEN']}"})
        self._response = self._connection.getresponse()
        assert self._response.status == 200, self._response.read()

    def receive(self) -> None:
        line = next((line for line in self._response if line.startswith(b"data:")), b"")
        view = re.search(rb'"view":(\d+)', line)
        assert view, f"a stream ended: {line[:300]!r}"
        self.view = int(view[1])

    def decode(self) -> None:
        self.maps += 1


class Watch:
    def __init__(self, address: str) -> None:
        self.view = self.maps = 0
        self._client = rollcall.Client(address)
        self._watch = self._client.watch_shards(GROUP)
        self._news = select.poll()
        self._news.register(self._watch, select.POLLIN)

    def receive(self) -> None:
        self._news.poll()

    def decode(self) -> None:
        for latest in self._watch.take(0):
            self.view, self.maps = latest.view, self.maps + 1


class Routers:
    def __init__(self, kind: str, address: str) -> None:
        self._kind: type[Stream | Watch] = Stream if kind == "http" else Watch
        self._address = address
        self._routers: list[Stream | Watch] = []

    def add(self, count: int) -> None:
        """One after the other, each with its first map."""
        for _ in range(count):
            router = self._kind(self._address)
            self._routers.append(router)
            while not router.view:
                router.receive()
                router.decode()

    def receive(self, view: int) -> None:
        """Until all that lack this view have got something."""
        self._served = [router for router in self._routers if router.view < view]
        for router in self._served:
            router.receive()

    def decode(self, view: int) -> bool:
        """Whether all have the view. This is apart, because Python needs long for so many maps."""
        for router in self._served:
            router.decode()
        return all(router.view >= view for router in self._routers)

    def count_maps(self) -> int:
        """After the first."""
        return sum(router.maps - 1 for router in self._routers)


if __name__ == "__main__":
    os.nice(19)  # real routers do not take their agent's cores
    remote.serve(Routers(*sys.argv[1:]))
