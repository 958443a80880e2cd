#!/usr/bin/env bash
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# getent.sh PROGRAM DIRECTORY: asks for a service as any program does, in a network and with system
# files of its own: the C library asks dnsmasq, and dnsmasq the agent.
set -euo pipefail
program=$1 directory=$2

ip link set lo up
printf 'nameserver 127.0.0.1\n' >"$directory/resolv.conf"
printf 'hosts: dns\n' >"$directory/nsswitch.conf"
mount --bind "$directory/resolv.conf" /etc/resolv.conf
mount --bind "$directory/nsswitch.conf" /etc/nsswitch.conf

"$program" agent --name db1 --bind 127.0.0.1:7420 --http off --dns 127.0.0.1:8600 --service web:80 \
  --is-introducer --log-file "$directory/agent.log" &
dnsmasq --keep-in-foreground --no-resolv --no-hosts --listen-address=127.0.0.1 --bind-interfaces \
  --server=/rollcall/127.0.0.1#8600 --pid-file= --user=root --conf-file=/dev/null &

for ((i = 0; i < 300; ++i)); do
  getent ahosts web.service.rollcall && exit 0
  sleep 0.1
done
cat "$directory/agent.log" >&2
exit 1
