# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Stands between a client and its agent, and counts, refuses or loses what a test names."""
import contextlib
import select
import socket
import socketserver
import threading

from rig import new_host


class Proxy(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, agent: str) -> None:
        super().__init__((new_host(), 0), _Connection)
        self.agent = agent
        self.http = "{}:{}".format(*self.server_address)
        self.connections = 0
        self.requests: list[bytes] = []
        #: A request that contains one of these texts gets that status.
        self.refused: dict[bytes, int] = {}
        self.refusal_body = b""
        #: The next request that contains this text is done, but its answer is lost.
        self.lost: bytes | None = None
        #: Requests vanish, as on a link that is cut.
        self.is_silent = False
        self.sockets: list[socket.socket] = []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def cut(self) -> None:
        """Ends all open connections."""
        for one in list(self.sockets):
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class _Connection(socketserver.BaseRequestHandler):
    server: Proxy

    def handle(self) -> None:
        self.server.connections += 1
        self.server.sockets.append(self.request)
        host, port = self.server.agent.split(":")
        with contextlib.suppress(OSError), socket.create_connection((host, int(port))) as agent:
            while True:
                source = select.select([agent, self.request], [], [])[0][0]
                data = source.recv(1 << 16)
                if not data or (source is self.request and not self.forward(data, agent)):
                    return
                if source is agent:
                    self.request.sendall(data)

    def forward(self, data: bytes, agent: socket.socket) -> bool:
        self.server.requests.append(data)
        if self.server.is_silent:
            return True
        for text, status in list(self.server.refused.items()):
            if text in data:
                body = self.server.refusal_body
                self.request.sendall(b"HTTP/1.1 %d No\r\nContent-Length: %d\r\n\r\n%s"
                                     % (status, len(body), body))
                return True
        agent.sendall(data)
        if self.server.lost is None or self.server.lost not in data:
            return True
        self.server.lost = None
        agent.recv(1 << 16)
        return False
