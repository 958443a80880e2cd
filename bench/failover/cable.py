# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Takes a machine of the rig off the network."""
import contextlib
import subprocess
from collections.abc import Iterator

from rig import Machine


@contextlib.contextmanager
def unplugged(machine: Machine) -> Iterator[None]:
    """Drops all its packets without an answer, but those of its own clients."""
    table, port = f"ip cut{machine.host.replace('.', '_')}", machine.http.partition(":")[2]
    subprocess.run(["nft", f"""table {table} {{
        chain input {{
            type filter hook input priority 0
            tcp sport {port} accept
            tcp dport {port} accept
            ip saddr {machine.host} drop
            ip daddr {machine.host} drop
        }}
    }}"""], check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", f"delete table {table}"], check=True)
