-- SPDX-FileCopyrightText: The rollcall authors
-- SPDX-License-Identifier: Apache-2.0
-- The tables of invoices.py. Within a shard, orders must be committed in the order of their positions.
CREATE TABLE orders (shard int, position bigint, price text, PRIMARY KEY (shard, position));
CREATE TABLE invoices (shard int, position bigint, cents bigint);
CREATE TABLE offsets (shard int PRIMARY KEY, position bigint NOT NULL, token bigint NOT NULL);

WITH RECURSIVE shards (shard) AS (SELECT 0 UNION ALL SELECT shard + 1 FROM shards WHERE shard < 31)
INSERT INTO offsets SELECT shard, 0, 0 FROM shards;
