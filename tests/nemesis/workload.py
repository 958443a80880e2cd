# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The names that the programs of a cell and its checks share."""
TTL_SECONDS = 10  # the library's default
JOB, LOCK, SHARDS = "job", "orders/42", "billing"
# Enough that every other program gains a shard when the restless one leaves.
SHARD_COUNT = 30
# No cell breaks this program's host.
RESTLESS = "db3"
# This program only watches, so no failed call makes its client leave a broken agent.
ROUTER = "router"


def post_of(program: str) -> str:
    """The group that this program leads for as long as it can."""
    return f"post-{program}"


def shard_name(shard: int) -> str:
    return f"{SHARDS} {shard}"


def group_of(work: str) -> str:
    return work.partition(" ")[0]


def term_name(program: str, token: int) -> str:
    return f"{program} {token}"


def program_of(term: str) -> str:
    return term.partition(" ")[0]


def all_work(programs: list[str]) -> list[str]:
    return [JOB, LOCK, *map(post_of, programs), *map(shard_name, range(SHARD_COUNT))]
