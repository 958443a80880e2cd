# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import http.server
import sys
import threading
import urllib.request

import rollcall


class Hello(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()


host = sys.argv[1]
server = http.server.ThreadingHTTPServer((host, 0), Hello)
threading.Thread(target=server.serve_forever, daemon=True).start()

with rollcall.Client() as cluster, cluster.serving("hello", server.server_port, address=host):
    for instances in cluster.watch("hello"):
        for one in instances:
            try:
                with urllib.request.urlopen(f"http://{one.address}:{one.port}/", timeout=9) as page:
                    print(f"{one.id} answers {page.status}", flush=True)
            except OSError as error:  # it may have died a moment ago
                print(f"{one.id} fails: {error}", flush=True)
