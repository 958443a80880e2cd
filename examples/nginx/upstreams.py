#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""upstreams.py FILE COMMAND…: keeps an nginx upstream as rollcall knows the service of its name.

Reads the service as a handler gets it. Writes FILE and runs COMMAND, which reloads nginx, if the
servers are others than before:

    rollcall agent … --handler \\
      'service:web=/etc/nginx/upstreams.py /etc/nginx/conf.d/web.conf nginx -s reload'
"""
import json
import os
import pathlib
import subprocess
import sys
from typing import Any


def server_of(instance: dict[str, Any]) -> str:
    """One line of the upstream."""
    host = instance["address"]
    weight = f" weight={instance['weight']}" if instance.get("weight", 1) > 1 else ""
    return f"  server {'[' + host + ']' if ':' in host else host}:{instance['port']}{weight};\n"


def replace(file: pathlib.Path, text: str) -> None:
    """Whole or not at all, for nginx may read it at any time."""
    new = file.with_suffix(".new")
    new.write_text(text)
    os.replace(new, file)


def main() -> int:
    file = pathlib.Path(sys.argv[1])
    service = json.load(sys.stdin)
    servers = sorted({server_of(one) for one in service["instances"] if one["port"]})
    # nginx needs one at least. Where nobody is left, or known yet, those of before are a guess.
    if not servers:
        return 0
    text = f"upstream {service['service']} {{\n{''.join(servers)}}}\n"
    before = file.read_text() if file.exists() else None
    if before == text:
        return 0
    replace(file, text)
    failure = subprocess.run(sys.argv[2:], check=False).returncode
    if failure:
        # So that the agent's next try is one. Without FILE, nginx might not start at all.
        replace(file, text + "# not loaded yet\n" if before is None else before)
    return failure


if __name__ == "__main__":
    sys.exit(main())
