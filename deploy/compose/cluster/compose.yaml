# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Three members that vote, with volumes, a key and tokens. docs/containers.md explains how to make the files
# .env and tokens. Then, in this directory:
#   docker compose up --detach
#   docker compose exec db1 rollcall bootstrap    # only the first time
x-member: &member
  image: rollcall
  build:
    context: ../../..
    dockerfile: deploy/docker/Dockerfile
  command: [agent, --http, "0.0.0.0:7480", --token-file, /etc/rollcall/tokens]
  restart: unless-stopped

x-environment: &environment
  ROLLCALL_JOIN: db1,db2,db3
  # From .env. The token is for commands in the containers: docker compose exec db1 rollcall members
  ROLLCALL_KEY: "${ROLLCALL_KEY:?is missing; docs/containers.md says how to make .env}"
  ROLLCALL_TOKEN: ${ROLLCALL_TOKEN}

services:
  db1:
    <<: *member
    environment: {<<: *environment, ROLLCALL_NAME: db1}
    volumes: ["db1:/var/lib/rollcall", "./tokens:/etc/rollcall/tokens:ro"]
    ports: ["127.0.0.1:7480:7480"]
  db2:
    <<: *member
    environment: {<<: *environment, ROLLCALL_NAME: db2}
    volumes: ["db2:/var/lib/rollcall", "./tokens:/etc/rollcall/tokens:ro"]
  db3:
    <<: *member
    environment: {<<: *environment, ROLLCALL_NAME: db3}
    volumes: ["db3:/var/lib/rollcall", "./tokens:/etc/rollcall/tokens:ro"]

volumes:
  db1:
  db2:
  db3:
