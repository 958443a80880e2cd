# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The shard that a key belongs to; see "Hashes" in PROTOCOL.md."""
MASK = 2**64 - 1


def shard_of(key: str, count: int) -> int:
    value = 0xcbf29ce484222325
    for byte in key.encode():
        value = (value ^ byte) * 0x100000001b3 & MASK
    value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9 & MASK
    value = (value ^ value >> 27) * 0x94d049bb133111eb & MASK
    return (value ^ value >> 31) % count
