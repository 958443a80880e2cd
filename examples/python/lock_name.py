# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import hashlib

import rollcall


def lock_name(kind: str, key: str) -> str:
    """A valid name for any key. Each key has its own, and plain keys stay readable."""
    encoded = "".join(chr(byte) if bytes([byte]).isalnum() or byte in b".-" else f"_{byte:02x}"
                      for byte in key.encode())
    if len(kind) + len(encoded) >= 128:
        encoded = "sha256:" + hashlib.sha256(key.encode()).hexdigest()
    return f"{kind}/{encoded}"


if __name__ == "__main__":
    with rollcall.Client() as cluster:
        for customer in ("ada@example.com", "zoë"):
            name = lock_name("customers", customer)
            with cluster.lock(name):
                print("holding", name)
