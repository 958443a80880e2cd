# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Seven members that find failures by gossip. Each tries to join all others, so they can start in any order.
# In this directory:
#   docker compose up --detach
#   docker compose exec node1 rollcall bootstrap    # only the first time
#   docker compose exec node1 rollcall monitor
# node1's dashboard is at http://127.0.0.1:7480/

x-member: &member
  image: rollcall
  build:
    context: ../../..
    dockerfile: deploy/docker/Dockerfile
  networks: [gossip-net]

x-environment: &environment
  SEED_NODES: node1:7420,node2:7420,node3:7420,node4:7420,node5:7420,node6:7420,node7:7420
  ROLLCALL_DETECTOR: gossip
  # Only these containers share the network. A lasting cluster needs a key, as in ../cluster.
  ROLLCALL_INSECURE: "true"

services:
  node1:
    <<: *member
    environment:
      <<: *environment
      NODE_ID: node1
      SERVICES: web:8080
    # For the dashboard. Only this host can reach the published port.
    command: [agent, --http, "0.0.0.0:7480"]
    ports: ["127.0.0.1:7480:7480"]
  node2:
    <<: *member
    environment: {<<: *environment, NODE_ID: node2, SERVICES: "web:8080"}
  node3:
    <<: *member
    environment: {<<: *environment, NODE_ID: node3, SERVICES: "web:8080,api:9090"}
  node4:
    <<: *member
    environment: {<<: *environment, NODE_ID: node4, SERVICES: "api:9090"}
  node5:
    <<: *member
    environment: {<<: *environment, NODE_ID: node5, SERVICES: "api:9090"}
  node6:
    <<: *member
    environment: {<<: *environment, NODE_ID: node6, SERVICES: "cache:6379"}
  node7:
    <<: *member
    environment: {<<: *environment, NODE_ID: node7, SERVICES: "cache:6379"}
  # Only when it is named: docker compose up --detach node8
  node8:
    <<: *member
    profiles: [more]
    environment: {<<: *environment, NODE_ID: node8, SERVICES: "web:8080"}

networks:
  gossip-net: {}
