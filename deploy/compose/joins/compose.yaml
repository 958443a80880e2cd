# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Five members start two seconds apart. Each new view has one member more: view 5 has all five.
# In this directory: docker compose up
x-member: &member
  image: rollcall
  build:
    context: ../../..
    dockerfile: deploy/docker/Dockerfile

x-environment: &environment
  # Podman's DNS server can lose a query while a container starts. By default, that costs five seconds.
  RES_OPTIONS: timeout:1
  # Only these containers share the network. A lasting cluster needs a key, as in ../cluster.
  ROLLCALL_INSECURE: "true"

# A delay alone does not keep the order on a busy machine. So at their first start, these members also
# wait until the one before them is in a view. They sleep first: with Podman 4.3, a container that uses DNS
# while others are still starting can lose it for 40 seconds.
x-in-turn: &in-turn
  <<: *member
  entrypoint:
    - sh
    - -c
    - |
      trap 'exit 0' TERM
      if [ ! -e $$ROLLCALL_DATA_DIR/rollcall.db ]; then
        sleep $$DELAY & wait
        until rollcall views --http one:7480 | grep -qw $$AFTER; do sleep 0.5; done
      fi
      exec rollcall agent

services:
  one:
    <<: *member
    environment:
      ROLLCALL_NAME: one
      ROLLCALL_INSECURE: "true"
      # This cluster is thrown away after each run. Found a lasting one with `rollcall bootstrap`.
      ROLLCALL_IS_INTRODUCER: "true"
      # It looks for no others first, so view 1 has it alone.
      ROLLCALL_BEGIN_AFTER: 0s
    # The other containers ask it for its views. The port is not published.
    command: [agent, --http, "0.0.0.0:7480"]
  two:
    <<: *member
    environment:
      <<: *environment
      ROLLCALL_NAME: two
      ROLLCALL_JOIN: one,three,four,five
      ROLLCALL_START_DELAY: 2s
  three:
    <<: *in-turn
    environment:
      <<: *environment
      ROLLCALL_NAME: three
      ROLLCALL_JOIN: one,two,four,five
      DELAY: 4s
      AFTER: two
  four:
    <<: *in-turn
    environment:
      <<: *environment
      ROLLCALL_NAME: four
      ROLLCALL_JOIN: one,two,three,five
      DELAY: 6s
      AFTER: three
  five:
    <<: *in-turn
    environment:
      <<: *environment
      ROLLCALL_NAME: five
      ROLLCALL_JOIN: one,two,three,four
      DELAY: 8s
      AFTER: four
