#!/usr/bin/env bash
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# two_ways.sh PROGRAM DIRECTORY: two hosts with two links between them. A query comes by one, and the
# way back to the address that asked is the other.
set -euo pipefail
program=$1 directory=$2

ip link set lo up
unshare --net sleep 600 &
other=$!
until [ "$(readlink "/proc/$other/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.01; done
there() { nsenter --target "$other" --net "$@"; }
# An address is told and found only on its own link.
there sh -c 'cd /proc/sys/net/ipv4/conf/all && echo 1 >arp_ignore && echo 2 >arp_announce'
for link in 1 2; do
  ip link add "here$link" type veth peer name "there$link" netns "$other"
  ip address add "10.$link.0.1/24" dev "here$link"
  ip link set "here$link" up
  there ip address add "10.$link.0.2/24" dev "there$link"
  there ip link set "there$link" up
  echo 0 >"/proc/sys/net/ipv4/conf/here$link/rp_filter" || true
done
echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter || true

"$program" agent --name db1 --bind 10.1.0.1:7420 --http off --dns 0.0.0.0:8600 --service web:80 \
  --insecure --is-introducer --log-file "$directory/agent.log" &
# Whoever runs this waits for 90 s, and shall see the log.
for ((i = 0; i < 300 && SECONDS < 75; ++i)); do
  there dig @10.1.0.1 -b 10.2.0.2 -p 8600 +short +tries=1 +time=1 web.service.rollcall |
    grep '^10\.1\.0\.1$' && exit 0
  sleep 0.1
done
cat "$directory/agent.log" >&2
exit 1
