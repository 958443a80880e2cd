# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Passes a client's connections on to its agent. It counts them, and can be cut.

As a program, `link.py PATH HOST:PORT` is a relay that listens at a Unix socket, and
`link.py PATH unix:PATH` one that also connects to one.
"""
import asyncio
import contextlib
import sys


class Link:
    def __init__(self, agent: str) -> None:
        self.agent = agent
        self.address = ""
        self._writers: set[asyncio.StreamWriter] = set()
        self._is_cut = False

    async def listen(self) -> asyncio.Server:
        server = await asyncio.start_server(self.relay, "127.0.0.1", 0)
        self.address = "{}:{}".format(*server.sockets[0].getsockname())
        return server

    @property
    def connections(self) -> int:
        return len(self._writers)

    def cut(self) -> None:
        """Data vanishes in both directions, and connections stay open."""
        self._is_cut = True

    def mend(self) -> None:
        """Breaks the connections that may have lost data."""
        self._is_cut = False
        for writer in self._writers:
            writer.transport.abort()

    async def relay(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._writers.add(writer)
        with contextlib.suppress(OSError, asyncio.CancelledError):
            if self.agent.startswith("unix:"):
                answers, agent = await asyncio.open_unix_connection(self.agent[len("unix:"):])
            else:
                host, port = self.agent.split(":")
                answers, agent = await asyncio.open_connection(host, int(port))
            await asyncio.gather(self._copy(reader, agent), self._copy(answers, writer))
        self._writers.remove(writer)
        writer.close()

    async def _copy(self, source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError), contextlib.closing(target):
            while data := await source.read(1 << 16):
                if not self._is_cut:
                    target.write(data)
                    await target.drain()


async def _relay(path: str, agent: str) -> None:
    await (await asyncio.start_unix_server(Link(agent).relay, path)).serve_forever()


if __name__ == "__main__":
    asyncio.run(_relay(*sys.argv[1:]))
