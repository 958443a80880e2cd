#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A gRPC server that says how it is by grpc.health.v1.Health: "" and "web" serve, "db" does not.

    grpc_health_server.py ADDRESS [CERTIFICATE KEY]
"""
import sys
from concurrent import futures

import grpc  # type: ignore[import]

SERVING, NOT_SERVING = b"\x08\x01", b"\x08\x02"
STATUS = {b"": SERVING, b"\x0a\x03web": SERVING, b"\x0a\x02db": NOT_SERVING}


def check(request: bytes, context: grpc.ServicerContext) -> bytes:
    if request not in STATUS:
        context.abort(grpc.StatusCode.NOT_FOUND, "unknown service")
    return STATUS[request]


def main() -> None:
    address, *files = sys.argv[1:]
    server = grpc.server(futures.ThreadPoolExecutor(max_workers=2))
    handler = grpc.unary_unary_rpc_method_handler(check)
    server.add_generic_rpc_handlers(
        [grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": handler})])
    if files:
        certificate, key = (open(name, "rb").read() for name in files)
        server.add_secure_port(address, grpc.ssl_server_credentials([(key, certificate)]))
    else:
        server.add_insecure_port(address)
    server.start()
    server.wait_for_termination()


main()
