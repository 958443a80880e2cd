#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Joins many members to many groups over HTTP: fill.py PORT MEMBERS GROUPS TOKEN"""
import asyncio
import json
import sys

CONNECTIONS = 64


async def worker(port: int, numbers: range, groups: int, token: str) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    for number in numbers:
        body = json.dumps({"address": f"10.0.{number // 250 % 250}.{number % 250}:8080",
                           "meta": {"zone": f"z{number % 3}", "version": "1.4.2"}})
        path = f"/v1/groups/service-{number % groups}/members/client-{number}"
        writer.write(f"PUT {path} HTTP/1.1\r\n"
                     f"Host: 127.0.0.1\r\nContent-Type: application/json\r\n"
                     f"Authorization: Bearer {token}\r\n"
                     f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        head = await reader.readuntil(b"\r\n\r\n")
        status = int(head.split(None, 2)[1])
        length = next(int(line.split(b":")[1]) for line in head.split(b"\r\n")
                      if line.lower().startswith(b"content-length"))
        answer = await reader.readexactly(length)
        if status >= 300:
            sys.exit(f"fill.py: {status} {answer!r}")
    writer.close()


async def main(port: int, members: int, groups: int, token: str) -> None:
    await asyncio.gather(*(worker(port, range(first, members, CONNECTIONS), groups, token)
                           for first in range(CONNECTIONS)))


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    asyncio.run(main(int(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), sys.argv[4]))
