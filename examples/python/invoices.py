# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import signal
import sys

import psycopg
import rollcall

CLAIM = "UPDATE offsets SET token = %s WHERE shard = %s AND token <= %s RETURNING position"
SAVE = "UPDATE offsets SET position = %s WHERE shard = %s AND token = %s"
READ = "SELECT position, price FROM orders WHERE shard = %s AND position > %s ORDER BY 1 LIMIT 50"
BILL = "INSERT INTO invoices (shard, position, cents) VALUES (%s, %s, %s)"
# Otherwise a worker that is paused in a transaction would keep its successor's row locked.
OPTIONS = "-c idle_in_transaction_session_timeout=10s"


def bill(shard: rollcall.OwnedShard) -> None:
    with psycopg.connect(autocommit=True, options=OPTIONS) as db:
        if not (claim := db.execute(CLAIM, [shard.token, shard.number, shard.token]).fetchone()):
            raise rollcall.LeadershipLost("the shard has a later owner, or no row")
        position = claim[0]
        while not shard.wait_stop(0.5):
            with db.transaction():  # the invoices count only together with the checkpoint
                for position, price in db.execute(READ, [shard.number, position]).fetchall():
                    db.execute(BILL, [shard.number, position, round(float(price) * 100)])
                if not db.execute(SAVE, [position, shard.number, shard.token]).rowcount:
                    raise rollcall.LeadershipLost("the shard has a later owner")


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with rollcall.Client() as cluster:
    cluster.run_shards("orders", bill, count=32)
